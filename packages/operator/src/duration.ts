/** `Duration` has two meanings in this package's entry, which only a declaration in one file can give to one name. */
import { Duration as schema } from '@k8sop/builders/crd';
import type { Duration as DurationText } from '@k8sop/runtime';

/** The schema of a custom resource's field that holds a duration in Go's syntax, such as `1h30m`. */
export const Duration: typeof schema = schema;

/** A duration in an option, such as `'5m'`. */
export type Duration = DurationText;
