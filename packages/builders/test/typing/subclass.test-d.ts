/** A subclass can override a call with the plain type of its argument, although the call also accepts the values of a spec. */
import { Deployment, type Duration, type RollingUpdateOptions, type TolerationOptions } from '@k8sop/builders';

export class CautiousDeployment extends Deployment {
  override minReady(time: Duration | undefined): this {
    return super.minReady(time ?? '10s');
  }

  override rollingUpdate(options: RollingUpdateOptions = {}): this {
    return super.rollingUpdate({ maxUnavailable: 0, ...options });
  }

  override toleration(options: TolerationOptions | undefined): this {
    return super.toleration({ effect: 'NoSchedule', ...options });
  }
}
