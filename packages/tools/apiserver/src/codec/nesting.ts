/** The deepest nesting that is accepted. Later steps recurse into documents. */

/** Kubernetes stops at 10,000; objects that people write stay below 100. */
export const maxNesting = 1_000;
