/**
 * `Chart.yaml`. Flux and chart repositories distinguish releases by its `version`, which therefore is derived from the
 * image.
 */
import { imageParts } from './chart-template.ts';
import type { Workload } from '../workload.ts';

const fallback = '0.1.0';
const semanticVersion =
  /^(0|[1-9]\d*)(\.(0|[1-9]\d*)){2}(-(?!0\d+(\.|$))[\dA-Za-z-]+(\.(?!0\d+(\.|$))[\dA-Za-z-]+)*)?(\+[\dA-Za-z.-]+)?$/;

export interface ChartOptions {
  /** Replaces both the derived version and the user's. */
  readonly version?: string | undefined;
  /** The oldest Kubernetes that can run the chart. @default '1.26' */
  readonly kubernetes?: string;
  readonly onWarning?: ((message: string) => void) | undefined;
}

export function isChartVersion(version: string): boolean {
  return semanticVersion.test(version);
}

/** Keeps every other line of `existing`, and a version that k8sop did not derive. */
export function chartMetadata(file: string, workload: Workload, options: ChartOptions): string {
  const existing = file.replace(/^\uFEFF/, '').replaceAll('\r\n', '\n');
  const lineOf = (key: string): RegExp => new RegExp(`^${key}:[ \\t]*["']?([^"'\\s#]*).*$`, 'm');
  const [oldVersion, oldApp = ''] = ['version', 'appVersion'].map((key) => lineOf(key).exec(existing)?.[1]);
  const { tag, digest } = imageParts(workload);
  const appVersion = tag || 'latest';
  const isDerived = !oldVersion || [fallback, versionOf(oldApp)].includes(oldVersion.replace(/\+.*/, ''));
  const derived = versionOf(appVersion, digest);
  const version = options.version ?? (isDerived ? derived : oldVersion);
  if (version === oldVersion && version !== derived && appVersion !== oldApp) {
    options.onWarning?.(
      `Chart.yaml keeps your version ${version} for the image ${appVersion}; raise it, or Flux rolls out nothing`,
    );
  }
  const fields = { apiVersion: 'v2', name: workload.metadata.name, type: 'application', version, appVersion };
  const written = Object.entries(fields).reduce((text, [key, value]) => {
    const line = `${key}: ${JSON.stringify(value)}`;
    return lineOf(key).test(text) ? text.replace(lineOf(key), line) : `${`${text.trimEnd()}\n`.trimStart()}${line}\n`;
  }, existing);
  const complete = withKubeVersion(written, options.kubernetes ?? '1.26');
  return file.includes('\r\n') ? complete.replaceAll('\n', '\r\n') : complete;
}

/** `-0` admits versions with a vendor's suffix, such as `1.30.3-eks-1`. A line without the comment is the user's, and stays. */
function withKubeVersion(chart: string, version: string): string {
  const comment = ' # remove this comment to set your own';
  const line = `kubeVersion: ">=${version}.0-0"${comment}`;
  if (!/^kubeVersion:/m.test(chart)) return `${chart.trimEnd()}\n${line}\n`;
  return chart.replace(new RegExp(`^kubeVersion:.*${comment}$`, 'm'), line);
}

/** The tag `v1.2` gives `1.2.0`. A digest, or a tag that is not a version, becomes build metadata. */
function versionOf(tag: string, digest = ''): string {
  const padded = tag.replace(
    /^v?(\d+)(\.\d+)?(\.\d+)?/,
    (_, major, minor = '.0', patch = '.0') => major + minor + patch,
  );
  const isVersion = isChartVersion(padded);
  const build = [isVersion || tag === 'latest' ? '' : tag.replaceAll(/[._]/g, '-'), digest.split(':')[1]?.slice(0, 12)];
  return [isVersion ? padded : fallback, build.filter(Boolean).join('.')].filter(Boolean).join('+');
}
