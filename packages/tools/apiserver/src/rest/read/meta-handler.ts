/** Paths that aren't resources: health, version, discovery, OpenAPI. */
import { swaggerProtobufType } from '../../openapi/encode-swagger.ts';
import type { OpenApiCatalog } from '../../openapi/open-api-catalog.ts';
import type { ApiRequest, BodyReply } from '../reply/api-reply.ts';
import { pageNotFound } from '../reply/api-reply.ts';
import { methodNotAllowed } from '../reply/status-error.ts';
import type { AccountTokens } from '../auth/account-tokens.ts';
import type { ResourceRegistry } from '../resource/resource-registry.ts';
import { diagnosticPaths, type Diagnostics, handleDiagnostics } from './diagnostics.ts';
import type { Discovery, EncodedDiscovery } from './discovery.ts';
import { handleHealth, healthPaths } from './health-checks.ts';
import { kubernetesVersion } from './kubernetes-version.ts';

export interface MetaContext {
  readonly discovery: Discovery;
  readonly openApi: OpenApiCatalog;
  readonly registry: ResourceRegistry;
  readonly tokens: AccountTokens;
  readonly diagnostics: Diagnostics;
  /** host:port as discovery names it. */
  readonly serverAddress: () => string;
}

export function handleMeta(context: MetaContext, request: ApiRequest): BodyReply {
  const { path, method } = request.info;
  if (method !== 'GET') throw methodNotAllowed();
  const [, root = '', group, groupVersion, ...rest] = path.split('/');
  switch (root) {
    case 'version':
      return json(JSON.stringify(kubernetesVersion, undefined, 2));
    case 'healthz':
    case 'livez':
    case 'readyz':
      return handleHealth(root, path.slice(root.length + 2), request.info.query.has('verbose'));
    case 'flagz':
    case 'metrics':
    case 'statusz':
      return handleDiagnostics(context.diagnostics, path);
    case 'api':
      return group === undefined || group === '' ? coreDiscovery(context, request) : coreResources(context, group);
    case 'openapi':
      return openApi(context, path, request);
    case '.well-known':
      if (path !== '/.well-known/openid-configuration') return pageNotFound();
      return json(JSON.stringify(context.tokens.configuration(context.serverAddress())));
    case 'openid':
      if (path !== '/openid/v1/jwks') return pageNotFound();
      return { ...json(JSON.stringify(context.tokens.keySet())), contentType: 'application/jwk-set+json' };
    case '':
      return json(JSON.stringify({ paths: rootPaths(context.registry) }, undefined, 2));
    case 'apis':
      return rest.length > 0 && rest[0] !== '' ? pageNotFound() : groupDiscovery(context, request, group, groupVersion);
    default:
      return pageNotFound();
  }
}

function json(body: string): BodyReply {
  return { type: 'body', status: 200, contentType: 'application/json', body };
}

function coreDiscovery(context: MetaContext, request: ApiRequest): BodyReply {
  const aggregated = aggregatedVersion(request.headers.accept);
  if (aggregated !== undefined)
    return aggregatedReply(context.discovery.aggregated(true, aggregated), aggregated, request);
  return json(
    JSON.stringify({
      kind: 'APIVersions',
      versions: ['v1'],
      serverAddressByClientCIDRs: [{ clientCIDR: '0.0.0.0/0', serverAddress: context.serverAddress() }],
    }),
  );
}

function coreResources(context: MetaContext, name: string): BodyReply {
  return found(context.discovery.resources('', name));
}

function groupDiscovery(
  context: MetaContext,
  request: ApiRequest,
  group: string | undefined,
  groupVersion: string | undefined,
): BodyReply {
  const { discovery } = context;
  if (group === undefined || group === '') {
    const aggregated = aggregatedVersion(request.headers.accept);
    if (aggregated !== undefined) return aggregatedReply(discovery.aggregated(false, aggregated), aggregated, request);
    return json(discovery.groupList().body);
  }
  if (groupVersion === undefined || groupVersion === '') return found(discovery.group(group));
  return found(discovery.resources(group, groupVersion));
}

function openApi({ openApi }: MetaContext, path: string, request: ApiRequest): BodyReply {
  const [, , version, ...rest] = path.split('/');
  if (version === 'v2' && rest.length === 0) return swagger(openApi, request);
  if (version !== 'v3') return pageNotFound();
  const name = rest.join('/');
  if (name === '')
    return { type: 'body', status: 200, contentType: 'text/plain; charset=utf-8', body: openApi.index() };
  const document = openApi.document(name);
  if (document === undefined) return { type: 'body', status: 404, contentType: undefined, body: '' };
  const etag = `"${document.hash}"`;
  const headers: [string, string][] = [
    ['etag', etag],
    ['vary', 'Accept'],
  ];
  if (request.info.query.get('hash') === document.hash) headers.push(['cache-control', 'public, immutable']);
  if (request.headers['if-none-match'] === etag)
    return { type: 'body', status: 304, contentType: undefined, body: '', headers };
  return { type: 'body', status: 200, contentType: 'application/json', body: document.body, headers };
}

function swagger(openApi: OpenApiCatalog, { headers }: ApiRequest): BodyReply {
  if ((headers.accept ?? '').includes('com.github.proto-openapi')) {
    return { type: 'body', status: 200, contentType: swaggerProtobufType, body: openApi.swaggerProtobuf() };
  }
  const vary = ['Accept-Encoding', 'Accept'].map((header): [string, string] => ['vary', header]);
  return { type: 'body', status: 200, contentType: 'application/json', body: openApi.swagger(), headers: vary };
}

/** The paths that `GET /` lists. */
function rootPaths(registry: ResourceRegistry): string[] {
  const paths = new Set([
    '/.well-known/openid-configuration',
    '/api',
    '/api/v1',
    '/apis',
    '/apis/',
    '/openapi/v2',
    '/openapi/v3',
    '/openapi/v3/',
    '/openid/v1/jwks',
    '/version',
  ]);
  for (const { info, groupVersion } of registry.all()) {
    if (info.group !== '') paths.add(`/apis/${info.group}`).add(`/apis/${groupVersion}`);
  }
  return [...paths, ...diagnosticPaths, ...healthPaths()].toSorted();
}

function found(encoded: EncodedDiscovery | undefined): BodyReply {
  return encoded === undefined ? pageNotFound() : json(encoded.body);
}

/** The aggregated form that the client prefers, if it wants one at all. */
function aggregatedVersion(accept: string | undefined): 'v2' | 'v2beta1' | undefined {
  for (const clause of (accept ?? '').split(',')) {
    const [media, ...parameters] = clause.split(';').map((part) => part.trim());
    if (media !== 'application/json') continue;
    if (parameters.length === 0) return undefined;
    const values = new Set(parameters);
    if (!values.has('as=APIGroupDiscoveryList') || !values.has('g=apidiscovery.k8s.io')) continue;
    if (values.has('v=v2')) return 'v2';
    if (values.has('v=v2beta1')) return 'v2beta1';
  }
  return undefined;
}

function aggregatedReply(encoded: EncodedDiscovery, apiVersion: string, request: ApiRequest): BodyReply {
  const headers: [string, string][] = [
    ['cache-control', 'public'],
    ['etag', encoded.etag],
    ['vary', 'Accept'],
  ];
  if (request.headers['if-none-match'] === encoded.etag) {
    return { type: 'body', status: 304, contentType: undefined, body: '', headers };
  }
  const contentType = `application/json;g=apidiscovery.k8s.io;v=${apiVersion};as=APIGroupDiscoveryList`;
  return { type: 'body', status: 200, contentType, body: encoded.body, headers };
}
