/** The URL paths of the webhooks. During a rolling update, pods of the previous release receive them, too. */

export const conversionPath = '/convert';
/** Denies a write that a conversion could not store whole. */
export const guardPath = '/guard';
/** The same for `/scale`. This path and the next two are followed by the CRD's name. */
export const scaleGuardPath = '/guard/scale/';
/** Validates the fields that the conversion annotation preserves for other versions (the remainder). */
export const remainderGuardPath = '/guard/remainder/';
/** Updates those preserved fields after a write that needs no conversion. */
export const refreshPath = '/guard/refresh/';
/** Tells the conversion that a write is a dry run. */
export const dryRunPath = '/guard/dry-run';
/** Followed by the controller's name, or by the name of a rule's webhook. */
export const validationPath = '/validate/';
export const defaultingPath = '/default/';
/** Starts the address of a rule. */
export const rulePath = '/rule/';
