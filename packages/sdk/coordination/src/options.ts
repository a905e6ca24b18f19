/** The options of the calls of `Coordination`. */
import type { Duration } from '@ottla/client-core';

/** The options of a read. */
export interface ReadOptions {
  /**
   * Reads from the connected node's own state, which may be behind. Default: linearizable, so everything that was
   * acknowledged before is seen.
   */
  readonly stale?: boolean;
}

/** The options of a list. */
export interface ListOptions extends ReadOptions {
  /** Returns only paths after this one. */
  readonly after?: string;
  /** The number of keys in one request. Default: 1 000. */
  readonly pageSize?: number;
  /** Returns empty values. Default: false. */
  readonly keysOnly?: boolean;
}

/** The options of a session. */
export interface SessionOptions<Time extends Duration = number> {
  /**
   * The session timeout: how long the session stays alive without a keep-alive, from 1 000 to 3 600 000. Default:
   * 10 000.
   */
  readonly timeoutMs?: Time;
  /** A human-readable name for the session's owner. Default: the client id. */
  readonly owner?: string;
}

/** Selects an election or a lock. */
export interface ElectionOptions {
  /** Whether `name` is a lock. Default: an election. */
  readonly lock?: boolean;
  /** Stops observing. */
  readonly signal?: AbortSignal;
}
