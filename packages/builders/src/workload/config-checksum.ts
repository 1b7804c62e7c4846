/** The pod annotation of `.restartOnChange()`. Its value must stay the same between releases, or an upgrade restarts every pod. */
import { objectAt, readAt } from '../edit/field-path.ts';
import type { Safeguard } from '../fluent.ts';
import { canonical } from '../render/canonical.ts';
import { base64 } from '../values/base64.ts';
import { contentHash } from '../values/content-hash.ts';

type Content = Readonly<Partial<Record<'data' | 'binaryData' | 'stringData', Readonly<Record<string, string>>>>>;

interface Config {
  unchecked(): Content;
  /** A Secret has it, also one from another copy of this package. */
  hashedContent?(): Content;
}

export const checksumAnnotation = 'checksum/config';

const annotationsPath = ['spec', 'template', 'metadata', 'annotations'];

/** The hash of `configs`, added to the hash `before`. */
export function configChecksum(before: string, configs: readonly Config[]): string {
  const contents = configs
    .map((config) => config.hashedContent?.() ?? config.unchecked())
    .map((content) => ({ data: storedData(content), binaryData: content.binaryData }));
  return contentHash(before + JSON.stringify(contents));
}

/** An edit may replace all annotations of the pods. */
export const keepsChecksum: Safeguard<object> = {
  apply: (draft, typed) => {
    const annotations = objectAt<Record<string, unknown>>(draft, annotationsPath);
    annotations[checksumAnnotation] ??= readAt(typed, [...annotationsPath, checksumAnnotation]);
  },
};

/** `data` as the API server stores it. */
function storedData({ data, stringData }: Content): Content['data'] {
  const encoded = Object.entries(stringData ?? {}).map(([key, value]) => [key, base64(value ?? '')] as const);
  return encoded.length === 0 ? data : canonical({ ...data, ...Object.fromEntries(encoded) });
}
