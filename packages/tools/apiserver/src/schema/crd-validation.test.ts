import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../store/kube-object.ts';
import { defaultCrd, withStoredVersions } from './crd-defaults.ts';
import { validateCrd } from './crd-validation.ts';
import { dns1035Label } from './name-rules.ts';

interface Parts {
  spec?: JsonObject;
  names?: JsonObject;
  version?: JsonObject;
  schema?: JsonObject;
  metadata?: JsonObject;
}

function crd({ spec, names, version, schema, metadata }: Parts = {}): JsonObject {
  const openAPIV3Schema = { type: 'object', ...schema };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'boats.sea.example.com', ...metadata },
    spec: {
      group: 'sea.example.com',
      scope: 'Namespaced',
      names: { plural: 'boats', kind: 'Boat', ...names },
      versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema }, ...version }],
      ...spec,
    },
  };
}

function problems(given: JsonObject, old?: JsonObject): string[] {
  const ready = withStoredVersions(defaultCrd(given));
  return validateCrd(ready, old).map(({ path, type, detail }) => `${path}: ${type} ${detail}`.trim());
}

const at = 'spec.validation.openAPIV3Schema';
const properties = (members: JsonObject): Parts => ({ schema: { properties: members } });

describe('validating a CRD', () => {
  it('rejects patterns that would take long to compile', () => {
    const pattern = 'a{900}'.repeat(15);
    const members = Array.from({ length: 10 }, (_, index) => [`p${index}`, { type: 'string', pattern }] as const);
    expect(problems(crd(properties(Object.fromEntries(members))))).toEqual([
      `${at}: FieldValueForbidden the patterns of a schema are too large together; write shorter ones, or fewer repetitions`,
    ]);
  });

  it('accepts a valid CRD, also with CEL rules', () => {
    const schema = { 'x-kubernetes-validations': [{ rule: 'self.a > 1' }], properties: { a: { type: 'integer' } } };
    expect(problems(crd({ schema }))).toEqual([]);
  });

  it.each([
    { schemas: 'the same schema', titles: ['', ''], fields: ['a', 'a'], found: [] },
    { schemas: 'different schemas', titles: ['x', 'y'], fields: ['a', 'b'], found: [] },
    {
      schemas: 'different schemas',
      titles: ['x', 'y'],
      fields: ['a', 'a'],
      found: ['spec.selectableFields: FieldValueInvalid may only be set when validations.schema is included'],
    },
    {
      schemas: 'the same schema',
      titles: ['', ''],
      fields: ['a', 'b'],
      found: [0, 1].map(
        (index) =>
          `spec.versions[${index}].selectableFields: FieldValueInvalid may only be set when \`version.schema.openAPIV3Schema\` is not included`,
      ),
    },
  ])(
    'finds $found.length problems in selectable fields $fields of versions with $schemas',
    ({ titles, fields, found }) => {
      const members = { a: { type: 'string' }, b: { type: 'string' } };
      const versions = fields.map((field, index) => ({
        name: `v${index + 1}`,
        served: true,
        storage: index === 0,
        schema: { openAPIV3Schema: { type: 'object', properties: members, title: String(titles[index]) } },
        selectableFields: [{ jsonPath: `.${field}` }],
      }));
      expect(problems(crd({ spec: { versions } }))).toEqual(found);
    },
  );

  it.each<{ why: string; given: JsonObject; found: string[] }>([
    {
      why: 'conversions need a webhook that can be called',
      given: crd({
        spec: { conversion: { strategy: 'Webhook', webhook: { clientConfig: { url: 'http://x' } } } },
      }),
      found: [
        "spec.conversion.webhookClientConfig.url: FieldValueInvalid 'https' is the only allowed URL scheme; desired format: https://host[/path]",
        'spec.conversion.conversionReviewVersions: FieldValueRequired',
      ],
    },
    {
      why: 'items of a set are atomic',
      given: crd(properties({ a: { type: 'array', 'x-kubernetes-list-type': 'set', items: { type: 'object' } } })),
      found: [
        `${at}.properties[a].items.x-kubernetes-map-type: FieldValueInvalid must be atomic as item of a list with x-kubernetes-list-type=set`,
      ],
    },
    {
      why: 'items of a set and keys of a list are never null',
      given: crd(
        properties({
          a: { type: 'array', 'x-kubernetes-list-type': 'set', items: { type: 'string', nullable: true } },
          b: {
            type: 'array',
            'x-kubernetes-list-type': 'map',
            'x-kubernetes-list-map-keys': ['k'],
            items: { type: 'object', required: ['k'], properties: { k: { type: 'string', nullable: true } } },
          },
        }),
      ),
      found: [
        `${at}.properties[a].items.nullable: FieldValueForbidden cannot be nullable when x-kubernetes-list-type is set`,
        `${at}.properties[b].items.properties[k].nullable: FieldValueForbidden this property is in x-kubernetes-list-map-keys, so it cannot be nullable`,
      ],
    },
    {
      why: 'keys of a list are scalars',
      given: crd(
        properties({
          a: {
            type: 'array',
            'x-kubernetes-list-type': 'map',
            'x-kubernetes-list-map-keys': ['k'],
            items: { type: 'object', required: ['k'], properties: { k: { type: 'object' } } },
          },
        }),
      ),
      found: [
        `${at}.properties[a].items.properties[k].type: FieldValueInvalid must be a scalar type if parent array's x-kubernetes-list-type is map`,
      ],
    },
    {
      why: 'defaults satisfy the rules',
      given: crd(
        properties({ a: { type: 'integer', default: 1, 'x-kubernetes-validations': [{ rule: 'self > 5' }] } }),
      ),
      found: [`${at}.properties[a].default: FieldValueInvalid failed rule: self > 5`],
    },
    {
      why: 'columns and selectable fields refer to fields',
      given: crd({
        version: {
          additionalPrinterColumns: [{ name: 'A', type: 'string', format: 'odd', jsonPath: 'a' }],
          selectableFields: [{ jsonPath: '.missing' }, { jsonPath: '.spec' }],
        },
        ...properties({ spec: { type: 'object' } }),
      }),
      found: [
        'spec.additionalPrinterColumns[0].format: FieldValueInvalid must be one of byte,date,date-time,double,float,int32,int64,password',
        'spec.additionalPrinterColumns[0].JSONPath: FieldValueInvalid must be a simple json path starting with .',
        'spec.selectableFields[0].jsonPath: FieldValueInvalid is an invalid path: does not refer to a valid field',
        'spec.selectableFields[1].jsonPath: FieldValueInvalid must point to a field of type string, boolean or integer. Enum string fields and strings with formats are allowed.',
      ],
    },
    {
      why: 'the name is plural and group',
      given: crd({ metadata: { name: 'x.sea.example.com' } }),
      found: ['metadata.name: FieldValueInvalid must be spec.names.plural+"."+spec.group'],
    },
    {
      why: 'scope and kind',
      given: crd({ spec: { scope: 'Galaxy', names: { plural: 'boats' } } }),
      found: [
        'spec.scope: FieldValueNotSupported supported values: "Cluster", "Namespaced"',
        'spec.names.singular: FieldValueRequired',
        'spec.names.kind: FieldValueRequired',
        'spec.names.listKind: FieldValueRequired',
      ],
    },
    {
      why: 'kinds are names in mixed case',
      given: crd({ names: { kind: 'Big boat', singular: 'boat', listKind: 'BoatList' } }),
      found: [
        `spec.names.kind: FieldValueInvalid may have mixed case, but should otherwise match: ${dns1035Label('big boat').join()}`,
      ],
    },
    {
      why: 'a schema is needed',
      given: crd({ version: { schema: null } }),
      found: ['spec.versions[0].schema.openAPIV3Schema: FieldValueRequired'],
    },
    {
      why: 'one storage version',
      given: crd({ version: { storage: false } }),
      found: [
        'spec.versions: FieldValueInvalid must have exactly one version marked as storage version',
        'status.storedVersions: FieldValueInvalid must have at least one stored version',
      ],
    },
    {
      why: 'unknown fields are kept by schema only',
      given: crd({ spec: { preserveUnknownFields: true } }),
      found: [
        'spec.preserveUnknownFields: FieldValueInvalid cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead',
      ],
    },
    {
      why: 'protected groups need approval',
      given: crd({ spec: { group: 'sea.k8s.io' }, metadata: { name: 'boats.sea.k8s.io' } }),
      found: [
        'metadata.annotations[api-approved.kubernetes.io]: FieldValueRequired protected groups must have approval annotation "api-approved.kubernetes.io", see https://github.com/kubernetes/enhancements/pull/1111',
      ],
    },
    {
      why: 'fields have types',
      given: crd(properties({ a: { properties: { b: { type: 'string' } } } })),
      found: [`${at}.properties[a].type: FieldValueRequired must not be empty for specified object fields`],
    },
    {
      why: 'the root is an object',
      given: crd({ schema: { type: '' } }),
      found: [`${at}.type: FieldValueRequired must not be empty at the root`],
    },
    {
      why: 'the root needs no type where it keeps unknown fields',
      given: crd({ schema: { type: '', 'x-kubernetes-preserve-unknown-fields': true } }),
      found: [],
    },
    {
      why: 'the root lists its fields',
      given: crd({ schema: { additionalProperties: { type: 'string' } } }),
      found: [`${at}.additionalProperties: FieldValueForbidden must not be used at the root`],
    },
    {
      why: 'with a status subresource, the root has no value constraints',
      given: crd({ version: { subresources: { status: {} } }, schema: { minProperties: 1 } }),
      found: [
        `${at}: FieldValueInvalid only [Description Type Format Title Maximum ExclusiveMaximum Minimum ExclusiveMinimum MaxLength MinLength Pattern MaxItems MinItems UniqueItems MultipleOf Required Items Properties ExternalDocs Example XPreserveUnknownFields XValidations] fields are allowed at the root of the schema if the status subresource is enabled`,
      ],
    },
    {
      why: 'with a status subresource, the root may describe, require and have rules',
      given: crd({
        version: { subresources: { status: {} } },
        schema: {
          description: 'A boat.',
          required: ['spec'],
          properties: { spec: { type: 'object' } },
          nullable: false,
          'x-kubernetes-preserve-unknown-fields': true,
          'x-kubernetes-validations': [{ rule: 'has(self.spec)' }],
        },
      }),
      found: [],
    },
    {
      why: 'metadata is restricted by its names only',
      given: crd(
        properties({
          metadata: { type: 'object', required: ['name'], properties: { name: { type: 'string', maxLength: 9 } } },
        }),
      ),
      found: [
        `${at}.properties[metadata]: FieldValueForbidden must not specify anything other than name and generateName, but metadata is implicitly specified`,
      ],
    },
    {
      why: 'apiVersion, kind and metadata keep their types, also when embedded',
      given: crd(
        properties({
          apiVersion: { type: 'integer' },
          metadata: { type: 'string' },
          a: { type: 'object', 'x-kubernetes-embedded-resource': true, properties: { kind: { type: 'boolean' } } },
        }),
      ),
      found: [
        `${at}.properties[apiVersion].type: FieldValueInvalid must be string`,
        `${at}.properties[metadata].type: FieldValueInvalid must be object`,
        `${at}.properties[a].properties[kind].type: FieldValueInvalid must be string`,
      ],
    },
    {
      why: 'apiVersion, kind and metadata get no defaults',
      given: crd(
        properties({
          kind: { type: 'string', default: 'Boat' },
          metadata: { type: 'object', default: {}, properties: { name: { type: 'string', default: 'a' } } },
        }),
      ),
      found: [
        `${at}.properties[kind].default: FieldValueForbidden must not be set in top-level kind`,
        `${at}.properties[metadata].default: FieldValueForbidden must not be set in top-level metadata`,
        `${at}.properties[metadata].properties[name].default: FieldValueForbidden must not be set in top-level metadata`,
      ],
    },
    {
      why: 'defaults fit',
      given: crd(properties({ a: { type: 'string', default: 5 } })),
      found: [`${at}.properties[a].default: FieldValueTypeInvalid  in body must be of type string: "integer"`],
    },
    {
      why: 'lists have items',
      given: crd(properties({ a: { type: 'array' } })),
      found: [`${at}.properties[a].items: FieldValueRequired must be specified`],
    },
    {
      why: 'list keys are required or defaulted',
      given: crd(
        properties({
          a: {
            type: 'array',
            'x-kubernetes-list-type': 'map',
            'x-kubernetes-list-map-keys': ['k'],
            items: { type: 'object', properties: { k: { type: 'string' } } },
          },
        }),
      ),
      found: [
        `${at}.properties[a].items.properties[k].default: FieldValueRequired this property is in x-kubernetes-list-map-keys, so it must have a default or be a required property`,
      ],
    },
    {
      why: 'properties exclude additionalProperties',
      given: crd(
        properties({
          a: { type: 'object', properties: { b: { type: 'string' } }, additionalProperties: { type: 'string' } },
        }),
      ),
      found: [
        `${at}.properties[a].additionalProperties: FieldValueForbidden additionalProperties and properties are mutual exclusive`,
      ],
    },
    {
      why: 'properties allow additionalProperties: true',
      given: crd(
        properties({ a: { type: 'object', properties: { b: { type: 'string' } }, additionalProperties: true } }),
      ),
      found: [],
    },
    {
      why: 'allOf only constrains',
      given: crd(properties({ a: { type: 'object', allOf: [{ type: 'object' }] } })),
      found: [`${at}.properties[a].allOf[0].type: FieldValueForbidden must be empty to be structural`],
    },
    {
      why: 'constraints may set neither extensions nor metadata',
      given: crd(
        properties({
          a: {
            type: 'object',
            allOf: [{ 'x-kubernetes-preserve-unknown-fields': true, properties: { metadata: { minProperties: 1 } } }],
          },
        }),
      ),
      found: [
        `${at}.properties[a].allOf[0].x-kubernetes-preserve-unknown-fields: FieldValueForbidden must be false to be structural`,
        `${at}.properties[a].allOf[0].properties[metadata]: FieldValueForbidden must not be specified in a nested context`,
      ],
    },
    {
      why: 'an embedded object is no map, and an int-or-string no object',
      given: crd(
        properties({
          a: {
            type: 'object',
            'x-kubernetes-embedded-resource': true,
            'x-kubernetes-preserve-unknown-fields': true,
            additionalProperties: { type: 'string' },
          },
          b: { 'x-kubernetes-int-or-string': true, 'x-kubernetes-preserve-unknown-fields': true },
        }),
      ),
      found: [
        `${at}.properties[a].additionalProperties: FieldValueForbidden must not be used if x-kubernetes-embedded-resource is set`,
        `${at}.properties[b].x-kubernetes-preserve-unknown-fields: FieldValueInvalid must be false if x-kubernetes-int-or-string is true`,
      ],
    },
    {
      why: 'items have types',
      given: crd(properties({ a: { type: 'array', items: { minLength: 1 } } })),
      found: [`${at}.properties[a].items.type: FieldValueRequired must not be empty for specified array items`],
    },
    {
      why: 'constraints within constraints only constrain',
      given: crd(properties({ a: { type: 'string', allOf: [{ anyOf: [{ type: 'string' }] }] } })),
      found: [`${at}.properties[a].allOf[0].anyOf[0].type: FieldValueForbidden must be empty to be structural`],
    },
    {
      why: 'int-or-string names its types in one order',
      given: crd(
        properties({
          a: { 'x-kubernetes-int-or-string': true, anyOf: [{ type: 'integer' }, { type: 'string' }] },
          b: { 'x-kubernetes-int-or-string': true, type: 'string', anyOf: [{ type: 'string' }] },
        }),
      ),
      found: [`${at}.properties[b].anyOf[0].type: FieldValueForbidden must be empty to be structural`],
    },
    {
      why: 'constraints of the root need the properties that they name',
      given: crd({
        schema: {
          oneOf: [{ properties: { c: { minLength: 1 } } }],
          properties: { a: { type: 'object', oneOf: [{ properties: { c: { minLength: 1 } } }] } },
        },
      }),
      found: [`${at}.properties[c]: FieldValueRequired because it is defined in ${at}.oneOf[0].properties[c]`],
    },
    {
      why: 'lists are compared by their type only',
      given: crd(properties({ a: { type: 'object', allOf: [{ uniqueItems: true }] } })),
      found: [
        `${at}.properties[a].allOf[0].uniqueItems: FieldValueForbidden uniqueItems cannot be set to true since the runtime complexity becomes quadratic`,
      ],
    },
    {
      why: 'a format without rules may have any name',
      given: crd(properties({ a: { type: 'string', format: '__proto__', default: 'b' } })),
      found: [],
    },
    {
      why: 'scale paths',
      given: crd({
        version: { subresources: { scale: { specReplicasPath: '.foo', statusReplicasPath: '.status.n' } } },
      }),
      found: ['spec.subresources.scale.specReplicasPath: FieldValueInvalid should be a json path under .spec'],
    },
  ])('$why', ({ given, found }) => {
    expect(problems(given)).toEqual(found);
  });

  it('makes scope and group immutable once established', () => {
    const old = { ...defaultCrd(crd()), status: { conditions: [{ type: 'Established', status: 'True' }] } };
    expect(problems(crd({ spec: { scope: 'Cluster' } }), old)).toEqual([
      'spec.scope: FieldValueInvalid field is immutable',
    ]);
  });

  it('rejects the removal of a stored version', () => {
    const next = { ...defaultCrd(crd()), status: { storedVersions: ['v0', 'v1'] } };
    expect(validateCrd(next).map(({ path }) => path)).toEqual(['status.storedVersions[0]']);
  });
});
