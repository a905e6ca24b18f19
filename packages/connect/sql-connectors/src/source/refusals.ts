/** Errors that stop a connector only before it has published the tables. One that already runs goes on, with the same text as a warning. */
import type { Finding, SourcePosition } from '@ottla/connect';
import { fullName, type TableName } from '../database.ts';

export interface Refusal extends Finding {
  /** The error is only a warning if the connector has published all of these. */
  readonly tables?: readonly TableName[];
}

export function eased(findings: readonly Refusal[], positions: readonly SourcePosition[]): Finding[] {
  return findings.map(({ level, message, tables }) => ({
    level: tables?.every((table) => hasPublished(positions, table)) === true ? 'warning' : level,
    message,
  }));
}

/** A source that takes no snapshots has a position for the log, and none for its tables. */
export function hasPublished(positions: readonly SourcePosition[], table: TableName): boolean {
  const ofTables = positions.map(({ partition }) => partition).filter((partition) => 'table' in partition);
  if (ofTables.length === 0) return positions.some(({ partition }) => 'server' in partition);
  return ofTables.some((one) =>
    'schema' in one ? one['schema'] === table.schema && one['table'] === table.name : one['table'] === fullName(table),
  );
}
