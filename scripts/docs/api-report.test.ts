import { describe, expect, it } from 'vitest';
import { apiReport, entries } from './api-report.ts';

describe('API reports', () => {
  it('cover every entry that people import, and no generated Kubernetes types', () => {
    const titles = entries().map(({ title }) => title);
    expect(titles).toContain('@k8sop/raft-core/testing');
    expect(titles).toContain('@k8sop/builders');
    expect(titles.filter((title) => title.includes('/k8s/'))).toEqual([]);
  });

  const reportOf = (name: string): string => apiReport(entries().find(({ title }) => title === `@k8sop/${name}`)!);

  it('show declarations without bodies, comments and private members', () => {
    const report = reportOf('discovery-dns');
    expect(report).toMatch(/export declare class HeadlessServiceDiscovery implements PeerDiscovery \{\n {4}#private;/);
    expect(report).toContain('resolve(id: NodeId,');
    expect(report).not.toMatch(/\/\*\*|#lookUp|throwIfAborted/);
  });

  it.each([
    ['a method of a base class that is not exported', 'builders', /^ +initContainer\b/m],
    ['an option whose type is not exported', 'runtime', /^interface MutationOptions .*\n( .*\n)*? +readonly dryRun\?/m],
    ["a type of another package's internal entry", 'runtime', /^type GoDuration\b/m],
    ['each member of a namespace', 'operator', /^ {4}export \{ Array \} from 'typebox';/m],
    ['an export of another package by its name', 'operator', /^export \{ Action \} from '@k8sop\/runtime';/m],
  ])('show %s', (_, name, declaration) => {
    expect(reportOf(name)).toMatch(declaration);
  });
});
