/** Invariant `arguments-stay`: a builder never writes into an object of its caller, in any order of edits. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { V1Deployment } from '../../src/gen/apps/v1.ts';
import { ConfigMap, Container, Deployment, Labels } from '../../src/index.ts';
import { captureWarnings } from '../process-warnings.ts';

type Web = Deployment<never>;
/** Each argument of a step passes through this function. */
type Given = <T>(argument: T) => T;
type Step = (web: Web, given: Given) => Web;

const web = new Deployment('web').container(new Container('app', 'app:1').env('A', 'a')).podAnnotations({ a: 'a' });
const containerPath = '/spec/template/spec/containers/0';
const templateOf = (draft: V1Deployment) => draft.spec!.template;

/** A model of another client library. */
class Metadata {
  name = 'web';
  labels = { app: 'web' };
}

/** An edit that puts an object of the caller in place of a part of the draft. */
function assigning(change: (draft: V1Deployment, value: never) => void, create: () => unknown): Step {
  return (builder, given) => {
    const value = given(create());
    return builder.edit((draft) => void change(draft, value as never));
  };
}

/** It writes only into the root of the draft, because any other part can be an object of an earlier edit. */
function setTemplate(draft: V1Deployment, fields: object): void {
  draft.spec = { ...draft.spec!, template: { ...templateOf(draft), ...fields } };
}

function setAnnotations(draft: V1Deployment, annotations: Record<string, string>): void {
  setTemplate(draft, { metadata: { ...templateOf(draft).metadata, annotations } });
}

const steps: Record<string, Step> = {
  'edit annotations': assigning(setAnnotations, () => ({ scrape: 'true' })),
  'edit annotations without a prototype': assigning(setAnnotations, () => Object.create(null)),
  'edit metadata with a model': assigning(
    (draft, metadata) => (draft.metadata = metadata),
    () => new Metadata(),
  ),
  'edit containers': assigning(
    (draft, containers) => setTemplate(draft, { spec: { containers } }),
    () => [{ name: 'app', image: 'app:2', env: [{ name: 'B', value: 'b' }] }],
  ),
  'edit spec': assigning(
    (draft, spec) => (draft.spec = { ...draft.spec!, ...(spec as object) }),
    () => web.toJSON().spec,
  ),
  'set an annotation': (builder) => builder.set('spec.template.metadata.annotations.b', 'b'),
  'set a label': (builder) => builder.set('metadata.labels.tier', 'front'),
  'set labels': (builder, given) => builder.set('metadata.labels', given({ app: 'web' })),
  'merge a variable': (builder, given) => {
    const containers = [{ name: 'app', env: [{ name: 'C', value: 'c' }] }];
    return builder.merge(given({ spec: { template: { spec: { containers } } } }));
  },
  'merge a label': (builder, given) => builder.merge(given({ metadata: { labels: { zone: 'a' } } })),
  'patch variables': (builder, given) =>
    builder.patch(given([{ op: 'replace', path: `${containerPath}/env/0`, value: { name: 'D', value: 'd' } }])),
  'patch an image': (builder, given) =>
    builder.patch(given([{ op: 'replace', path: `${containerPath}/image`, value: 'app:3' }])),
  'lift the output': (builder, given) => Deployment.from(given(builder.toJSON())),
  podAnnotations: (builder, given) => builder.podAnnotations(given({ c: 'c' })),
  workloadLabels: (builder, given) => builder.workloadLabels(given({ version: '1' })),
  restartOnChange: (builder) => builder.restartOnChange(new ConfigMap('web').data('a', 'b')),
  restricted: (builder, given) => builder.restricted(given({ readOnlyRoot: true })),
};

function deeplyFrozen<T>(value: T): T {
  if (typeof value === 'object' && value !== null) Object.values(value).forEach(deeplyFrozen);
  return Object.freeze(value);
}

function build(names: readonly string[], given: Given): Web {
  return names.reduce((builder, name) => steps[name]!(builder, given), web);
}

const programs = fc.array(fc.constantFrom(...Object.keys(steps)), { maxLength: 6 });

it('builds the same manifest from deeply frozen arguments', async () => {
  captureWarnings();
  await fc.assert(
    fc.property(programs, (names) => {
      expect(build(names, deeplyFrozen).toJSON()).toEqual(build(names, (argument) => argument).toJSON());
    }),
    { numRuns: 300 },
  );
});

// A check of a guarantee catches errors, so a frozen argument would hide its write.
it('leaves each argument unchanged', async () => {
  captureWarnings();
  await fc.assert(
    fc.property(programs, (names) => {
      const before = new Map<unknown, string>();
      const builder = build(names, (argument) => {
        before.set(argument, JSON.stringify(argument));
        return argument;
      });
      expect(builder.toJSON()).toEqual(builder.toJSON());
      expect([...before.keys()].map((argument) => JSON.stringify(argument))).toEqual([...before.values()]);
    }),
    { numRuns: 300 },
  );
});

it('leaves the annotations of an edit unchanged while it checks .restartOnChange()', () => {
  captureWarnings();
  const annotations = { scrape: 'true' };
  const edited = web.edit((draft) => setAnnotations(draft, annotations));
  edited.restartOnChange(new ConfigMap('web').data('a', 'b')).toJSON();
  expect(annotations).toEqual({ scrape: 'true' });
});

it('gives the next .edit() a copy of the objects that a callback has assigned', () => {
  const proxy = { name: 'proxy', image: 'proxy:1' };
  const found: unknown[] = [];
  web
    .edit((draft) => void templateOf(draft).spec?.containers.push(proxy))
    .edit((draft) => void found.push(templateOf(draft).spec?.containers[1]))
    .toJSON();
  expect(found[0]).toEqual(proxy);
  expect(found[0]).not.toBe(proxy);
});

it('keeps a builder, and one object in two places, across .set()', () => {
  const labels = { app: 'web' };
  const { metadata, spec } = web
    .edit((draft) => {
      draft.metadata.labels = labels;
      templateOf(draft).metadata = { labels, annotations: new Labels({ a: 'b' }) as never };
    })
    .set('metadata.labels.tier', 'front')
    .toJSON();
  expect(metadata.labels).toEqual({ app: 'web', tier: 'front' });
  expect(spec?.template.metadata).toEqual({ labels: metadata.labels, annotations: { a: 'b' } });
});
