/** Resolves YAML aliases in one pass. The parser searches the whole document for each alias, and allows fewer of them than kubectl. */
import type * as Yaml from 'yaml';
import type { YamlLibrary } from './yaml-library.ts';
import { problemAt, type YamlProblem } from './yaml-problem.ts';

/** kubectl allows a factor of 100. */
const maxGrowth = 200;
const maxAddedCharacters = 100_000_000;

interface Size {
  nodes: number;
  characters: number;
}

/** Replaces each alias by the node of its anchor. After a problem, the document must not be read. */
export function expandAliases(yaml: YamlLibrary, document: Yaml.Document): YamlProblem | undefined {
  const expansion = new Expansion(yaml);
  expansion.expand(document.contents);
  const { problem, written, added } = expansion;
  if (problem !== undefined) return problem;
  const exceeds = (limit: string): YamlProblem =>
    problemAt(document.contents, `aliases expand this document beyond the limit of ${limit}; use fewer aliases`);
  // A sum that has overflowed is not a number.
  if (Number.isNaN(added.nodes) || added.nodes > maxGrowth * written.nodes)
    return exceeds(`${maxGrowth} times its values`);
  return added.characters > maxAddedCharacters ? exceeds(`${maxAddedCharacters} characters`) : undefined;
}

class Expansion {
  problem: YamlProblem | undefined;
  readonly written: Size = { nodes: 0, characters: 0 };
  /** By aliases. */
  readonly added: Size = { nodes: 0, characters: 0 };
  readonly #yaml: YamlLibrary;
  readonly #anchors = new Map<string, Yaml.Node>();
  /** The expanded size of each anchored node that is complete. */
  readonly #sizes = new Map<Yaml.Node, Size>();

  constructor(yaml: YamlLibrary) {
    this.#yaml = yaml;
  }

  /** Returns what replaces `node`. */
  expand(node: unknown): unknown {
    const { isAlias, isCollection, isNode, isPair, isScalar } = this.#yaml;
    if (isPair(node)) {
      node.key = this.expand(node.key);
      node.value = this.expand(node.value);
    }
    if (!isNode(node)) return node;
    const before = this.#total();
    this.written.nodes += 1;
    if (isAlias(node)) return this.#resolve(node);
    if (node.anchor !== undefined) this.#anchors.set(node.anchor, node);
    if (isScalar(node)) this.written.characters += node.source?.length ?? 0;
    if (isCollection(node)) node.items = node.items.map((item) => this.expand(item));
    if (node.anchor !== undefined) {
      const { nodes, characters } = this.#total();
      this.#sizes.set(node, { nodes: nodes - before.nodes, characters: characters - before.characters });
    }
    return node;
  }

  #resolve(alias: Yaml.Alias): Yaml.Node | undefined {
    const node = this.#anchors.get(alias.source);
    const size = node && this.#sizes.get(node);
    if (node === undefined) {
      this.problem ??= problemAt(alias, 'an alias has no anchor; quote a string that begins with *');
    } else if (size === undefined) {
      this.problem ??= problemAt(alias, 'an alias is inside its own anchor; a value cannot contain itself');
    } else {
      this.added.nodes += size.nodes;
      this.added.characters += size.characters;
    }
    return node;
  }

  #total(): Size {
    const { written, added } = this;
    return { nodes: written.nodes + added.nodes, characters: written.characters + added.characters };
  }
}
