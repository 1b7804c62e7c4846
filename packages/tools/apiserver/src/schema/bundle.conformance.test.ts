import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { builtinResources } from './bundle.ts';

const recordings = new URL('../../../../../../shared/conformance/kube-apiserver-1.36.2/', import.meta.url);

/** Aggregated discovery of a real server, if the recordings are present beside the project. */
function recordedDiscovery(): unknown[] {
  return ['047-aggregated-api', '048-aggregated-apis'].flatMap((name) => {
    const text = readFileSync(new URL(`${name}.json`, recordings), 'utf8');
    return (JSON.parse(text) as { response: { body: { items: unknown[] } } }).response.body.items;
  });
}

describe.runIf(existsSync(recordings))('compared with a recorded server (runs where recordings are present)', () => {
  it('shows the same resources in the same order', () => {
    expect(ourDiscovery()).toEqual(recordedDiscovery().map((item) => withoutTimestamp(item)));
  });
});

function ourDiscovery(): unknown[] {
  const groups = Map.groupBy(builtinResources(), ({ group }) => group);
  return [...groups].map(([name, members]) => {
    const versions = [...Map.groupBy(members, ({ version }) => version)];
    return dropEmptyLists({
      metadata: name === '' ? {} : { name },
      versions: versions.map(([version, infos]) => ({
        version,
        resources: infos.map(asDiscovery),
        freshness: 'Current',
      })),
    });
  });
}

function asDiscovery(info: ReturnType<typeof builtinResources>[number]): unknown {
  return {
    resource: info.plural,
    responseKind: { group: '', version: '', kind: info.kind },
    scope: info.namespaced ? 'Namespaced' : 'Cluster',
    singularResource: info.singular,
    verbs: info.verbs,
    shortNames: info.shortNames,
    categories: info.categories,
    subresources: info.subresources.map((sub) => ({
      subresource: sub.name,
      responseKind: { group: sub.group ?? '', version: sub.version ?? '', kind: sub.kind },
      verbs: sub.verbs,
    })),
  };
}

/** Empty lists are absent from discovery documents. */
function dropEmptyLists(value: unknown): unknown {
  return JSON.parse(
    JSON.stringify(value, (_key, member) => (Array.isArray(member) && member.length === 0 ? undefined : member)),
  );
}

function withoutTimestamp(item: unknown): unknown {
  return JSON.parse(JSON.stringify(item, (key, member) => (key === 'creationTimestamp' ? undefined : member)));
}
