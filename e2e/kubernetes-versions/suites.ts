/** What `npm run test:release -- versions` runs, and on which versions of Kubernetes. */
import { isKubernetesBefore } from '../harness/kubernetes-version.ts';

/** conda-forge has no 1.26, the oldest supported version, so 1.25 stands in for it. */
export const versions = ['1.25.3', '1.29.4', '1.30.3', '1.31.4', '1.32.3', '1.33.4', '1.34.3'] as const;

/** The oldest version that supports every feature. */
export const shortSetVersion = '1.30.3';

/** `npm run test:e2e` repeats these files of the short set on that version, because their results depend most on the version. */
export const repeatedInCi: string[] = ['e2e/test/canonical-forms.test.ts', 'e2e/test/server-texts.test.ts'];

interface Range {
  readonly from?: `1.${number}`;
  readonly before?: `1.${number}`;
}

const withWebhooks = { from: '1.28' } as const;
/** The operator manages the certificates of its webhooks. */
const withCertificates = { from: '1.30' } as const;

const shortSet: Readonly<Record<string, Range>> = {
  'e2e/test/real-control-plane.test.ts': {},
  'e2e/test/real-commands.test.ts': {},
  'e2e/test/real-plan-children.test.ts': {},
  'e2e/test/server-dependent-writes.test.ts': {},
  'e2e/test/canonical-forms.test.ts': {},
  'e2e/test/server-texts.test.ts': {},
  'e2e/test/unknown-fields.test.ts': {},
  'e2e/test/orphan-mark.test.ts': {},
  'e2e/test/admission.test.ts': withWebhooks,
  'e2e/test/deploy-steps.test.ts': withCertificates,
  'e2e/test/webhooks.test.ts': withCertificates,
  'e2e/kubernetes-versions/too-old.test.ts': { before: '1.30' },
};

/** The arguments of `npm run lab -- sim`. */
const batches: Readonly<Record<string, Range>> = {
  'runtime --real --jobs 3 --runs 20': {},
  'runtime --kinds --real --jobs 5 --runs 10': {},
  'admission --real --runs 20': withWebhooks,
  'versions --real --jobs 3 --runs 30': withWebhooks,
  'plan --runs 12': withWebhooks,
};

function supported(suites: Readonly<Record<string, Range>>, version: string): string[] {
  const covers = ({ from, before }: Range): boolean =>
    (from === undefined || !isKubernetesBefore(from, version)) &&
    (before === undefined || isKubernetesBefore(before, version));
  return Object.entries(suites).flatMap(([name, range]) => (covers(range) ? [name] : []));
}

export const shortSetOn = (version: string): string[] => supported(shortSet, version);
export const batchesOn = (version: string): string[] => supported(batches, version);
