/** Decides AdmissionReview requests: converts the objects to the operator's version and calls the author's handlers. */
import { valueProblem } from '@k8sop/builders/crd';
import { sameJson } from '@k8sop/builders/syntax';
import { type KubeClient, type ResourceKind, RuntimeError } from '@k8sop/runtime';
import type { AdmissionCache, AdmissionRequest, Finding } from './admission-handlers.ts';
import { allowed, denied, type ReviewRequest, type Verdict } from './admission-review.ts';
import { guardConversion, inOwnVersion } from './conversion/conversion-guard.ts';
import { conversionFailureOf, incompleteAnnotation } from './conversion/conversion-marks.ts';
import type { Converter, VersionedObject } from './conversion/converter.ts';
import { memberOf } from './conversion/json-object.ts';
import { withDefaults } from './conversion/remainder.ts';
import type { WebhookSpec } from './webhook-needs.ts';

export interface AdmissionContext {
  readonly spec: WebhookSpec;
  readonly converter: Converter;
  readonly cache: AdmissionCache;
  readonly client: () => Promise<KubeClient>;
  readonly signalOf: () => AbortSignal;
}

type ScaleContext = Pick<AdmissionContext, 'converter' | 'client' | 'signalOf'>;

/** `guardConversion` for a write to `/scale`, whose Scale has no marks. */
export async function guardScale(review: ReviewRequest, context: ScaleContext): Promise<Verdict> {
  const whole = await scaled(review, context);
  return whole.object.metadata.annotations?.[incompleteAnnotation] === undefined ? allowed : guardConversion(whole);
}

export async function validate(review: ReviewRequest, context: AdmissionContext): Promise<Verdict> {
  const request = requestOf(review.subResource === 'scale' ? await scaled(review, context) : review, context);
  const failure = conversionFailureOf(request.object);
  if (failure !== undefined) return denied(422, failure);
  const results = await Promise.all((context.spec.validators ?? []).map(async (validator) => validator(request)));
  const findings = results.flat().filter(Boolean).map(checkFinding);
  const warnings = findings.flatMap((finding) => ('warning' in finding ? [finding.warning] : []));
  const errors = findings.filter((finding) => 'field' in finding);
  if (errors.length === 0) return warnings.length === 0 ? allowed : { ...allowed, warnings };
  const { kind, metadata } = request.object;
  const causes = errors.map(({ field, message }) => ({ reason: 'FieldValueInvalid', field, message }));
  const details = { group: context.converter.crd.spec.group, kind, name: metadata.name, causes };
  const message = errors.map((error) => `${error.field}: ${error.message}`).join('; ');
  return { allowed: false, warnings, status: { code: 422, reason: 'Invalid', message, details } };
}

export async function applyDefaults(review: ReviewRequest, context: AdmissionContext): Promise<Verdict> {
  const { converter } = context;
  const request = requestOf(review, context);
  if (conversionFailureOf(request.object) !== undefined) return allowed; // validation reports it
  let object: VersionedObject = request.object;
  try {
    for (const defaulter of context.spec.defaulters ?? []) {
      const { spec, metadata: { labels, annotations } = {} } = (await defaulter({ ...request, object })) ?? {};
      object = withDefaults(object, { spec, metadata: { labels, annotations } }) as VersionedObject;
    }
  } catch (error) {
    const { spec } = review.object;
    const { schema } = converter.version(review.object.apiVersion);
    if (valueProblem(spec === undefined ? {} : { spec }, schema) === undefined) throw error;
    return allowed; // schema validation comes next, and has the better message
  }
  if (sameJson(object, request.object)) return allowed;
  const { spec, metadata } = converter.convert(object, review.object.apiVersion);
  const patch = [
    { op: 'add', path: '/spec', value: spec },
    { op: 'add', path: '/metadata/labels', value: metadata.labels },
    { op: 'add', path: '/metadata/annotations', value: metadata.annotations },
  ].filter(({ value }) => value !== undefined);
  return { ...allowed, patchType: 'JSONPatch', patch: Buffer.from(JSON.stringify(patch)).toString('base64') };
}

function requestOf(
  review: ReviewRequest,
  { converter, cache, signalOf }: AdmissionContext,
): AdmissionRequest<ResourceKind> {
  const previous = review.oldObject ? inOwnVersion(review.oldObject, converter) : undefined;
  return {
    object: inOwnVersion(review.object, converter),
    previous: previous === undefined || conversionFailureOf(previous) !== undefined ? undefined : previous,
    user: { username: review.userInfo?.username ?? '', groups: review.userInfo?.groups ?? [] },
    cache,
    get signal() {
      return signalOf();
    },
  };
}

/** A request to `/scale` holds a Scale. Returns the request that changes the replicas of the object itself. */
async function scaled(review: ReviewRequest, context: ScaleContext): Promise<ReviewRequest> {
  const { spec } = context.converter.crd;
  const { name = '', namespace } = review.object.metadata;
  const version = spec.versions.find((known) => known.name === review.resource?.version);
  const path = version?.subresources?.scale?.specReplicasPath;
  const kind = { ...spec.names, apiVersion: `${spec.group}/${version?.name}`, namespaced: spec.scope === 'Namespaced' };
  const key = namespace === undefined ? { name } : { name, namespace };
  const client = await context.client();
  const oldObject = path === undefined ? undefined : await client.get(kind, key, { signal: context.signalOf() });
  if (path === undefined || oldObject === undefined) {
    throw new RuntimeError('WEBHOOK_FAILED', `${kind.kind} ${name} does not exist, or cannot be scaled`);
  }
  const replicas = memberOf(review.object.spec, 'replicas') ?? 0;
  const change = path
    .split('.')
    .slice(1)
    .reduceRight<unknown>((value, field) => ({ [field]: value }), replicas);
  return { ...review, oldObject, object: withDefaults(change, oldObject) as VersionedObject };
}

function checkFinding(finding: unknown): Finding {
  const [field, message, warning] = ['field', 'message', 'warning'].map((name) => memberOf(finding, name));
  if (typeof field === 'string' && typeof message === 'string') return { field, message };
  // The API server drops a warning that has a control character.
  if (typeof warning === 'string') return { warning: warning.replaceAll(/\p{Cc}+/gu, ' ').trim() };
  const fix = 'return { field, message }, { warning }, a list of them, or nothing';
  throw new RuntimeError('WEBHOOK_FAILED', `.validate() returned ${JSON.stringify(finding)}; ${fix}`);
}
