/** The options of `customResource` as plain JavaScript can pass them: what is missing, misspelled or of another type. */
import type { Problem, Report } from '../../builder-error.ts';
import { checkValue } from '../../check/definition.ts';
import { closest } from '../../schema/closest.ts';
import type { CrdProblemCode } from '../crd-problem.ts';
import { showValue } from '../show-value.ts';

const versionOptions = 'spec status description columns scale selectableFields validations served deprecated'.split(
  ' ',
);
const resourceOptions = [
  ...versionOptions,
  ...'group version kind plural singular shortNames categories scope labels annotations conversion versions stored'.split(
    ' ',
  ),
];

/** Types in the grammar of `definitions.ts`, of options that go into the CRD unchanged. */
const types: Readonly<Record<string, string>> = {
  description: 's',
  columns: '[@apiextensions.CustomResourceColumnDefinition',
  scale: '@apiextensions.CustomResourceSubresourceScale',
  selectableFields: '[s',
  validations: '[@apiextensions.ValidationRule',
  served: 'b',
  plural: 's',
  singular: 's',
  shortNames: '[s',
  categories: '[s',
  labels: '{s',
  annotations: '{s',
  conversion: '@apiextensions.CustomResourceConversion',
};

/** Problems of `options`; an empty list means the CRD can be assembled. */
export function checkOptions(options: unknown): Problem[] {
  const problems: Problem[] = [];
  const report: CrdReport = (code, path, message) => void problems.push({ code, path, message });
  if (typeof options !== 'object' || options === null) {
    report('CRD_NAME', '', 'pass an object with group, version, kind and spec');
    return problems;
  }
  const given = options as Readonly<Record<string, unknown>>;
  for (const name of ['group', 'version', 'kind']) {
    if (typeof given[name] === 'string' && given[name] !== '') continue;
    report('CRD_NAME', name, `${showValue(given[name])} is not a ${name}; a string is required`);
  }
  const { scope, versions } = given;
  if (scope !== undefined && scope !== 'Namespaced' && scope !== 'Cluster') {
    report('CRD_KEYWORD', 'scope', `${showValue(scope)} must be 'Namespaced' or 'Cluster'`);
  }
  reportMissingSpec(given, '', report);
  reportUnknown(given, resourceOptions, '', report);
  reportTypes(given, '', problems);
  for (const [name, other] of Object.entries((versions ?? {}) as object)) {
    const prefix = `versions.${name}.`;
    if (typeof other === 'object' && other !== null) {
      reportMissingSpec(other, prefix, report);
      reportUnknown(other, [...versionOptions, 'up', 'down'], prefix, report);
      reportConversion(other, given['conversion'] !== undefined, prefix, report);
      reportTypes(other, prefix, problems);
    } else report('CRD_VERSION', `versions.${name}`, `${showValue(other)} is not a version; write { spec }`);
  }
  const names = [given['version'], ...Object.keys(versions ?? {})];
  if (given['stored'] !== undefined && !names.includes(given['stored'])) {
    report('CRD_VERSION', 'stored', `${showValue(given['stored'])} must be one of ${names.map(String).join(', ')}`);
  }
  return problems;
}

type CrdReport = (code: CrdProblemCode, path: string, message: string) => void;

function reportMissingSpec({ spec }: { readonly spec?: unknown }, prefix: string, report: CrdReport): void {
  const fix = 'write Type.Object({ … }), or Raw() for objects of any shape';
  if (spec === undefined) report('CRD_KEYWORD', `${prefix}spec`, `is missing; ${fix}`);
}

function reportConversion(
  version: { readonly up?: unknown; readonly down?: unknown },
  hasWebhook: boolean,
  prefix: string,
  report: CrdReport,
): void {
  if (version.up === undefined && version.down === undefined) return;
  for (const name of ['up', 'down'] as const) {
    if (typeof version[name] === 'function') continue;
    const fix = 'a converted version needs both up and down, as in ({ spec }) => ({ spec })';
    report('CRD_CONVERSION', `${prefix}${name}`, `${showValue(version[name])} is not a function; ${fix}`);
  }
  if (hasWebhook) report('CRD_CONVERSION', `${prefix}up`, 'cannot be combined with the option conversion; remove one');
}

function reportUnknown(options: object, known: readonly string[], prefix: string, report: CrdReport): void {
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined || known.includes(name)) continue;
    const near = closest(name, known);
    const fix = near === undefined ? `the options are ${known.join(', ')}` : `did you mean ${near}?`;
    report('CRD_KEYWORD', `${prefix}${name}`, `is not an option; ${fix}`);
  }
}

function reportTypes(options: object, prefix: string, problems: Problem[]): void {
  const report: Report = (code, path, message) => {
    const isPath = code === 'REQUIRED' && path.endsWith('Path');
    const example = path.endsWith('statusReplicasPath') ? '.status.replicas' : '.spec.replicas';
    problems.push({ code, path, message: isPath ? `a path is required, such as ${example}` : message });
  };
  for (const [name, value] of Object.entries(options)) {
    const type = types[name];
    if (value === undefined || type === undefined) continue;
    if (value === null && !['scale', 'validations', 'conversion'].includes(name)) continue; // treated as unset
    checkValue(value, type, { nulls: false, complete: true }, report, `${prefix}${name}`);
  }
}
