/** The builders have no dependencies, so the caller brings the package `yaml`. */
import type * as Yaml from 'yaml';

type Guard = 'isAlias' | 'isCollection' | 'isNode' | 'isPair' | 'isScalar';

export type YamlLibrary = Pick<
  typeof Yaml,
  'Composer' | 'Lexer' | 'LineCounter' | 'Parser' | 'YAMLMap' | 'visit' | Guard
>;
