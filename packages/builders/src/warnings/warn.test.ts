import { spawnSync } from 'node:child_process';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { captureWarnings } from '../../test/process-warnings.ts';
import { PolicyRule, Role } from '../index.ts';
import { strict } from '../limits/strict.ts';
import type { WarningName } from './warning-name.ts';

const secrets = new PolicyRule().coreApi().resources(['secrets']).verbs(['get']);
const withoutNames = (name: string) => new Role(name).rule(secrets.resourceNames([]));
const withEmptyName = new Role('lister').rule(secrets.verbs(['list']).resourceNames(['']));
const noNames = 'K8SOP_LOST_LIMIT/no-resource-names';

afterEach(() => void vi.unstubAllEnvs());

describe('a warning', () => {
  it('keeps its released code, and has its name as a detail', () => {
    captureWarnings();
    withoutNames('a').toJSON();
    const options = { code: 'K8SOP_LOST_LIMIT', detail: `This warning has the name ${noNames}` };
    expect(vi.spyOn(process, 'emitWarning')).toHaveBeenCalledExactlyOnceWith(expect.any(String), options);
  });

  it('names each object with the mistake once', () => {
    const warnings = captureWarnings();
    for (const name of ['first', 'second', 'first']) withoutNames(name).toJSON();
    expect(warnings).toEqual([expect.stringContaining('first'), expect.stringContaining('second')]);
  });

  it('names at most 10 objects, and still reports another mistake', () => {
    const warnings = captureWarnings();
    for (let index = 0; index < 50; index++) withoutNames(`role-${index}`).toJSON();
    withEmptyName.toJSON();
    expect(warnings).toHaveLength(11);
  });
});

describe('--disable-warning', () => {
  it.each([
    [`--disable-warning=${noNames}`, 1],
    [`--max-old-space-size=100 --disable-warning ${noNames}`, 1],
    [`--disable-warning=Other --disable-warning="${noNames}"`, 1],
    ['--disable-warning=K8SOP_LOST_LIMIT', 0],
    [`--disable-warning=${noNames}-and-more`, 2],
    ['--disable-warning=K8SOP_LOST', 2],
  ])('in NODE_OPTIONS=%s leaves %i of two cases of one code', (options, count) => {
    const warnings = captureWarnings();
    vi.stubEnv('NODE_OPTIONS', options);
    withoutNames('a').toJSON();
    withEmptyName.toJSON();
    expect(warnings).toHaveLength(count);
  });

  it('changes no manifest, and no error of strict()', () => {
    captureWarnings();
    const manifest = withoutNames('a').toJSON();
    vi.stubEnv('NODE_OPTIONS', `--disable-warning=${noNames}`);
    expect(withoutNames('a').toJSON()).toEqual(manifest);
    strict();
    expect(() => withoutNames('a').toJSON()).toThrow('.resourceNames() got no name');
  });
});

describe('K8SOP_TEST_WARNINGS=fail', () => {
  function run(name: WarningName, variable: string, ...flags: string[]) {
    const script = `import { warnOnce } from '${import.meta.resolve('./warn.ts')}';
      try { warnOnce('${name}', 'topic', 'the problem; the remedy'); } catch {}`;
    const env = { ...process.env, K8SOP_TEST_WARNINGS: variable };
    return spawnSync(process.execPath, [...flags, '--input-type=module', '--eval', script], { env, encoding: 'utf8' });
  }

  it('fails the process with the name, the remedy and the switch, also inside a try', () => {
    const { status, stderr } = run(noNames, 'fail');
    expect(status).toBe(1);
    expect(stderr).toContain(
      `${noNames}: the problem; the remedy\nTo accept this warning, add '--disable-warning=${noNames}'`,
    );
  });

  it("does not fail with the switch among Node's arguments", () => {
    expect(run(noNames, 'fail', `--disable-warning=${noNames}`)).toMatchObject({ status: 0, stderr: '' });
  });

  it.each([
    ['a case that correct programs meet', 'K8SOP_SAMPLED_FAULTS', 'fail'],
    ['any case without the variable', noNames, ''],
  ] as const)('only prints %s', (_, name, variable) => {
    expect(run(name, variable)).toMatchObject({ status: 0, stderr: expect.stringContaining('the problem') });
  });
});
