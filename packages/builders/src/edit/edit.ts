/** A recorded call of `.set()`, `.edit()`, `.merge()` or `.patch()`. */
export interface Edit<T> {
  /** Applies the edit to the draft. It either mutates the draft, or returns a new one. */
  readonly run: (draft: T) => T | undefined;
  /** The fields that typed calls had set when the edit was recorded. */
  readonly fields: Partial<T>;
  /** The argument of `.merge()`. */
  readonly patch?: object | undefined;
}
