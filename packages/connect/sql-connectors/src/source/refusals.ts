/** Errors that stop a connector only before it has published the tables. One that already runs goes on, with the same text as a warning. */
import type { Finding, SourcePosition } from '@ottla/connect';
import { fullName, nameKeyOf, type TableName } from '../database.ts';

export interface Refusal extends Finding {
  /** The error is only a warning if the connector has published all of these. */
  readonly tables?: readonly TableName[];
  /** The error concerns only this table. A connector that has run before leaves the table out, so that a migration cannot stop the others. */
  readonly subject?: TableName;
}

export function eased(findings: readonly Refusal[], positions: readonly SourcePosition[]): Finding[] {
  if (findings.length === 0) return [];
  const wasPublished = publishedIn(positions);
  return findings.map(({ level, message, tables, subject }) => {
    const isEased = tables?.every(wasPublished) ?? (subject !== undefined && positions.length > 0);
    return { level: isEased ? 'warning' : level, message };
  });
}

/** A source that takes no snapshots has a position for the log, and none for its tables. One of 0.3.0 has not watched them either. */
export function publishedIn(positions: readonly SourcePosition[]): (table: TableName) => boolean {
  for (const field of ['table', 'watched']) {
    const names = new Set<string>();
    for (const { partition } of positions) {
      const { schema, [field]: name } = partition;
      if (typeof name === 'string') names.add(typeof schema === 'string' ? nameKeyOf({ schema, name }) : name);
    }
    if (names.size > 0) return (table) => names.has(nameKeyOf(table)) || names.has(fullName(table));
  }
  const hasRun = positions.some(({ partition }) => 'server' in partition);
  return () => hasRun;
}
