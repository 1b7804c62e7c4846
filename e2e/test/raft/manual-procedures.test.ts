/** The manual's commands for replicas, where their effect on the user's files or on simulated pods shows a mistake. */
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startApiServer } from '@k8sop/apiserver';
import { describe, expect, it, onTestFinished } from 'vitest';
import { quarantineAdvice } from '../../../packages/internal/leader-election/src/raft/bootstrap/recovery-advice.ts';
import { procedure } from '../../harness/procedure.ts';
import { UserProject } from '../../harness/user-project.ts';

const root = join(import.meta.dirname, '../../..');
const pages = ['how-to/run-raft.md', 'how-to/back-up-and-recover.md'] as const;
const [operating, recovering] = pages;

/** `kubectl` delivers the beginning of a file, and then loses its connection. `npx` runs the real command. */
const standIns = `
kubectl() { printf 'a part'; return 1; }
npx() { shift 2; '${process.execPath}' --conditions=@k8sop/source '${root}/packages/operator/src/bin/k8sop-raft.ts' "$@"; }`;

/** Runs `commands` in a folder where `file` holds an earlier backup. */
async function contentAfter(commands: string, file: string): Promise<string> {
  const cwd = await mkdtemp(join(tmpdir(), 'k8sop-procedure-'));
  onTestFinished(() => rm(cwd, { recursive: true }));
  await writeFile(join(cwd, file), 'the earlier backup');
  await new Promise((resolve) => void execFile('bash', ['-c', `${standIns}\n${commands}`], { cwd }, resolve));
  return await readFile(join(cwd, file), 'utf8');
}

describe('a failed download keeps the earlier backup', { timeout: 120_000 }, () => {
  it.each([
    { source: 'the leader', excerpt: 'backup > state.part', file: 'state.backup' },
    { source: "the CronJob's volume", excerpt: 'backup-reader', file: 'state.backup' },
    { source: 'a quarantine folder', excerpt: 'former.backup', file: 'former.backup' },
    { source: 'inconsistent copies', excerpt: '"my-operator-$ordinal.backup"', file: 'my-operator-1.backup' },
    { source: 'an intact pod', excerpt: '/var/lib/k8sop/intact', file: 'my-operator-2.backup' },
  ])('from $source', async ({ excerpt, file }) => {
    expect(await contentAfter(procedure(recovering, excerpt), file)).toBe('the earlier backup');
  });

  it('with the command that a replica logs', async () => {
    const settings = { clusterName: 'shop', namespace: 'shop', set: 'shop', id: 1, peers: undefined };
    const advice = quarantineAdvice(settings, { holders: '0', intact: undefined, ownFolder: 'corrupt-1' });
    const commands = advice.slice(advice.search(/kubectl exec|npx/));
    expect(commands).toContain('shop-0.backup');
    expect(await contentAfter(commands, 'shop-0.backup')).toBe('the earlier backup');
  });
});

it('the command that prints only the plan of a restore passes no pipe to the container', {
  timeout: 120_000,
}, async () => {
  const kubectl = `kubectl() {
    local options=" $* "
    while [ "$1" != -- ]; do shift; done
    shift 2
    if [[ $options = *' -i '* ]]; then cat | npx - - "$@"; else npx - - "$@" < /dev/null; fi
  }`;
  const script = `${standIns}\n${kubectl}\nexec < <(:)\n${procedure(recovering, '# only the plan')}`;
  const stderr = await new Promise((resolve) => void execFile('bash', ['-c', script], (_, __, text) => resolve(text)));
  expect(stderr).toContain('no file was verified');
});

it.each(pages)('each kubectl exec in %s names its container, because a sidecar may come first', async (page) => {
  const commands = (await readFile(join(root, 'docs', page), 'utf8')).match(/kubectl exec .*/g);
  expect(commands?.filter((command) => !command.includes(' --container '))).toEqual([]);
});

it('a rollback with Helm replaces every pod of the failed revision', { timeout: 300_000 }, async () => {
  const api = await startApiServer({ workloads: true });
  onTestFinished(() => api.stop());
  await using project = await UserProject.create(api.kubeconfig());
  const operator = join(root, 'packages/tools/cli/test/fixtures/shop/shop-operator.ts');
  await project.configure({ operator, env: { ELECTION: 'raft' } });
  const rollout = 'kubectl rollout status sts shop --timeout 2m';
  await project.paste('npx k8sop manifests --helm chart --image shop:1');
  await project.paste('kubectl config set-context --current --namespace shop');
  await project.paste(`helm install shop chart --create-namespace; ${rollout}`);
  await project.paste(`helm upgrade shop chart --set image=shop:2; ${rollout}`);
  api.simulate({ image: 'shop:2' }, { readyAfter: 'never' });
  await project.paste('kubectl wait pod --all --for condition=Ready=false --timeout 2m');
  await project.paste(procedure(operating, 'helm rollback', { 'my-operator': 'shop' }));
  expect(await project.paste('kubectl get pods -o jsonpath={.items[*].spec.containers[0].image}')).toBe(
    'shop:1 shop:1 shop:1',
  );
});
