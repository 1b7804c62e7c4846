import { Container, Pod, Volume } from '@k8sop/builders';

export const agentPod = new Pod('agent')
  .container(new Container('a', 'a:1'))
  .volume(Volume.hostPath('logs', '/var/log', { type: '' }));
