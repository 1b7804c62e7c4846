/** A bound claim grows only if its StorageClass allows that, on the embedded server as on a real control plane. */
import { startApiServer } from '@k8sop/apiserver';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { sharedControlPlane } from '../harness/shared-control-plane.ts';

const claims = '/api/v1/namespaces/default/persistentvolumeclaims';
const sized = (storage: string) => ({ resources: { requests: { storage } } });

describe.for(['the embedded server', 'a real control plane'])('on %s', { timeout: 120_000 }, (server) => {
  const resources = new AsyncDisposableStack();
  let api: ApiClient;

  beforeAll(async () => {
    const embedded = resources.use(await startApiServer());
    const plane = server === 'a real control plane' ? resources.use(await sharedControlPlane()) : undefined;
    api = resources.use(
      new ApiClient(plane?.access ?? { url: embedded.url, ca: embedded.ca, token: embedded.token() }),
    );
  }, 180_000);
  afterAll(() => resources.disposeAsync(), 60_000);

  /** Creates a class and a claim of 1Gi. Returns a function that marks the claim as bound, and grows it. */
  async function growing(name: string, allowVolumeExpansion: boolean): Promise<() => Promise<unknown>> {
    const metadata = { name };
    await api.create('/apis/storage.k8s.io/v1/storageclasses', {
      metadata,
      provisioner: 'example.com/disk',
      allowVolumeExpansion,
    });
    await api.create(claims, {
      metadata,
      spec: { accessModes: ['ReadWriteOnce'], storageClassName: name, ...sized('1Gi') },
    });
    return async () => {
      await api.patch(`${claims}/${name}/status`, { status: { phase: 'Bound' } });
      return api.patch(`${claims}/${name}`, { spec: sized('2Gi') });
    };
  }

  it('denies the growth of a claim whose class does not allow it', async () => {
    const grow = await growing('fixed-size', false);
    await vi.waitFor(
      () => expect(grow()).rejects.toThrow('the storageclass that provisions the pvc must support resize'),
      60_000,
    );
  });

  it('grows a claim whose class allows it', async () => {
    const grow = await growing('expandable', true);
    expect(await vi.waitFor(grow, 60_000)).toMatchObject({ spec: sized('2Gi') }); // the server's cache may lack the class yet
  });
});
