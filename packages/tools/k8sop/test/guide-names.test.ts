/** The guide shows names such as `Duration()` without an import; its readers import them from `k8sop`. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as builders from '@k8sop/builders';
import * as crd from '@k8sop/builders/crd';
import * as runtime from '@k8sop/runtime';
import { expect, it } from 'vitest';
import * as k8sop from '../src/index.ts';
import { checkout } from '../../cli/test/empty-project.ts';

it('k8sop or k8sop/builders exports every function and class that the guide calls in its prose', () => {
  const guide = globSync(join(checkout, 'docs/{guide/*,reference/schemas}.md')).map((file) =>
    readFileSync(file, 'utf8'),
  );
  const called = new Set(guide.join('\n').match(/(?<=`(?:new )?)\w+(?=[(.])/g));
  const ours = [...called].filter((name) => name in { ...crd, ...runtime });
  expect(ours).toEqual(expect.arrayContaining(['Duration', 'withRules']));
  expect(ours.filter((name) => !(name in { ...k8sop, ...builders }))).toEqual([]);
});
