/** Part of the bench `shapes`: many readers that each list ten objects by a label, with a watched list or with a map function. */
import { ConfigMap, Namespace } from '@k8sop/builders/kinds';
import { type KubeObject, Operator } from '@k8sop/operator';
import { Owner, range, type Shape } from './shapes-table.ts';

const namespaceCount = 10;
const objectsPerReader = 10;
/** Each changes one object of another reader. */
export const changeCount = 100;
export const readerCounts = [100, 1_000, 10_000];

const keyOf = (reader: number) => ({ namespace: `n-${reader % namespaceCount}`, name: `r-${reader}` });

function listed(reader: number, index: number, key: string): KubeObject {
  const { namespace, name } = keyOf(reader);
  const metadata = { namespace, labels: { app: 'shop', reader: name } };
  return ConfigMap.manifest(`${name}-${index}`, { metadata, data: { [key]: '' } });
}

function reading(name: string, watch: boolean, declare: (operator: Operator<typeof Owner>) => object): Shape {
  return {
    name,
    usualSize: 100,
    objects: (size) => [
      ...range(namespaceCount).map((index) => Namespace.manifest(keyOf(index).namespace, {})),
      ...range(size).flatMap((reader) => [
        { apiVersion: Owner.apiVersion, kind: Owner.kind, metadata: keyOf(reader), spec: {} },
        ...range(objectsPerReader).map((index) => listed(reader, index, 'first')),
      ]),
    ],
    steps: [
      { name: 'start', reconciles: (size) => size },
      {
        name: 'change',
        reconciles: () => changeCount,
        applies: () => range(changeCount).map((reader) => [ConfigMap, listed(reader, 0, 'second')]),
      },
    ],
    operator: (_, measured) =>
      declare(
        Operator.for(Owner)
          .requeueAfter('10h')
          .reconcile(
            measured(async (ctx) => {
              const selector = { matchLabels: { app: 'shop', reader: ctx.name } };
              const { length } = await ctx.list(ConfigMap, { selector, watch });
              if (length !== objectsPerReader) throw new Error(`${ctx.name} has listed ${length} objects`);
            }),
          ),
      ),
  };
}

const whole = { metadataOnly: false };

export const listShapes: readonly Shape[] = [
  reading('list-watched', true, (operator) => operator.uses(ConfigMap, ['list', 'watch'])),
  reading('list-watched-cached', true, (operator) => operator.caches(ConfigMap, whole)),
  reading('list-mapped-cached', false, (operator) =>
    operator.watches(
      ConfigMap,
      ({ object: { metadata } }) => [{ namespace: metadata.namespace ?? '', name: metadata.labels?.['reader'] ?? '' }],
      whole,
    ),
  ),
];
