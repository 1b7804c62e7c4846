/**
 * Entry `@k8sop/builders/crd`: custom resources from TypeBox schemas.
 *
 * The only entry whose types need the package `typebox`; nothing of it is imported at run time.
 */

// For users
export { BuiltIn, type FieldAt } from './schema/built-in.ts';
export {
  atLeastOneOf,
  atMostOneOf,
  cel,
  exactlyOneOf,
  immutable,
  withRules,
} from './cel/cel.ts';
export { type CustomResource, customResource, type ObjectOf } from './custom-resource.ts';
export type { CustomObject } from './custom-object.ts';
export type { CustomResourceBuilder } from './custom-resource-builder.ts';
export type { CustomResourceOptions, VersionOptions } from './custom-resource-options.ts';
export {
  Duration,
  IntOrString,
  type IntOrStringOptions,
  Quantity,
  Raw,
  type SchemaOptions,
} from './schema/schema-functions.ts';
export { Conditions, EmbeddedResource, JobTemplate, LabelSelector, PodTemplate } from './schema/well-known-schemas.ts';
export type { VersionContent, VersionConversion } from './version-conversion.ts';

// For tools that work on any CRD
export { checkCrd } from './check/check-crd.ts';
export type { CrdProblemCode } from './crd-problem.ts';
export type {
  ConversionOptions,
  CrdVersion,
  CustomResourceDefinition,
  PrinterColumn,
  ScalePaths,
} from './custom-resource-definition.ts';
export type {
  StructuralSchema,
  StructuralType,
  ValidationReason,
  ValidationRule,
  ValueValidation,
} from './schema/structural-schema.ts';
