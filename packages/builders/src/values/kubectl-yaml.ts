/**
 * Entry `@k8sop/builders/internal/kubectl-yaml`: how kubectl and the API server read plain scalars, as options of the package `yaml`. That is
 * YAML 1.1 without its times and dates: `0644` is 420 and `yes` is true.
 */

/** A scalar type, in the form that `yaml` expects. */
export interface ScalarRule {
  readonly tag: string;
  readonly default?: true;
  readonly test?: RegExp;
  resolve(text: string): unknown;
}

const bool: ScalarRule = {
  tag: 'tag:yaml.org,2002:bool',
  default: true,
  test: /^(?:y|Y|yes|Yes|YES|true|True|TRUE|on|On|ON|n|N|no|No|NO|false|False|FALSE|off|Off|OFF)$/,
  resolve: (text) => /^(?:y|t|on)/i.test(text),
};

const number: ScalarRule = {
  tag: 'tag:yaml.org,2002:float',
  default: true,
  test: /^[-+]?\.?[0-9]/,
  resolve: (text) => numberOf(text) ?? text,
};

/** Only for the explicit tag `!!int`. */
const integer: ScalarRule = { tag: 'tag:yaml.org,2002:int', resolve: (text) => number.resolve(text) };

/** Text in base64, as Python writes bytes. */
const binary: ScalarRule = {
  tag: 'tag:yaml.org,2002:binary',
  resolve: (text) => Buffer.from(text, 'base64').toString(),
};

/** Options with which the package `yaml` reads plain scalars as kubectl does. */
export const kubectlYaml: { schema: 'failsafe'; customTags: ('null' | ScalarRule)[]; merge: true } = {
  schema: 'failsafe',
  customTags: ['null', bool, number, integer, binary],
  merge: true,
};

/** Undefined for a string that only begins like a number, such as `1:30`, `2001-01-01`, or hexadecimal digits beyond 64 bits. */
function numberOf(text: string): number | undefined {
  const [, sign, digits = ''] = /^([-+]?)(.*)$/.exec(text.replaceAll('_', '')) ?? [];
  const isDecimal = /^(?:\.[0-9]+|[0-9]+(?:\.[0-9]*)?)(?:[eE][-+]?[0-9]+)?$/.test(digits);
  if (!isDecimal && !/^0[xob]/i.test(digits)) return undefined;
  if (/^\..*_/.test(text)) return undefined; // Go reads a number that begins with a dot as it stands
  const value = Number(/^0[0-7]+$/.test(digits) ? `0o${digits}` : digits);
  if (!Number.isFinite(value)) return undefined;
  if (!isDecimal && BigInt(digits) > (sign === '-' ? 2n ** 63n : 2n ** 64n - 1n)) return undefined;
  return sign === '-' && value !== 0 ? -value : value;
}
