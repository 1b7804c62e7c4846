/** Watch requests: their start revision, selectors and event encoding. */
import { partialObject } from '../../projection/partial-object.ts';
import type { JsonObject } from '../../store/kube-object.ts';
import type { Collection } from '../../store/collection.ts';
import type { StoreEntry } from '../../store/store-entry.ts';
import type { WatchEventType, WatchStart, WatchSubject } from '../../watch/watch-hub.ts';
import type { ApiCore } from '../api-core.ts';
import type { ApiRequest, WatchReply } from '../reply/api-reply.ts';
import type { ReplyFormat } from '../reply/encode-reply.ts';
import type { Representation } from '../reply/negotiation.ts';
import { StatusError, tooLargeRevision } from '../reply/status-error.ts';
import { tableOf, type TableRequest } from '../reply/table-view.ts';
import { entryJson, inServedVersion, type ServedResource } from '../resource/served-resource.ts';
import { selectorOf } from './list-handler.ts';
import { type ListOptions, parseRevision, readListOptions } from './list-options.ts';

const minTimeoutSeconds = 1800;

export function handleWatch(
  core: ApiCore,
  served: ServedResource,
  request: ApiRequest,
  format: ReplyFormat,
): WatchReply {
  const { representation } = format;
  const { query, name, namespace } = request.info;
  const requested = readListOptions(query, true);
  const options =
    name === undefined ? requested : { ...requested, fieldSelector: withName(requested.fieldSelector, name) };
  const revision = parseRevision(options.resourceVersion, true);
  const watched = served.conversion?.watched;
  const collection = watched?.start() ?? served.collection;
  const source = watched === undefined ? served : { ...served, isConverted: true };
  const subject: WatchSubject = {
    collection,
    revision: watched && (() => watched.revision),
    namespace,
    match: selectorOf(source, options) ?? (() => true),
    encode: encoderFor(source, format),
    encodeBookmark: (at, initialEventsEnd) => encodeBookmark(served, representation, at, initialEventsEnd),
    groupKey: representation.as === 'Table' ? undefined : groupKey(served, namespace, options, representation),
    afterRevision: options.sendInitialEvents === true ? 0 : revision,
  };
  const start = startOf(core, collection, options, revision);
  if (watched !== undefined) core.steps.call('converted objects to watch', () => watched.upToDate());
  return { type: 'watch', contentType: 'application/json', subject, start };
}

function withName(selector: string, name: string): string {
  const term = `metadata.name=${name}`;
  return selector === '' ? term : `${selector},${term}`;
}

/** @throws StatusError 410 when the revision has been compacted; the transport sends it as an event. */
function startOf(core: ApiCore, collection: Collection, options: ListOptions, revision: number): WatchStart {
  const initialState = options.sendInitialEvents ?? revision === 0;
  const current = core.store.revision;
  if (initialState && revision > current) throw tooLargeRevision(revision, current);
  const { floor } = collection.history;
  if (!initialState && revision !== 0 && revision < floor) throw tooOld(revision, floor);
  const seconds = options.timeoutSeconds ?? minTimeoutSeconds + core.random.below(minTimeoutSeconds);
  return {
    initialState,
    initialEventsEnd: options.sendInitialEvents === true && options.allowBookmarks,
    replayAfter: initialState || revision === 0 ? undefined : revision,
    bookmarks: options.allowBookmarks,
    timeoutMs: Math.max(0, seconds * 1000),
  };
}

/** Marks an error that Kubernetes delivers as an event of a started stream. */
export class InStreamError extends StatusError {}

function tooOld(revision: number, floor: number): StatusError {
  return new InStreamError(410, 'Expired', `too old resource version: ${revision} (${floor})`);
}

function groupKey(
  served: ServedResource,
  namespace: string | undefined,
  options: ListOptions,
  representation: Representation,
): string {
  return [served.groupVersion, representation.as, namespace ?? '', options.labelSelector, options.fieldSelector].join(
    '|',
  );
}

function encoderFor(
  served: ServedResource,
  { representation, table }: ReplyFormat,
): (type: WatchEventType, entry: StoreEntry) => string {
  if (representation.as === 'Table') return tableEncoder(served, table);
  if (representation.as === 'PartialObjectMetadata') {
    return (type, entry) => eventLine(type, JSON.stringify(partialObject(inServedVersion(served, entry.object))));
  }
  return (type, entry) => eventLine(type, entryJson(served, entry));
}

/** The first event of a stream includes the column definitions. */
function tableEncoder(
  served: ServedResource,
  table: TableRequest,
): (type: WatchEventType, entry: StoreEntry) => string {
  let first = true;
  return (type, { object }) => {
    const metadata = { resourceVersion: object.metadata.resourceVersion ?? '' };
    const line = eventLine(
      type,
      JSON.stringify(tableOf(served, [inServedVersion(served, object)], metadata, table, first)),
    );
    first = false;
    return line;
  };
}

export function eventLine(type: string, json: string): string {
  return `{"type":"${type}","object":${json}}`;
}

function encodeBookmark(
  served: ServedResource,
  representation: Representation,
  revision: number,
  initialEventsEnd: boolean,
): string {
  const metadata: JsonObject = { resourceVersion: String(revision) };
  if (initialEventsEnd) metadata['annotations'] = { 'k8s.io/initial-events-end': 'true' };
  const object: JsonObject =
    representation.as === 'PartialObjectMetadata'
      ? { kind: 'PartialObjectMetadata', apiVersion: 'meta.k8s.io/v1', metadata }
      : { kind: served.info.kind, apiVersion: served.groupVersion, metadata };
  return eventLine('BOOKMARK', JSON.stringify(object));
}
