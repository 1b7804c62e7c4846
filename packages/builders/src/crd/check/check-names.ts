/** Names of a CRD: group, kind, plural, versions, short names, categories. */
import type { Report } from '../../builder-error.ts';
import { checkAnnotations, checkLabels } from '../../check/label-syntax.ts';
import { isDns1035Label, isDnsSubdomain } from '../../syntax/names.ts';
import type { ReportCrd } from '../crd-problem.ts';
import type { CustomResourceDefinition } from '../custom-resource-definition.ts';

const protectedGroup = /(^|\.)(k8s|kubernetes)\.io$/;
const approvalAnnotation = 'api-approved.kubernetes.io';

/** Checks every name of the CRD. */
export function checkNames(crd: CustomResourceDefinition, report: ReportCrd): void {
  const { group, names, versions } = crd.spec;
  checkGroup(crd, report);
  if (crd.metadata.name !== `${names.plural}.${group}`) {
    const message = `${JSON.stringify(crd.metadata.name)} must be plural.group, "${names.plural}.${group}"`;
    report('CRD_NAME', 'metadata.name', message);
  }
  const reportName: Report = (_, path, message) => report('CRD_NAME', path, message);
  checkLabels(crd.metadata.labels, 'metadata.labels', reportName);
  checkAnnotations(crd.metadata.annotations, 'metadata.annotations', reportName);
  checkLabel(names.plural, 'spec.names.plural', report);
  checkLabel(names.kind.toLowerCase(), 'spec.names.kind', report);
  if (names.singular !== undefined && names.singular !== names.kind.toLowerCase()) {
    checkLabel(names.singular, 'spec.names.singular', report);
  }
  if (names.listKind !== undefined && names.listKind !== `${names.kind}List`) {
    checkLabel(names.listKind.toLowerCase(), 'spec.names.listKind', report);
  }
  if (names.listKind === names.kind) {
    report('CRD_NAME', 'spec.names.listKind', `listKind ${names.kind} must differ from kind`);
  }
  names.shortNames?.forEach((name, index) => checkLabel(name, `spec.names.shortNames[${index}]`, report));
  names.categories?.forEach((name, index) => checkLabel(name, `spec.names.categories[${index}]`, report));
  versions.forEach(({ name }, index) => checkLabel(name, `spec.versions[${index}].name`, report));
}

function checkGroup({ metadata, spec: { group } }: CustomResourceDefinition, report: ReportCrd): void {
  if (!isDnsSubdomain(group)) {
    report('CRD_NAME', 'spec.group', `${JSON.stringify(group)} must be a DNS-1123 subdomain of at most 253 characters`);
  } else if (!group.includes('.')) {
    report('CRD_NAME', 'spec.group', `${JSON.stringify(group)} needs a dot; use a domain you own, as in example.com`);
  }
  if (
    protectedGroup.test(group) &&
    !/^(\w+:\/\/[^/]|unapproved)/.test(metadata.annotations?.[approvalAnnotation] ?? '')
  ) {
    const fix = `use your own domain, or set the annotation ${approvalAnnotation} to the approving pull request`;
    report('CRD_GROUP_PROTECTED', 'spec.group', `${group} belongs to the Kubernetes project: ${fix}`);
  }
}

function checkLabel(name: string, path: string, report: ReportCrd): void {
  if (isDns1035Label(name)) return;
  const rule = 'letters, digits and "-", starting with a letter, at most 63 characters';
  report('CRD_NAME', path, `${JSON.stringify(name)} must be a DNS-1035 label: ${rule}`);
}
