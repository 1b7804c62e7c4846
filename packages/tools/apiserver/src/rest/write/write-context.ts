import type { AdmissionRequest } from '../../admission/match/admission-request.ts';
import { accountGroups, accountUserName } from '../../authorization/service-account-user.ts';
import type { JsonObject, KubeObject } from '../../store/kube-object.ts';
import type { UserInfo } from '../auth/user-info.ts';
import type { ApiRequest } from '../reply/api-reply.ts';
import { inServedVersion, type ServedResource } from '../resource/served-resource.ts';
import type { DeleteOptions } from './delete-options.ts';
import { noOptions, type WriteOptions } from './write-options.ts';

/** The user, field manager and options of a write. */
export interface WriteContext {
  /** The requesting user; absent when the server writes on its own behalf. */
  readonly user?: UserInfo;
  readonly manager: string;
  readonly dryRun: boolean;
  readonly subresource: string | undefined;
  /** The object's managedFields are already updated, as after an apply. */
  readonly fieldsTracked?: boolean;
  /** Empty fields of the request that are compared but not stored, and so always count as a change. */
  readonly emptied?: JsonObject | undefined;
  /** An update or apply creates the object, which also needs the `create` permission. */
  readonly creates?: boolean;
  /** A deletecollection: the admission requests have no object names. */
  readonly ofCollection?: boolean;
  /** Collects the Warning headers of the response, if there is a client. Each stage of a write adds its own. */
  readonly warnings?: string[];
  /** The options that the client set. */
  readonly options?: JsonObject;
}

/** The context of the server's own writes. */
export const systemWrite: WriteContext = { manager: 'kube-apiserver', dryRun: false, subresource: undefined };

export function contextOf(
  { user, info, warnings }: ApiRequest,
  {
    manager = '',
    dryRun,
    given,
    emptied,
  }: Pick<WriteOptions, 'dryRun' | 'given' | 'emptied'> & { readonly manager?: string },
): WriteContext {
  return { user, manager, dryRun, subresource: info.subresource, warnings, options: given, emptied };
}

const serverItself: UserInfo = { name: 'system:apiserver', groups: ['system:masters', 'system:authenticated'] };

/** The context of a built-in controller's writes. */
export function controllerWrite(name: string): WriteContext {
  const groups = [...accountGroups('kube-system'), 'system:authenticated'];
  return {
    ...systemWrite,
    manager: 'kube-controller-manager',
    user: { name: accountUserName('kube-system', name), groups },
  };
}

/** A CREATE or UPDATE. */
export type ObjectRequest = AdmissionRequest & { readonly object: KubeObject };

/** The admission request for a create (without `old`) or an update. */
export function admissionOf(
  served: ServedResource,
  object: KubeObject,
  old: KubeObject | undefined,
  { user = serverItself, dryRun, subresource, options }: WriteContext,
): ObjectRequest {
  const { name = '', namespace = '' } = (old ?? object).metadata;
  return {
    operation: old === undefined ? 'CREATE' : 'UPDATE',
    served,
    subresource,
    name,
    namespace: served.qualifiedName === 'namespaces' ? name : namespace,
    object,
    old,
    user: user.admittedAs ?? user,
    dryRun,
    options: optionsOf(old === undefined ? 'CreateOptions' : 'UpdateOptions', options),
  };
}

/** The admission request for a delete. */
export function deletionOf(
  served: ServedResource,
  stored: KubeObject,
  { dryRun, given }: DeleteOptions,
  { user = serverItself, ofCollection = false }: WriteContext,
): AdmissionRequest {
  const old = inServedVersion(served, stored);
  const { name = '', namespace = '' } = old.metadata;
  return {
    operation: 'DELETE',
    served,
    subresource: undefined,
    name: ofCollection ? '' : name,
    namespace: served.qualifiedName === 'namespaces' ? name : namespace,
    object: undefined,
    old,
    user: user.admittedAs ?? user,
    dryRun,
    options: optionsOf('DeleteOptions', given),
  };
}

const plainOptions = new Map<string, JsonObject>();

/** Most requests have none of their own and share one object. */
function optionsOf(kind: string, given: JsonObject | undefined): JsonObject {
  if (given !== undefined && given !== noOptions) return { kind, apiVersion: 'meta.k8s.io/v1', ...given };
  let options = plainOptions.get(kind);
  if (options === undefined) plainOptions.set(kind, (options = { kind, apiVersion: 'meta.k8s.io/v1' }));
  return options;
}
