/**
 * Validates a CustomResourceDefinition: names and group, versions, and immutable fields.
 *
 * Not here: the rules of a version's schema (`structural-schema-validation.ts`) and whether its CEL rules compile
 * (`cel/crd-rule-errors.ts`).
 * @see https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definitions/
 */
import { sameJson } from '@k8sop/builders/internal/syntax';
import { crdRuleErrors } from '../cel/crd-rule-errors.ts';
import { resolveFieldPath } from '../cel/field-path.ts';
import { ruleErrors } from '../cel/rule-errors.ts';
import { compileRuleTree } from '../cel/rule-tree.ts';
import { isJsonObject, type JsonObject } from '../store/kube-object.ts';
import { objectAt, objectsAt, textAt, textsAt } from '../store/read-member.ts';
import type { FieldError } from './field-error.ts';
import { duplicate, invalidValue, notSupported, required, tooMany } from './field-errors.ts';
import { clientConfig, reviewVersions } from './builtin/access/webhook-client-rules.ts';
import { dns1035Label, dns1123Subdomain, kindName, type NameRule } from './name-rules.ts';
import { Place } from './rules/place.ts';
import type { JsonValue } from './schema-node.ts';
import { structuralErrors } from './structural-schema-validation.ts';

const approvalAnnotation = 'api-approved.kubernetes.io';
const approvalUrl = 'https://github.com/kubernetes/enhancements/pull/1111';

/** Problems of a defaulted CRD beyond those of its metadata. */
export function validateCrd(crd: JsonObject, old?: JsonObject): FieldError[] {
  const errors = [...specErrors(crd, old), ...storedVersionErrors(crd), ...approvalErrors(crd)];
  return old === undefined ? [...nameErrors(crd), ...errors] : [...errors, ...immutableErrors(crd, old)];
}

function nameErrors(crd: JsonObject): FieldError[] {
  const spec = objectAt(crd, 'spec');
  const expected = `${textAt(objectAt(spec, 'names'), 'plural')}.${textAt(spec, 'group')}`;
  const name = textAt(objectAt(crd, 'metadata'), 'name');
  return name === expected ? [] : [invalidValue('metadata.name', name, 'must be spec.names.plural+"."+spec.group')];
}

function specErrors(crd: JsonObject, old: JsonObject | undefined): FieldError[] {
  const spec = objectAt(crd, 'spec');
  return [
    ...groupErrors(textAt(spec, 'group')),
    ...scopeErrors(textAt(spec, 'scope')),
    ...versionErrors(spec, old),
    ...preserveErrors(spec),
    ...namesErrors(objectAt(spec, 'names')),
    ...conversionErrors(spec),
  ];
}

function groupErrors(group: string): FieldError[] {
  if (group === '') return [required('spec.group')];
  const problems = dns1123Subdomain(group);
  if (problems.length > 0) return [invalidValue('spec.group', group, problems.join(','))];
  if (!group.includes('.')) return [invalidValue('spec.group', group, 'should be a domain with at least one dot')];
  return [];
}

function scopeErrors(scope: string): FieldError[] {
  if (scope === '') return [required('spec.scope')];
  return scope === 'Cluster' || scope === 'Namespaced'
    ? []
    : [notSupported('spec.scope', scope, ['Cluster', 'Namespaced'])];
}

function versionErrors(spec: JsonObject, old: JsonObject | undefined): FieldError[] {
  const known = objectsAt(objectAt(old ?? {}, 'spec'), 'versions').map((version) => version['schema']);
  const versions = objectsAt(spec, 'versions');
  const shared = new Set(
    sharable.filter((field) => versions.every((one) => sameJson(one[field], versions[0]?.[field]))),
  );
  const errors: FieldError[] = [];
  const seen = new Set<string>();
  versions.forEach((version, index) => {
    const path = `spec.versions[${index}]`;
    const name = textAt(version, 'name');
    const problems = dns1035Label(name);
    if (problems.length > 0) errors.push(invalidValue(`${path}.name`, name, problems.join(',')));
    seen.add(name);
    // a schema that all versions share must suit each of them
    const hasStatus = (shared.has('schema') ? versions : [version]).some(hasStatusPart);
    errors.push(...servingErrors(version, index, { shared, known, hasStatus }));
    // the first version is also the legacy `spec.version`
    if (index === 0 && problems.length > 0) errors.push(invalidValue('spec.version', name, problems.join(',')));
  });
  if (seen.size < versions.length) {
    errors.push(invalidValue('spec.versions', versions.map(goVersion), 'must contain unique version names'));
  }
  const storage = versions.filter((version) => version['storage'] === true);
  if (storage.length !== 1) {
    const detail = 'must have exactly one version marked as storage version';
    errors.push(invalidValue('spec.versions', versions.map(goVersion), detail));
  }
  return errors;
}

/** A version as kube-apiserver's internal type is printed in messages. */
function goVersion(version: JsonObject): JsonObject {
  return {
    Name: textAt(version, 'name'),
    Served: version['served'] === true,
    Storage: version['storage'] === true,
    Deprecated: version['deprecated'] === true,
    DeprecationWarning: version['deprecationWarning'] ?? null,
    Schema: null,
    Subresources: version['subresources'] ?? null,
    AdditionalPrinterColumns: version['additionalPrinterColumns'] ?? null,
    SelectableFields: version['selectableFields'] ?? null,
  };
}

/** The fields that kube-apiserver moves to the top level of the spec, as in v1beta1, when all versions agree. */
const sharable = ['schema', 'subresources', 'additionalPrinterColumns', 'selectableFields'];

function hasStatusPart(version: JsonObject): boolean {
  return isJsonObject(objectAt(version, 'subresources')['status']);
}

interface AllVersions {
  /** The fields in which they agree. */
  readonly shared: ReadonlySet<string>;
  /** Schemas that are stored already. */
  readonly known: readonly (JsonValue | undefined)[];
  readonly hasStatus: boolean;
}

function servingErrors(version: JsonObject, index: number, { shared, known, hasStatus }: AllVersions): FieldError[] {
  const path = `spec.versions[${index}]`;
  const checked = (field: string, errorsAt: (place: string) => FieldError[]): FieldError[] => {
    if (!shared.has(field)) return errorsAt(`${path}.${field}`);
    return index === 0 ? errorsAt(field === 'schema' ? 'spec.validation' : `spec.${field}`) : [];
  };
  const schema = objectAt(version, 'schema')['openAPIV3Schema'];
  const isKnown = known.some((other) => sameJson(other, version['schema']));
  const errors =
    schema === undefined || schema === null
      ? [required(`${path}.schema.openAPIV3Schema`)]
      : checked('schema', (place) =>
          schemaErrors(objectAt(version, 'schema', 'openAPIV3Schema'), `${place}.openAPIV3Schema`, {
            isKnown,
            hasStatus,
          }),
        );
  return [
    ...errors,
    ...checked('subresources', (place) => subresourceErrors(objectAt(version, 'subresources'), place)),
    ...checked('additionalPrinterColumns', (place) => columnErrors(version, place)),
    ...checked('selectableFields', (place) =>
      shared.has('schema') === shared.has('selectableFields')
        ? selectableErrors(version, place)
        : strayFieldErrors(version, place),
    ),
    ...warningErrors(version, path),
  ];
}

/** Kubernetes looks for the schema of selectable fields only where it keeps these fields. */
function strayFieldErrors(version: JsonObject, place: string): FieldError[] {
  if (objectsAt(version, 'selectableFields').length === 0) return [];
  const detail =
    place === 'spec.selectableFields'
      ? 'may only be set when validations.schema is included'
      : 'may only be set when `version.schema.openAPIV3Schema` is not included';
  return [invalidValue(place, '', detail)];
}

/** Rules are compiled once the schema is structural; those of a stored schema were compiled before. */
function schemaErrors(
  schema: JsonObject,
  path: string,
  { isKnown, hasStatus }: { isKnown: boolean; hasStatus: boolean },
): FieldError[] {
  const errors = structuralErrors(schema, path, hasStatus);
  if (errors.length > 0 || isKnown) return errors;
  const problems = crdRuleErrors(schema, path);
  return problems.length > 0 ? problems : defaultRuleErrors(schema, path);
}

/** Defaults have to satisfy the rules of their own part of the schema. */
function defaultRuleErrors(schema: JsonObject, path: string): FieldError[] {
  const value = schema['default'];
  const rules = value === undefined || value === null ? undefined : compileRuleTree(schema, false);
  const at = `${path}.default`;
  const own = rules === undefined ? [] : ruleErrors(rules, value ?? null, undefined);
  const members = Object.entries(objectAt(schema, 'properties'));
  const parts = ['items', 'additionalProperties'].map((part) => [schema[part], `${path}.${part}`] as const);
  return [
    ...own.map((error) => ({ ...error, path: error.path === '<nil>' ? at : `${at}.${error.path}` })),
    ...[...members.map(([name, child]) => [child, `${path}.properties[${name}]`] as const), ...parts].flatMap(
      ([child, place]) => (isJsonObject(child) ? defaultRuleErrors(child, place) : []),
    ),
  ];
}

function subresourceErrors(subresources: JsonObject, path: string): FieldError[] {
  if (subresources['scale'] === undefined) return [];
  const scale = objectAt(subresources, 'scale');
  const rules = [
    ['specReplicasPath', 'spec', true],
    ['statusReplicasPath', 'status', true],
    ['labelSelectorPath', 'spec or status', false],
  ] as const;
  return rules.flatMap(([field, part, isRequired]) => {
    const value = textAt(scale, field);
    const at = `${path}.scale.${field}`;
    if (value === '') return isRequired ? [required(at)] : [];
    const prefixes = part === 'spec or status' ? ['.spec.', '.status.'] : [`.${part}.`];
    if (prefixes.some((prefix) => value.startsWith(prefix))) return [];
    const detail =
      part === 'spec or status'
        ? 'should be a json path under either .spec or .status'
        : `should be a json path under .${part}`;
    return [invalidValue(at, value, detail)];
  });
}

const columnTypes = ['boolean', 'date', 'integer', 'number', 'string'];
const columnFormats = ['byte', 'date', 'date-time', 'double', 'float', 'int32', 'int64', 'password'];

function columnErrors(version: JsonObject, path: string): FieldError[] {
  return objectsAt(version, 'additionalPrinterColumns').flatMap((column, index) => {
    const at = `${path}[${index}]`;
    const errors: FieldError[] = [];
    if (textAt(column, 'name') === '') errors.push(required(`${at}.name`));
    const type = textAt(column, 'type');
    if (type === '') errors.push(required(`${at}.type`, `must be one of ${columnTypes.join(',')}`));
    else if (!columnTypes.includes(type)) {
      errors.push(invalidValue(`${at}.type`, type, `must be one of ${columnTypes.join(',')}`));
    }
    const format = textAt(column, 'format');
    if (format !== '' && !columnFormats.includes(format)) {
      errors.push(invalidValue(`${at}.format`, format, `must be one of ${columnFormats.join(',')}`));
    }
    const jsonPath = textAt(column, 'jsonPath');
    if (jsonPath === '') errors.push(required(`${at}.JSONPath`));
    else if (!jsonPath.startsWith('.')) {
      errors.push(invalidValue(`${at}.JSONPath`, jsonPath, 'must be a simple json path starting with .'));
    }
    return errors;
  });
}

const maxSelectableFields = 8;
const selectableTypes = ['string', 'boolean', 'integer'];

function selectableErrors(version: JsonObject, path: string): FieldError[] {
  const schema = objectAt(version, 'schema', 'openAPIV3Schema');
  const seen = new Set<string>();
  const errors = objectsAt(version, 'selectableFields').flatMap((field, index) => {
    const at = `${path}[${index}].jsonPath`;
    const jsonPath = textAt(field, 'jsonPath');
    if (jsonPath === '') return [required(at)];
    const found = resolveFieldPath(jsonPath, schema);
    if (found === undefined) return [invalidValue(at, jsonPath, 'is an invalid path: does not refer to a valid field')];
    const problems: FieldError[] = [];
    if (/^metadata\b/.test(found.path)) {
      problems.push(invalidValue(at, jsonPath, 'must not point to fields in metadata'));
    }
    if (!selectableTypes.includes(textAt(found.schema, 'type'))) {
      const detail =
        'must point to a field of type string, boolean or integer. Enum string fields and strings with formats are allowed.';
      problems.push(invalidValue(at, jsonPath, detail));
    }
    if (seen.has(found.path)) problems.push(duplicate(at, jsonPath));
    seen.add(found.path);
    return problems;
  });
  return seen.size > maxSelectableFields ? [...errors, tooMany(path, seen.size, maxSelectableFields)] : errors;
}

function warningErrors(version: JsonObject, path: string): FieldError[] {
  const warning = version['deprecationWarning'];
  if (typeof warning !== 'string') return [];
  const at = `${path}.deprecationWarning`;
  if (version['deprecated'] !== true) return [invalidValue(at, warning, 'can only be set for deprecated versions')];
  return warning.length > 256 ? [invalidValue(at, warning, 'must be <= 256 characters long')] : [];
}

function preserveErrors(spec: JsonObject): FieldError[] {
  if (spec['preserveUnknownFields'] !== true) return [];
  const detail =
    'cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead';
  return [invalidValue('spec.preserveUnknownFields', true, detail)];
}

function namesErrors(names: JsonObject): FieldError[] {
  const errors: FieldError[] = [];
  const check = (path: string, value: string, rule: NameRule = dns1035Label): void => {
    if (value === '') errors.push(required(path));
    else {
      const problems = rule(value);
      if (problems.length > 0) errors.push(invalidValue(path, value, problems.join(',')));
    }
  };
  check('spec.names.plural', textAt(names, 'plural'));
  check('spec.names.singular', textAt(names, 'singular'));
  check('spec.names.kind', textAt(names, 'kind'), kindName);
  const listKind = textAt(names, 'listKind');
  check('spec.names.listKind', listKind, kindName);
  textsAt(names, 'shortNames').forEach((name, i) => check(`spec.names.shortNames[${i}]`, name));
  textsAt(names, 'categories').forEach((name, i) => check(`spec.names.categories[${i}]`, name));
  if (listKind !== '' && listKind === textAt(names, 'kind')) {
    errors.push(invalidValue('spec.names.listKind', listKind, 'kind and listKind may not be the same'));
  }
  return errors;
}

function conversionErrors(spec: JsonObject): FieldError[] {
  const conversion = objectAt(spec, 'conversion');
  const strategy = textAt(conversion, 'strategy');
  if (strategy === '') return [required('spec.conversion.strategy')];
  if (strategy !== 'None' && strategy !== 'Webhook') {
    return [notSupported('spec.conversion.strategy', strategy, ['None', 'Webhook'])];
  }
  const hook = conversion['webhook'];
  if (strategy === 'None') {
    if (hook === undefined) return [];
    const detail = 'should not be set when strategy is not set to Webhook';
    return [{ path: 'spec.conversion.webhookClientConfig', type: 'FieldValueForbidden', value: '', detail }];
  }
  const errors: FieldError[] = [];
  const at = Place.root(errors).field('spec').field('conversion');
  const webhook = objectAt(conversion, 'webhook');
  const client = at.field('webhookClientConfig');
  if (webhook['clientConfig'] === undefined) client.required('required when strategy is set to Webhook');
  else clientConfig(objectAt(webhook, 'clientConfig'), client);
  reviewVersions('')(webhook['conversionReviewVersions'], at.field('conversionReviewVersions'));
  return errors;
}

function storedVersionErrors(crd: JsonObject): FieldError[] {
  const stored = textsAt(objectAt(crd, 'status'), 'storedVersions');
  if (stored.length === 0) {
    return [invalidValue('status.storedVersions', null, 'must have at least one stored version')];
  }
  const versions = objectsAt(objectAt(crd, 'spec'), 'versions');
  const names = versions.map((version) => textAt(version, 'name'));
  const errors: FieldError[] = [];
  for (const version of versions.filter((candidate) => candidate['storage'] === true)) {
    const name = textAt(version, 'name');
    if (!stored.includes(name)) {
      errors.push(invalidValue('status.storedVersions', stored, `must have the storage version ${name}`));
    }
  }
  stored.forEach((name, index) => {
    if (names.includes(name)) return;
    const detail = `missing from spec.versions; ${name} was previously a storage version, and must remain in spec.versions until a storage migration ensures no data remains persisted in ${name} and removes ${name} from status.storedVersions`;
    errors.push(invalidValue(`status.storedVersions[${index}]`, name, detail));
  });
  return errors;
}

/** Groups in Kubernetes' own domains need an approval annotation. */
function approvalErrors(crd: JsonObject): FieldError[] {
  const group = textAt(objectAt(crd, 'spec'), 'group');
  if (!/(^|\.)(k8s|kubernetes)\.io$/.test(group)) return [];
  const approval = textAt(objectAt(crd, 'metadata', 'annotations'), approvalAnnotation);
  const path = `metadata.annotations[${approvalAnnotation}]`;
  if (approval === '') {
    const detail = `protected groups must have approval annotation "${approvalAnnotation}", see ${approvalUrl}`;
    return [required(path, detail)];
  }
  if (approval.startsWith('unapproved') || URL.canParse(approval)) return [];
  return [
    invalidValue(
      path,
      approval,
      `protected groups must have approval annotation "${approvalAnnotation}" with either a URL or a reason starting with "unapproved", see ${approvalUrl}`,
    ),
  ];
}

function immutableErrors(crd: JsonObject, old: JsonObject): FieldError[] {
  const established = objectsAt(objectAt(old, 'status'), 'conditions').some(
    (condition) => condition['type'] === 'Established' && condition['status'] === 'True',
  );
  const [spec, before] = [objectAt(crd, 'spec'), objectAt(old, 'spec')];
  const fields: [string, JsonValue | undefined, JsonValue | undefined][] = [
    ['spec.group', spec['group'], before['group']],
  ];
  if (established) fields.unshift(['spec.scope', spec['scope'], before['scope']]);
  fields.push(['spec.names.plural', objectAt(spec, 'names')['plural'], objectAt(before, 'names')['plural']]);
  if (established) fields.push(['spec.names.kind', objectAt(spec, 'names')['kind'], objectAt(before, 'names')['kind']]);
  const changed = fields.filter(([, now, then]) => !sameJson(now, then));
  // a new group or plural also breaks the name, which an update can't change: one error is enough
  return changed.map(([path, now]) => invalidValue(path, now, 'field is immutable'));
}
