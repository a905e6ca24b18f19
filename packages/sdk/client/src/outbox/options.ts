/** The options of `client.outbox`, and the names that an outbox has in the cluster. */
import {
  type Duration,
  durationOption,
  flagOption,
  InvalidOptionError,
  type KnownOptions,
  objectArgument,
  shown,
  textArgument,
} from '@ottla/client-core';

/** The part of a `pg.Pool` that the outbox uses. */
export interface OutboxPool {
  readonly totalCount: number;
  query(text: string, values?: unknown[]): Promise<{ readonly rows: unknown[] }>;
  on?(event: 'error', listener: (error: Error) => void): unknown;
  off?(event: 'error', listener: (error: Error) => void): unknown;
}

/** The options of `client.outbox`. */
export interface OutboxOptions {
  /**
   * A `pg.Pool` for the database in which your transactions run. You can share it with your application. End the pool
   * only after the client has closed.
   */
  readonly pool: OutboxPool;
  /** The PostgreSQL schema that contains the outbox tables. Default: `ottla`. */
  readonly schema?: string;
  /** Whether to create the schema and tables if they are missing. Default: true. */
  readonly createTables?: boolean;
  /**
   * Whether this process may run the relay. If false, it only adds rows, and another process must publish them.
   * Default: true.
   */
  readonly relay?: boolean;
  /**
   * The longest pause between two polls of an idle relay. `add` and `send` wake the relay from any process, so only rows
   * from plain SQL, or from a process that cannot reach the cluster, wait this long. Default: 5 s.
   */
  readonly pollInterval?: Duration;
  /** How long a relay keeps its lock after its process has died. Then another process takes over. Default: 10 s. */
  readonly lockDuration?: Duration;
}

export interface OutboxSettings extends Required<Omit<OutboxOptions, 'pollInterval' | 'lockDuration'>> {
  readonly pollMs: number;
  readonly lockMs: number;
}

export const outboxOptionNames: KnownOptions<OutboxOptions> = {
  event: 'outbox.option.unknown',
  of: 'outbox',
  names: { pool: true, schema: true, createTables: true, relay: true, pollInterval: true, lockDuration: true },
};

/** The topic of the relays, and the prefix of their locks, transactional ids and keys. So one ACL with a prefix covers all. */
export const clusterName = 'ottla-outbox';

/** Throws an `InvalidOptionError`. */
export function resolveOutboxOptions(options: OutboxOptions): OutboxSettings {
  const { pool, schema = 'ottla' } = objectArgument('options', options, 'an object, for example { pool }');
  const given = pool as Partial<OutboxPool> | null | undefined;
  // On a single connection, the relay would read the uncommitted rows of the application's transaction.
  if (typeof given?.query !== 'function' || typeof given.totalCount !== 'number')
    throw new InvalidOptionError(
      `pool is ${shown(pool)}; it must be a pg.Pool, not a single connection or an ORM. The call is client.outbox({ pool: new pg.Pool() })`,
    );
  if (!/^[a-z_][a-z\d_]{0,62}$/.test(textArgument('schema', schema)))
    throw new InvalidOptionError(
      `schema is ${shown(schema)}; it may have up to 63 lower-case letters, digits and underscores`,
    );
  return {
    pool,
    schema,
    createTables: flagOption('createTables', options.createTables ?? true),
    relay: flagOption('relay', options.relay ?? true),
    pollMs: durationOption('pollInterval', options.pollInterval ?? 5_000, 1, 86_400_000),
    lockMs: durationOption('lockDuration', options.lockDuration ?? 10_000, 1_000, 3_600_000),
  };
}
