/** Turns the body of a ConversionReview or AdmissionReview into its response. Not here: HTTP and TLS. */
import { type AnyKind, CachedObjects, type KubeClient, type Logger, type Metrics, RuntimeError } from '@k8sop/runtime';
import {
  type AdmissionContext,
  allowed,
  applyDefaults,
  denied,
  guardConversion,
  guardScale,
  type ReviewRequest,
  validate,
  type Verdict,
} from './admission.ts';
import type { AdmissionCache } from './admission-handlers.ts';
import { Converter, type VersionedObject } from './conversion/converter.ts';
import { isJsonObject, memberOf } from './conversion/json-object.ts';
import {
  convertedKinds,
  type DefinedKind,
  hasAdmission,
  type OperatorAccess,
  type WebhookSpec,
} from './webhook-needs.ts';
import { conversionPath, defaultingPath, guardPath, scaleGuardPath, validationPath } from './webhook-paths.ts';

export interface ReviewPorts {
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly operator: Promise<OperatorAccess>;
  /** Less than the 10 s that the API server waits, so that the client gets our message. @default 8000 */
  readonly timeoutMs?: number;
}

/** An HTTP status with a review, or with a sentence about what is wrong with the request. */
export interface Reply {
  readonly code: number;
  readonly body: object | string;
}

export type ReviewHandler = (path: string, review: unknown) => Reply | Promise<Reply>;

export function reviewHandler(specs: readonly WebhookSpec[], ports: ReviewPorts): ReviewHandler {
  const { logger, metrics, operator, timeoutMs = 8_000 } = ports;
  const converters = convertedKinds(specs).map((kind) => new Converter(kind));
  const requests = metrics.counter({
    name: 'k8sop_webhook_requests_total',
    help: 'Webhook requests by result: allowed, denied or error.',
    labels: ['webhook', 'result'],
  });
  const client = async (): Promise<KubeClient> => (await operator).client;

  const admissions = new Map<string, (request: ReviewRequest) => Verdict | Promise<Verdict>>();
  admissions.set(guardPath, guardConversion);
  for (const converter of converters) {
    admissions.set(scaleGuardPath + converter.crd.metadata.name, (request) =>
      withTimeout(timeoutMs, (signalOf) => guardScale(request, { converter, client, signalOf })),
    );
  }
  for (const spec of specs.filter(hasAdmission)) {
    const converter = new Converter(spec.kind as DefinedKind);
    const limited = (decide: typeof validate) => (request: ReviewRequest) =>
      withTimeout(timeoutMs, (signalOf) => {
        const context: AdmissionContext = {
          spec,
          converter,
          client,
          cache: cacheOf(spec, operator, signalOf),
          signalOf,
        };
        return decide(request, context);
      });
    admissions.set(validationPath + spec.name, limited(validate));
    admissions.set(defaultingPath + spec.name, limited(applyDefaults));
  }

  const failed = (webhook: string, error: unknown): string => {
    logger.error('webhook request failed', { webhook, err: error });
    requests.inc({ webhook, result: 'error' });
    return error instanceof Error ? error.message : String(error);
  };

  const convert = (objects: readonly VersionedObject[], apiVersion: string): object => {
    try {
      const convertedObjects = objects.map((object) =>
        converterOf(converters, object).convert({ ...object, metadata: { ...object.metadata } }, apiVersion),
      );
      requests.inc({ webhook: conversionPath, result: 'allowed' });
      return { result: { status: 'Success' }, convertedObjects };
    } catch (error) {
      return { result: { status: 'Failure', message: failed(conversionPath, error) } };
    }
  };

  const admit = async (path: string, request: ReviewRequest): Promise<Verdict> => {
    const decide = admissions.get(path);
    // A handler that the next release adds, or that an earlier one had: this release has no objection.
    if (decide === undefined) return allowed;
    try {
      const verdict = await decide(request);
      requests.inc({ webhook: path, result: verdict.allowed ? 'allowed' : 'denied' });
      return verdict;
    } catch (error) {
      return denied(500, `the webhook failed: ${failed(path, error)}`);
    }
  };

  return (path, review) => {
    const request = memberOf(review, 'request');
    const uid = memberOf(request, 'uid');
    const reply = (apiVersion: string, kind: string, response: object): Reply => ({
      code: 200,
      body: { apiVersion, kind, response: { uid, ...response } },
    });
    if (path === conversionPath) {
      const [objects, desired] = [memberOf(request, 'objects'), memberOf(request, 'desiredAPIVersion')];
      if (
        typeof uid !== 'string' ||
        typeof desired !== 'string' ||
        !Array.isArray(objects) ||
        !objects.every(isPrunedObject)
      ) {
        return { code: 400, body: 'expected a ConversionReview with request.uid, desiredAPIVersion and objects' };
      }
      return reply('apiextensions.k8s.io/v1', 'ConversionReview', convert(objects, desired));
    }
    if (![guardPath, validationPath, defaultingPath].some((prefix) => path.startsWith(prefix))) {
      return { code: 404, body: 'no webhook has this path' };
    }
    const old = memberOf(request, 'oldObject') ?? undefined;
    if (typeof uid !== 'string' || !isObject(memberOf(request, 'object')) || (old !== undefined && !isObject(old))) {
      return { code: 400, body: 'expected an AdmissionReview with request.uid and request.object' };
    }
    return admit(path, request as ReviewRequest).then((verdict) =>
      reply('admission.k8s.io/v1', 'AdmissionReview', verdict),
    );
  };
}

/** An apply may prune even the metadata. */
function isPrunedObject(value: unknown): value is VersionedObject {
  return typeof memberOf(value, 'apiVersion') === 'string';
}

function isObject(value: unknown): value is VersionedObject {
  return isPrunedObject(value) && isJsonObject(value.metadata);
}

function converterOf(converters: readonly Converter[], { apiVersion, kind }: VersionedObject): Converter {
  const found = converters.find(
    ({ crd: { spec } }) => spec.names.kind === kind && apiVersion.startsWith(`${spec.group}/`),
  );
  if (found !== undefined) return found;
  throw new RuntimeError('CONVERSION_FAILED', `this release has no conversion for ${kind} of ${apiVersion}`);
}

/** Rejects after `timeoutMs`, even if `work` ignores its signal. The signal is made on first use: most handlers never read it. */
function withTimeout<T>(timeoutMs: number, work: (signalOf: () => AbortSignal) => Promise<T>): Promise<T> {
  const limit = new AbortController();
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => {
      const message = `timed out after ${timeoutMs} ms, in the handler or waiting for a cache to sync`;
      const error = new RuntimeError('WEBHOOK_FAILED', message);
      reject(error);
      limit.abort(error);
    }, timeoutMs);
    void work(() => limit.signal)
      .then(resolve, reject)
      .finally(() => clearTimeout(timer));
  });
}

function cacheOf(spec: WebhookSpec, operator: Promise<OperatorAccess>, signalOf: () => AbortSignal): AdmissionCache {
  const synced = async (kind: AnyKind): Promise<CachedObjects> => {
    const informers = (await operator).informers.all(kind);
    await Promise.all(informers.map((informer) => informer.waitForSync({ signal: signalOf() })));
    return new CachedObjects(spec.name, () => informers);
  };
  return {
    get: async (kind, key) => (await synced(kind)).get(kind, key),
    list: async (kind, query) => (await synced(kind)).list(kind, query),
  };
}
