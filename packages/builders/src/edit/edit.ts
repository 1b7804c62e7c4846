/** A recorded call of `.set()`, `.edit()`, `.merge()` or `.patch()`. */
export interface Edit<T> {
  /** Replayed on the plain object; a new root may be returned. */
  readonly run: (draft: T) => T | undefined;
  /** What the typed calls had set when the edit was recorded. */
  readonly fields: Partial<T>;
  /** The argument of `.merge()`. */
  readonly patch?: object | undefined;
}
