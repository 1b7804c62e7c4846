/** Request bodies: JSON, YAML and protobuf. Other media types are rejected. */
import { nestsDeeperThan } from '@k8sop/builders/internal';
import { kubectlYaml } from '@k8sop/builders/internal/kubectl-yaml';
import { parseAllDocuments } from 'yaml';
import type { JsonValue } from '../schema/schema-node.ts';
import { decodeProtobuf } from './decode-protobuf.ts';
import { maxNesting } from './nesting.ts';
import { yamlText } from './yaml-text.ts';

/** `text` is the raw document; '' for protobuf. */
export type DecodeResult =
  | { readonly ok: true; readonly value: JsonValue; readonly text: string }
  | { readonly ok: false; readonly problem: 'media-type' | 'syntax' | 'protobuf'; readonly message: string };

export const protobufType = 'application/vnd.kubernetes.protobuf';

/** `contentType` without a value counts as JSON. */
export function decodeBody(body: Buffer, contentType: string | undefined): DecodeResult {
  const media = mediaType(contentType);
  if (media === '' || media === 'application/json') return decodeJson(body);
  if (media === 'application/yaml') return decodeYaml(body);
  if (media === protobufType) return decodeBinary(body);
  return { ok: false, problem: 'media-type', message: media };
}

export function mediaType(contentType: string | undefined): string {
  if (contentType === undefined) return '';
  const semicolon = contentType.indexOf(';');
  return (semicolon === -1 ? contentType : contentType.slice(0, semicolon)).trim();
}

export function decodeJson(body: Buffer): DecodeResult {
  const text = body.toString('utf8');
  try {
    return decoded(JSON.parse(text) as JsonValue, text);
  } catch (error) {
    return { ok: false, problem: 'syntax', message: (error as SyntaxError).message };
  }
}

/** Aliases are limited by the parser. */
export function decodeYaml(body: Buffer): DecodeResult {
  try {
    const text = yamlText(body);
    const [document] = parseAllDocuments(text, { ...kubectlYaml, prettyErrors: false, uniqueKeys: false });
    if (document === undefined) return { ok: true, value: null, text };
    const [error] = document.errors;
    if (error !== undefined) throw error;
    return decoded(document.toJS({ maxAliasCount: 100 }) as JsonValue, text);
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    return { ok: false, problem: 'syntax', message: `error converting YAML to JSON: yaml: ${reason}` };
  }
}

function decodeBinary(body: Buffer): DecodeResult {
  try {
    const value = decodeProtobuf(body);
    if (nestsDeeperThan(maxNesting, value)) throw new Error('exceeded max depth'); // counts JSON embedded as bytes too
    return { ok: true, value, text: '' };
  } catch (error) {
    return { ok: false, problem: 'protobuf', message: error instanceof Error ? error.message : String(error) };
  }
}

function decoded(value: JsonValue, text: string): DecodeResult {
  if (text.length > maxNesting && nestsDeeperThan(maxNesting, value)) {
    return { ok: false, problem: 'syntax', message: 'exceeded max depth' };
  }
  return { ok: true, value, text };
}
