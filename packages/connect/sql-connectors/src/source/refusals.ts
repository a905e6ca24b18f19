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

/** A source that takes no snapshots has a position for the log, and none for its tables. One of 0.3.0 has not watched them either. */
export function hasPublished(positions: readonly SourcePosition[], table: TableName): boolean {
  const partitions = positions.map(({ partition }) => partition);
  const ofTables = partitions.filter((one) => 'table' in one);
  const watched = partitions.filter((one) => 'watched' in one);
  if (ofTables.length === 0 && watched.length > 0)
    return watched.some((one) => one['schema'] === table.schema && one['watched'] === table.name);
  if (ofTables.length === 0) return partitions.some((one) => 'server' in one);
  return ofTables.some((one) =>
    'schema' in one ? one['schema'] === table.schema && one['table'] === table.name : one['table'] === fullName(table),
  );
}
