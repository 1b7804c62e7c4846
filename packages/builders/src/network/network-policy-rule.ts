/** The base of ingress and egress rules: ports, and the peers in `from` or `to`. */
import { appended } from '../overlay.ts';
import type { Report } from '../builder-error.ts';
import { checkPolicyRule } from '../check/network-policy.ts';
import { Fluent } from '../fluent.ts';
import { type GuardedCalls, listOf, optionsOf } from '../guard-calls.ts';
import type {
  V1NetworkPolicyEgressRule,
  V1NetworkPolicyIngressRule,
  V1NetworkPolicyPeer,
  V1NetworkPolicyPort,
} from '../gen/networking.k8s.io/v1.ts';
import { type SelectorLike, selectorOf } from '../meta/selector.ts';
import { type Direction, excludesPeers, needsPeer, needsPort, peerLimits, replacingNeedOfPeer } from './rule-limits.ts';

/** One peer: pods of namespaces, both selectors ANDed. Without `namespaces` the policy's own namespace is meant. */
export interface PolicyPeer {
  readonly pods?: SelectorLike;
  readonly namespaces?: SelectorLike;
}

/** Options of a policy port. */
export interface PolicyPortOptions {
  /** Last port of a range that begins with the port. */
  readonly endPort?: number;
}

/** A rule of either direction. */
type PolicyRuleObject = V1NetworkPolicyIngressRule & V1NetworkPolicyEgressRule;

/** Base of the rules of one direction. */
export abstract class NetworkPolicyRule extends Fluent<PolicyRuleObject> {
  protected static override readonly guardedCalls: GuardedCalls = { tcpPort: 0, udpPort: 0, sctpPort: 0, port: 0 };

  /** Which field holds the peers. */
  protected abstract readonly direction: Direction;

  protected constructor(direction: Direction) {
    super({}, [needsPeer(direction)]);
  }

  /** Allows a TCP port of the pods, by number or name. Without any port, all are allowed. */
  tcpPort(port: number | string, options?: PolicyPortOptions): this {
    return this.withPort('.tcpPort()', { protocol: 'TCP', port }, options);
  }

  /** Allows a UDP port. */
  udpPort(port: number | string, options?: PolicyPortOptions): this {
    return this.withPort('.udpPort()', { protocol: 'UDP', port }, options);
  }

  /** Allows an SCTP port. */
  sctpPort(port: number | string, options?: PolicyPortOptions): this {
    return this.withPort('.sctpPort()', { protocol: 'SCTP', port }, options);
  }

  /** Allows a port and leaves the protocol to the API's default, TCP. */
  port(port: number | string, options?: PolicyPortOptions): this {
    return this.withPort('.port()', { port }, options);
  }

  protected withPeer(peer: V1NetworkPolicyPeer): this {
    return this.with({ [this.direction]: [...(this.state.fields[this.direction] ?? []), peer] });
  }

  protected withMissingPeer(call: string): this {
    return this.change({ limits: replacingNeedOfPeer(this.state.limits, needsPeer(this.direction, call)) });
  }

  protected withAllPeers(): this {
    return this.change({ limits: replacingNeedOfPeer(this.state.limits, excludesPeers(this.direction)) });
  }

  protected withSelectors(given: PolicyPeer, call: string = `.${this.direction}()`): this {
    const { pods, namespaces } = given;
    const peer = {
      ...(namespaces !== undefined && { namespaceSelector: selectorOf(namespaces) }),
      ...(pods !== undefined && { podSelector: selectorOf(pods) }),
    };
    return this.withPeer(peer).withLimitChecks(peerLimits(this.direction, call, given, peer));
  }

  protected withBlock(cidr: string, except: readonly string[] | undefined): this {
    return this.withPeer({ ipBlock: { cidr, ...(except && { except: listOf(except) }) } });
  }

  protected override check(rule: PolicyRuleObject, report: Report): void {
    checkPolicyRule(rule, '', report);
  }

  private withPort(call: string, port: V1NetworkPolicyPort, options: PolicyPortOptions | undefined): this {
    const limits = port.port === undefined ? [needsPort(this.direction, call)] : [];
    if (port.port === undefined && options === undefined) return this.withLimitChecks(limits);
    const ports = appended(this.state.fields.ports, { ...port, ...optionsOf(options ?? {}) });
    return this.with({ ports }).withLimitChecks(limits);
  }
}
