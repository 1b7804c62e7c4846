/**
 * Beside the known values of a parameter, it admits a string that the compiler does not know, such as an enumeration of the API's
 * types or of `BuiltIn()`. A misspelt literal still does not compile.
 */
export type OpenEnumeration<S extends string> = string extends S ? S : never;
