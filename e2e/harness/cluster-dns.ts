/** The cluster's DNS, as far as replicas use it: an address for each pod's name. */
import { type DnsServer, startDnsServer } from '../../packages/discovery-dns/test/dns-server.ts';

export interface ClusterDns extends DnsServer {
  /** Each name gets the address of another pod. */
  swaps: boolean;
  /** Gives a pod another address, which is served from `lagMs` on: until then caches hold the former one. */
  move(pod: string, address: string, lagMs: number): void;
}

/** @param addresses by the pod's name, which is the first label of its DNS name */
export async function startClusterDns(addresses: Map<string, string>, host: string, port = 53): Promise<ClusterDns> {
  const pods = [...addresses.keys()];
  const server = await startDnsServer({ host, port }, (name) => {
    const index = pods.indexOf(name.split('.')[0] ?? '');
    const address = addresses.get(pods[dns.swaps ? (index + 1) % pods.length : index] ?? '');
    return index < 0 || address === undefined ? undefined : { addresses: [address] };
  });
  const move: ClusterDns['move'] = (pod, address, lagMs) => {
    setTimeout(() => addresses.set(pod, address), lagMs).unref();
  };
  const dns: ClusterDns = Object.assign(server, { swaps: false, move });
  return dns;
}
