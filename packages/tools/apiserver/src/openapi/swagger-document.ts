/**
 * The OpenAPI v2 document of everything that is served, which kubectl before 1.28 explains and validates by: the
 * schemas and paths of v3, without what v2 can't express.
 */
import type { JsonValue } from '../schema/schema-node.ts';
import { isJsonObject, type JsonObject } from '../store/kube-object.ts';
import { openApiDocument, type OpenApiResource } from './open-api-document.ts';

export function swaggerDocument(resources: readonly OpenApiResource[], kubernetesVersion: string): JsonObject {
  const { info = {}, paths, components } = openApiDocument(resources, kubernetesVersion);
  const schemas = isJsonObject(components) ? components['schemas'] : {};
  return {
    swagger: '2.0',
    info,
    paths: mapMembers(paths, (path) => mapMembers(path, swaggerOperation)),
    definitions: mapMembers(schemas, swaggerSchema),
  };
}

function mapMembers(value: JsonValue | undefined, change: (member: JsonValue) => JsonValue): JsonObject {
  const members = isJsonObject(value) ? Object.entries(value) : [];
  return Object.fromEntries(members.map(([name, member]) => [name, change(member)]));
}

function swaggerOperation(operation: JsonValue): JsonObject {
  if (!isJsonObject(operation)) return {};
  const { requestBody, parameters, responses: _, ...rest } = operation;
  const query = (Array.isArray(parameters) ? parameters : []).flatMap((parameter) =>
    isJsonObject(parameter) && isJsonObject(parameter['schema'])
      ? [{ name: parameter['name'] ?? '', in: 'query', ...parameter['schema'] }]
      : [],
  );
  const consumes = isJsonObject(requestBody) ? Object.keys(mapMembers(requestBody['content'], (type) => type)) : [];
  return {
    ...rest,
    ...(consumes.length === 0 ? {} : { consumes }),
    parameters: query,
    responses: { 200: { description: 'OK' } },
  };
}

/** Removes what v2 lacks: types that are optional or one of several, and references with sibling keywords. */
function swaggerSchema(schema: JsonValue): JsonObject {
  if (!isJsonObject(schema)) return {};
  const { $ref, allOf, oneOf, anyOf: _a, not: _n, nullable, ...rest } = schema;
  const [reference] = Array.isArray(allOf) ? allOf : [];
  const target = $ref ?? (isJsonObject(reference) ? reference['$ref'] : undefined);
  const { description } = rest;
  const described = description === undefined ? {} : { description };
  if (typeof target === 'string') {
    return { ...described, $ref: target.replace('#/components/schemas/', '#/definitions/') };
  }
  // kubectl can't validate a value that is nullable or preserves unknown fields, so it gets no type
  if (nullable === true || rest['x-kubernetes-preserve-unknown-fields'] === true) return described;
  const swagger: JsonObject = { ...rest, ...(oneOf === undefined ? {} : { type: 'string' }) };
  if ('properties' in rest) swagger['properties'] = mapMembers(rest['properties'], swaggerSchema);
  for (const part of ['items', 'additionalProperties']) {
    if (isJsonObject(rest[part])) swagger[part] = swaggerSchema(rest[part]);
  }
  return swagger;
}
