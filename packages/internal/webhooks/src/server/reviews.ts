/** Routes each URL path to its webhook. Not here: HTTP, TLS and the reviews' formats. */
import { type KubeClient, type Logger, type Metrics, RuntimeError } from '@k8sop/runtime';
import type { DefinedKind } from '@k8sop/runtime/internal';
import { applyDefaults, guardScale, validate } from '../admission/own-kind-verdicts.ts';
import { admissionCache } from '../admission/admission-cache.ts';
import { admissionRoute, type Decide, guarded, type ReviewRequest } from '../admission/admission-review.ts';
import { guardConversion, guardRemainders, refreshRemainders } from '../admission/conversion-guard.ts';
import { announceDryRun } from '../admission/dry-run.ts';
import { conversionRoute } from '../conversion/conversion-review.ts';
import { Converter, type InstalledCrd } from '../conversion/converter.ts';
import { ReviewOutcomes } from '../review-outcomes.ts';
import { decideAll, ruleDecision, type ServerResult } from '../admission/rule-decision.ts';
import { type RouterPorts, ruleRouter } from '../admission/rule-router.ts';
import { type RuleWebhook, ruleWebhooks } from '../admission/rule-configuration.ts';
import { convertedKinds, hasOwnAdmission, type OperatorAccess, type WebhookSpec } from '../admission/webhook-needs.ts';
import {
  conversionPath,
  defaultingPath,
  dryRunPath,
  guardPath,
  refreshPath,
  remainderGuardPath,
  rulePath,
  scaleGuardPath,
  validationPath,
} from '../webhook-paths.ts';
import type { Reply, Route } from '../webhook-route.ts';

export interface ReviewPorts extends RouterPorts {
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly operator: Promise<OperatorAccess>;
  /** @default the CRDs of this release */
  readonly installedCrd?: InstalledCrd;
  /** Less than the 10 s that the API server waits, so that the client gets our message. @default 8000 */
  readonly timeoutMs?: number;
  /** With it, a request is denied if a second invocation of its mutator would change the object again. */
  readonly serverResult?: ServerResult | undefined;
}

/** Never rejects. */
export type ReviewHandler = (path: string, body: string) => Promise<Reply>;

/** The metrics' label for all paths that this release lacks: clients choose those. */
const unknownWebhook = 'unknown';

export function reviewHandler(specs: readonly WebhookSpec[], ports: ReviewPorts): ReviewHandler {
  const outcomes = new ReviewOutcomes(ports);
  const converters = convertedKinds(specs).map((kind) => new Converter(kind, ports.installedCrd));
  const routes = new Map([[conversionPath, conversionRoute(converters, outcomes)]]);
  for (const [path, decide, failurePolicy] of decisions(specs, converters, ports)) {
    routes.set(path, admissionRoute(guarded(path, decide, outcomes, failurePolicy)));
  }
  const rules = specs.flatMap((spec) => ruleWebhooks(spec).map((rule) => ({ ...rule, spec })));
  const ruleRoute = ruleRoutes(rules, outcomes, ports);
  return async (path, body) => {
    const isAdmission = (): boolean =>
      [guardPath, validationPath, defaultingPath, rulePath].some((prefix) => path.startsWith(prefix));
    const route = routes.get(path) ?? (isAdmission() ? ruleRoute(path) : undefined);
    if (route === undefined) return { code: 404, body: 'no webhook has this path' };
    const rule = rules.find(({ address, numberedPath }) => path === address || path === numberedPath);
    const webhook = rule?.numberedPath ?? (routes.has(path) ? path : unknownWebhook);
    const startMs = performance.now();
    try {
      return await route(body);
    } catch (error) {
      return { code: 500, body: `the webhook failed: ${outcomes.failed(webhook, error)}` };
    } finally {
      outcomes.timed(webhook, startMs);
    }
  };
}

function* decisions(
  specs: readonly WebhookSpec[],
  converters: readonly Converter[],
  { operator, timeoutMs = 8_000 }: ReviewPorts,
): Generator<readonly [path: string, Decide, failurePolicy?: 'Fail' | 'Ignore']> {
  const client = async (): Promise<KubeClient> => (await operator).client;
  yield [guardPath, guardConversion];
  yield [dryRunPath, announceDryRun, 'Ignore'];
  for (const converter of converters) {
    const { name } = converter.crd.metadata;
    yield [remainderGuardPath + name, (request) => guardRemainders(request, converter)];
    yield [refreshPath + name, (request) => refreshRemainders(request, converter), 'Ignore'];
    yield [
      scaleGuardPath + name,
      (request) => withTimeout(timeoutMs, (signalOf) => guardScale(request, { converter, client, signalOf })),
    ];
  }
  for (const spec of specs.filter(hasOwnAdmission)) {
    const converter = new Converter(spec.kind as DefinedKind);
    const limited =
      (decide: typeof validate): Decide =>
      (request) =>
        withTimeout(timeoutMs, (signalOf) =>
          decide(request, { spec, converter, client, cache: admissionCache(spec, operator, signalOf), signalOf }),
        );
    yield [validationPath + spec.name, limited(validate)];
    yield [defaultingPath + spec.name, limited(applyDefaults)];
  }
}

/** Returns the route of any path. A request that no rule of this release selects meets no objection. */
function ruleRoutes(
  rules: readonly (RuleWebhook & { readonly spec: WebhookSpec })[],
  outcomes: ReviewOutcomes,
  ports: ReviewPorts,
): (path: string) => Route {
  const { operator, serverResult } = ports;
  const served = rules.map((rule) => {
    const decide = ruleDecision(rule);
    const limited = (request: ReviewRequest) =>
      withTimeout(rule.timeoutSeconds * 800, (signalOf) =>
        decide(request, { cache: admissionCache(rule.spec, operator, signalOf), signalOf, serverResult }),
      );
    return { ...rule, limited };
  });
  const rulesFor = ruleRouter(served, ports);
  return (path) =>
    admissionRoute(async (review) =>
      decideAll(await rulesFor(path, review), review, ({ numberedPath, doubt, limited, failurePolicy }, request) =>
        guarded(numberedPath, doubt ? () => Promise.reject(doubt) : limited, outcomes, failurePolicy)(request),
      ),
    );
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
