/** The built-in controllers that the server's options enable. */
import { uncopiedOwners } from '../copied-objects.ts';
import type { ControllerName, ResolvedOptions } from '../options.ts';
import type { ApiCore } from '../rest/api-core.ts';
import type { CertificateAuthority } from '../rest/http/serving-certificates.ts';
import { AccountSecrets } from './account-secrets.ts';
import { CertificateSigner } from './certificate-signer.ts';
import { GarbageCollector } from './garbage-collector.ts';
import type { KeyedWorker } from './keyed-worker.ts';
import { NamespaceAccounts } from './namespace-accounts.ts';
import { NamespaceController } from './namespace-controller.ts';
import { PolicyTypeChecks } from './policy-type-checks.ts';
import { QuotaStatus } from './quota-status.ts';
import { RoleAggregation } from './role-aggregation.ts';
import { VolumeProtection } from './volume-protection.ts';

export interface ClusterController {
  start(): void;
  /** Called after the store was restored from a snapshot. */
  resync?(): void;
}

/** In the order in which they start. */
export function clusterControllers(
  core: ApiCore,
  worker: KeyedWorker,
  options: Pick<ResolvedOptions, 'controllers' | 'serviceAccounts' | 'objects' | 'onError'>,
  authority: () => CertificateAuthority | undefined,
): readonly ClusterController[] {
  const wants = (name: ControllerName): boolean => options.controllers.includes(name);
  const wantsAccounts = options.serviceAccounts === true && options.controllers.length > 0;
  const ca = (): string => authority()?.certificate ?? '';
  return [
    new VolumeProtection(core, worker),
    wants('namespaces') && new NamespaceController(core, worker),
    wants('garbage-collector') && new GarbageCollector(core, worker, uncopiedOwners(options.objects)),
    wants('cluster-roles') && new RoleAggregation(core, worker),
    wantsAccounts && new NamespaceAccounts(core, worker, ca),
    wantsAccounts && new AccountSecrets(core, worker, ca),
    wants('quotas') && new QuotaStatus(core, worker),
    wants('policies') && new PolicyTypeChecks(core, worker),
    wants('certificates') && new CertificateSigner(core, options.onError, authority),
  ].filter((controller) => controller !== false);
}
