/** A literal such as `'25%'`, or a plain `string`, such as the value of an `IntOrString()` field, which is checked at run time. */
export type Percentage<P extends string> = `${number}%` | (string extends P ? P : never);
