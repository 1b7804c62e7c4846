/** Maps what an election needs to its share of the manifests. Only this file branches on `ElectionNeeds`. */
import { RuntimeError } from '@k8sop/runtime';
import type { Contributor } from '@k8sop/runtime/internal';
import type { ElectionNeeds } from './election.ts';
import { leaseContributor } from './lease/lease-contributor.ts';
import { raftContributor } from './raft/raft-contributor.ts';

/** Undefined if the election needs nothing. @throws RuntimeError `OPTION_INVALID` */
export function contributorOf(needs: ElectionNeeds | undefined): Contributor | undefined {
  if (needs === undefined) return undefined;
  switch (needs.by) {
    case 'lease':
      return leaseContributor(needs);
    case 'raft':
      return raftContributor(needs);
    default: {
      const by = JSON.stringify((needs as { readonly by: unknown }).by);
      const fix = 'return "lease" or "raft", or omit needs() and add the objects that the election needs yourself';
      throw new RuntimeError('OPTION_INVALID', `manifests: needs() of the election has by: ${by}; ${fix}`);
    }
  }
}
