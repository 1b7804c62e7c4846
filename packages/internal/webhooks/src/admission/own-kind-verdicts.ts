/** Decides the requests for the operator's own kind: converts the objects to the operator's version and calls the author's handlers. */
import { valueProblem } from '@k8sop/builders/internal/crd';
import { sameJson } from '@k8sop/builders/internal/syntax';
import { type KubeClient, type KubeObject, type ResourceKind, RuntimeError } from '@k8sop/runtime';
import { type AdmissionRequest, type HandlerPorts, requestOf } from './admission-handlers.ts';
import { allowed, denied, patched, type ReviewRequest, type Verdict } from './admission-review.ts';
import { guardConversion, inOwnVersion } from './conversion-guard.ts';
import { conversionFailureOf, incompleteAnnotation } from '../conversion-annotations.ts';
import type { Converter, VersionedObject } from '../conversion/converter.ts';
import { memberOf } from '../json-object.ts';
import { defaultedStored, filled, withDefaultedPrevious, withDefaulters } from './defaulting.ts';
import { assertExactPatch } from './exact-patch.ts';
import { verdictOf } from './findings.ts';
import { jsonPatch } from './json-patch.ts';
import type { WebhookSpec } from './webhook-needs.ts';

export interface AdmissionContext extends HandlerPorts {
  readonly spec: WebhookSpec;
  readonly converter: Converter;
  readonly client: () => Promise<KubeClient>;
}

type ScaleContext = Pick<AdmissionContext, 'converter' | 'client' | 'signalOf'>;

/** `guardConversion` for a write to `/scale`, whose Scale has no annotations. */
export async function guardScale(review: ReviewRequest, context: ScaleContext): Promise<Verdict> {
  const whole = await scaled(review, context);
  return whole.object.metadata.annotations?.[incompleteAnnotation] === undefined ? allowed : guardConversion(whole);
}

export async function validate(review: ReviewRequest, context: AdmissionContext): Promise<Verdict> {
  const { defaulters = [], validators = [] } = context.spec;
  const isScale = review.subResource === 'scale';
  const whole = isScale ? await scaled(review, context) : review;
  const sent = inOwnVersion(whole.object, context.converter);
  const failure = conversionFailureOf(sent);
  if (failure !== undefined) return denied(422, failure);
  // No defaulting webhook runs for a write to /scale.
  const object = isScale ? await defaultedStored(requestOf(sent, undefined, review, context), defaulters) : sent;
  const request = await changeOf(object, whole, context);
  return verdictOf(await Promise.all(validators.map(async (fn) => fn(request))), object);
}

export async function applyDefaults(review: ReviewRequest, context: AdmissionContext): Promise<Verdict> {
  const { converter } = context;
  const sent = inOwnVersion(review.object, converter);
  if (conversionFailureOf(sent) !== undefined) return allowed; // validation reports it
  const request = await changeOf(sent, review, context);
  // Schema validation comes next, and has the better message for such an object.
  const isInvalid = (): boolean => {
    const { spec, apiVersion } = review.object;
    return valueProblem(spec === undefined ? {} : { spec }, converter.version(apiVersion).schema) !== undefined;
  };
  let object: VersionedObject;
  try {
    object = await withDefaulters(request, context.spec.defaulters ?? []);
  } catch (error) {
    if (isInvalid()) return allowed;
    throw error;
  }
  if (sameJson(object, sent)) return allowed;
  const writable = ({ spec, metadata: { labels, annotations } }: VersionedObject): object => ({
    spec,
    metadata: { labels, annotations },
  });
  const patch = jsonPatch(writable(review.object), writable(converter.convert(object, review.object.apiVersion)));
  assertExactPatch(patch, review);
  // The conversion of an incomplete object loses the values that `up` combines with a missing one.
  return patch.some(({ op, path }) => op !== 'add' && path.startsWith('/spec')) && isInvalid()
    ? allowed
    : patched(patch);
}

function changeOf(
  object: KubeObject,
  review: ReviewRequest,
  context: AdmissionContext,
): Promise<AdmissionRequest<ResourceKind>> {
  const stored = review.oldObject ? inOwnVersion(review.oldObject, context.converter) : undefined;
  const previous = stored === undefined || conversionFailureOf(stored) !== undefined ? undefined : stored;
  return withDefaultedPrevious(requestOf(object, previous, review, context), context.spec.defaulters ?? []);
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
  return { ...review, oldObject, object: filled(change, oldObject) as VersionedObject };
}
