/** The URL paths of the webhooks. During a rolling update, pods of the previous release receive them, too. */

export const conversionPath = '/convert';
export const guardPath = '/guard';
/** These three are followed by the CRD's name. */
export const scaleGuardPath = '/guard/scale/';
export const remainderGuardPath = '/guard/remainder/';
export const refreshPath = '/guard/refresh/';
/** Followed by the controller's name. */
export const validationPath = '/validate/';
export const defaultingPath = '/default/';
