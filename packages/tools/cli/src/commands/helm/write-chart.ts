/**
 * Writes manifests as a Helm chart.
 *
 * Defaults are part of the template, and `values.yaml` holds only what its user has set. `helm upgrade --reuse-values` therefore keeps
 * the user's values and takes everything else from the new chart. `values.yaml` is written once and never overwritten.
 */
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Manifests } from '@k8sop/builders';
import { chartMetadata, type ChartOptions } from './chart-metadata.ts';
import { chartTemplate } from './chart-template.ts';
import { oldestKubernetes } from '../server-version.ts';
import { isWorkload, type Workload } from '../workload.ts';
import { valuesFile, valuesSchema } from './chart-values.ts';

const templateName = 'operator.yaml';

/** Writes the chart, replaces the generated files of an earlier one, and returns the paths. */
export async function writeChart(
  directory: string,
  bundle: Manifests,
  options: ChartOptions = {},
): Promise<readonly string[]> {
  const workload = bundle.objects.find(isWorkload) as Workload;
  const chart = join(directory, 'Chart.yaml');
  const templates = join(directory, 'templates');
  await mkdir(templates, { recursive: true });
  const schema = valuesSchema(await valuesOfOwnTemplates(templates));
  const kubernetes = oldestKubernetes(bundle.objects);
  const values = join(directory, 'values.yaml');
  const files = new Map([
    [
      chart,
      chartMetadata(existsSync(chart) ? await readFile(chart, 'utf8') : '', workload, { ...options, kubernetes }),
    ],
    [join(templates, templateName), chartTemplate(bundle, workload)],
    [join(directory, 'values.schema.json'), `${JSON.stringify(schema, undefined, 2)}\n`],
  ]);
  if (!existsSync(values)) files.set(values, valuesFile);
  for (const [path, content] of files) await writeFile(path, content);
  return [...files.keys()];
}

/** The top-level values that the user's own templates read; the schema must allow them. */
async function valuesOfOwnTemplates(templates: string): Promise<readonly string[]> {
  const entries = await readdir(templates, { recursive: true, withFileTypes: true });
  const paths = entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
  const own = paths.filter((path) => path !== join(templates, templateName));
  const texts = await Promise.all(own.map((path) => readFile(path, 'utf8')));
  return texts.flatMap((text) => text.match(/(?<=\.Values\.)\w+|(?<=\.Values\s+")[^"]+/g) ?? []).sort();
}
