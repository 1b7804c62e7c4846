/** Reads the totals that the players of recorded responses print. */
export interface ConformanceScore {
  readonly groups: Readonly<Record<string, readonly [same: number, total: number]>>;
  readonly same: number;
  readonly total: number;
}

/** Of transcripts: one line a group, `name  same/total`. */
export function parseScore(output: string): ConformanceScore {
  const groups: Record<string, [number, number]> = {};
  for (const [, name, same, total] of output.matchAll(/^([a-z][\w.-]*)\s+(\d+)\/(\d+)$/gm)) {
    groups[name as string] = [Number(same), Number(total)];
  }
  return scoreOf(groups);
}

/** Of rules: the last line is JSON that has `same` and `total` for each area. */
export function parseRulesScore(output: string): ConformanceScore {
  const { areas } = JSON.parse(output.trimEnd().split('\n').at(-1) ?? '') as {
    areas: Record<string, { same: number; total: number }>;
  };
  return scoreOf(Object.fromEntries(Object.entries(areas).map(([name, { same, total }]) => [name, [same, total]])));
}

function scoreOf(groups: ConformanceScore['groups']): ConformanceScore {
  const rows = Object.values(groups);
  return {
    groups,
    same: rows.reduce((sum, [same]) => sum + same, 0),
    total: rows.reduce((sum, [, total]) => sum + total, 0),
  };
}
