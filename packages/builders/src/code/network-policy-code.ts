/** Network policies as builder calls. */
import type {
  V1NetworkPolicy,
  V1NetworkPolicyEgressRule,
  V1NetworkPolicyIngressRule,
  V1NetworkPolicyPeer,
} from '../gen/networking.k8s.io/v1.ts';
import { filled } from './container-code.ts';
import { type Argument, Expression } from './expression.ts';
import { type Complete, objectCode, selectorCode } from './metadata-code.ts';

export function networkPolicyCode(object: Complete<V1NetworkPolicy>): Expression {
  const { podSelector = {}, ingress, egress } = object.spec;
  const start = objectCode('NetworkPolicy', object).call(
    'podSelector',
    filled(podSelector) && selectorCode(podSelector),
  );
  return withRules(withRules(start, 'Ingress', ingress), 'Egress', egress);
}

type Rule = V1NetworkPolicyIngressRule & V1NetworkPolicyEgressRule;

function withRules(code: Expression, direction: 'Ingress' | 'Egress', rules: readonly Rule[] | undefined): Expression {
  if (rules?.length === 0) return code.callIf(true, `denyAll${direction}`);
  if (rules?.length === 1 && Object.keys(rules[0] ?? {}).length === 0) return code.callIf(true, `allowAll${direction}`);
  return code.callEach(rules, `allow${direction}`, (rule) => [ruleCode(direction, rule)]);
}

function ruleCode(direction: 'Ingress' | 'Egress', { from, to, ports = [] }: Rule): Expression {
  const start = ports.reduce(
    (code, { protocol, port, endPort }) => {
      return code.call(protocol === undefined ? 'port' : `${protocol.toLowerCase()}Port`, port, filled({ endPort }));
    },
    new Expression(`NetworkPolicy${direction}`),
  );
  const method = direction === 'Ingress' ? 'from' : 'to';
  const peers = from ?? to ?? [];
  if (peers.length === 0) return start.callIf(true, `${method}Anywhere`);
  return peers.reduce((code, peer) => withPeer(code, method, peer), start);
}

function withPeer(code: Expression, method: string, peer: V1NetworkPolicyPeer): Expression {
  const { ipBlock, namespaceSelector, podSelector } = peer;
  if (ipBlock !== undefined) return code.call(`${method}IpBlock`, ipBlock.cidr, filled({ except: ipBlock.except }));
  const [namespaces, pods] = [namespaceSelector, podSelector].map((each): Argument => each && selectorCode(each));
  if (pods === undefined) return code.call(`${method}NamespaceSelector`, namespaces);
  return namespaces === undefined ? code.call(`${method}PodSelector`, pods) : code.call(method, { namespaces, pods });
}
