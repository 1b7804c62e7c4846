/**
 * The StorageClass of a claim or a volume. Older manifests name it in an annotation, which takes precedence, as in a
 * cluster.
 */

const byAnnotation = 'volume.beta.kubernetes.io/storage-class';

interface Classed {
  readonly metadata: { readonly annotations?: Readonly<Record<string, string>> };
  readonly spec?: { readonly storageClassName?: string };
}

/** `''` for none. */
export function classOf({ metadata, spec }: Classed): string {
  return metadata.annotations?.[byAnnotation] ?? spec?.storageClassName ?? '';
}
