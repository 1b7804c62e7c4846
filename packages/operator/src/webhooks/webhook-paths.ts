/** The URL paths of the webhooks. During a rolling update, pods of the previous release receive them, too. */

export const conversionPath = '/convert';
export const guardPath = '/guard';
/** Followed by the CRD's name. */
export const scaleGuardPath = '/guard/scale/';
/** Followed by the controller's name. */
export const validationPath = '/validate/';
export const defaultingPath = '/default/';
