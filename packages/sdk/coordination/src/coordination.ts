/**
 * The coordination client: keys, transactions, watches, sessions, elections and locks over gRPC. All requests share one
 * stream to one node at a time. Reads and other repeatable requests are retried on other nodes automatically. A change
 * is retried only if the first attempt certainly had no effect.
 */

import {
  type AbortOptions,
  CallGuard,
  type ClientOptions,
  Connection,
  clientOptionNames,
  closeTimeoutOf,
  type Duration,
  detach,
  durationOption,
  hasError,
  integerOption,
  listArgument,
  onFault,
  platformOf,
  resolveClientOptions,
  textArgument,
  warnOfUnknownOptions,
  whenAborted,
  within,
} from '@ottla/client-core';
import { clusterService, coordinationService } from '@ottla/rpc';
import { Caller } from './calls/caller.ts';
import { abortController } from './calls/many-listeners.ts';
import { Servers } from './calls/servers.ts';
import { type Key, keyOf, type Value } from './keys/key.ts';
import {
  absent,
  type PutOptions,
  resultOf,
  type Transaction,
  type TransactionResult,
  transactionFields,
  unchanged,
  wireTransaction,
  written,
} from './keys/transaction.ts';
import {
  closeGraceMs,
  countPageSize,
  deletesPerTransaction,
  sessionTimeoutMsMax,
  sessionTimeoutMsMin,
  silenceMsMax,
} from './limits.ts';
import { listKeys, readPage } from './listing/list-keys.ts';
import {
  type CandidateInfo,
  type ClusterNode,
  type ElectionInfo,
  type ElectionListOptions,
  findSession,
  listElections,
  listSessions,
  type SessionInfo,
  type SessionListOptions,
} from './listing/listing.ts';
import type { ElectionOptions, ListOptions, ReadOptions, SessionOptions } from './options.ts';
import { Session } from './session.ts';
import { SessionLife } from './sessions/session-life.ts';
import { type FollowOptions, follow, type WatchUpdate } from './watching/follow.ts';
import { Stop } from './watching/stop.ts';
import { type Leader, leaderFrom, leaders, type WatchEvent, type WatchOptions, watchEvents } from './watching/watch.ts';

/**
 * A client for coordination.
 *
 * @example
 * await using client = await connect();
 * const coordination = await client.coordination();
 * await coordination.put('/config/greeting', 'hello');
 */
export class Coordination {
  readonly #connection: Connection;
  readonly #servers: Servers;
  readonly #guard: CallGuard;
  readonly #caller: Caller;
  readonly #closing = abortController();
  readonly #sessions = new Set<Session>();

  /** Connects on first use. Throws an `InvalidOptionError` if an option is invalid. */
  constructor(options: ClientOptions<Duration> = {}) {
    this.#connection = new Connection(resolveClientOptions(options), platformOf(options), {
      silenceMsMax,
      watchPath: coordinationService.watch.path,
    });
    this.#connection.closeWithClient('control', this);
    const known = { ...clientOptionNames, event: 'coordination.option.unknown', of: 'new Coordination' };
    warnOfUnknownOptions(this.#connection.platform.logger, options, known);
    this.#guard = new CallGuard(this.#connection.platform, known.event);
    const { timers } = this.#connection.platform;
    this.#servers = new Servers(this.#connection);
    this.#caller = new Caller(this.#connection, this.#servers);
    // Close the client after a failure in background work. That rejects its campaigns, whose candidacies must not stay behind.
    onFault(timers, () => detach(timers, this.close()));
  }

  /** Whether `close` has finished. A failure in background work also closes the client. */
  get isClosed(): boolean {
    return this.#connection.isClosed;
  }

  /** The key with this path; undefined if there is none. */
  get(path: string, options: ReadOptions & AbortOptions = {}): Promise<Key | undefined> {
    return this.#guard.read({ method: 'get', names: { stale: true } }, options, async ({ stale = false }) => {
      const options = { about: `get key ${path}`, repeatable: true };
      const { result } = await this.#caller.call(
        'get',
        { kind: 'get', value: { path: textArgument('path', path), stale } },
        options,
      );
      return keyOf(result.value.key);
    });
  }

  /** Creates or replaces a key. Returns its new state. */
  put(path: string, value: Value, options: PutOptions & AbortOptions = {}): Promise<Key> {
    return this.#guard.run({ method: 'put', names: { session: true, sequential: true } }, options, async (options) => {
      const { results } = await this.#transact(
        { operations: [{ ...options, kind: 'put', path, value }] },
        `put key ${path}`,
        options,
      );
      return written(results[0]?.key, path);
    });
  }

  /**
   * Writes a key only if it has not changed since it was read. `seen` is the result of `get`; undefined means that the
   * key must not exist. Returns the key, or undefined if it has changed meanwhile. Without `session`, the key stays
   * with the session in `seen`. `session: { id: 0 }` makes it independent of sessions.
   */
  compareAndSet(
    path: string,
    seen: Key | undefined,
    value: Value,
    options: PutOptions & AbortOptions = {},
  ): Promise<Key | undefined> {
    return this.#guard.run(
      { method: 'compareAndSet', names: { session: true, sequential: true } },
      options,
      async (options) => {
        const conditions = [seen === undefined ? absent(path) : unchanged({ path, modRevision: seen.modRevision })];
        // A sequential key gets a new path, so it never inherits the session of `seen`.
        const owner = options.sequential === true ? 0 : (seen?.sessionId ?? 0);
        const session = options.session ?? { id: owner };
        const operations = [{ ...options, kind: 'put', path, value, session }] as const;
        const { held, results } = await this.#transact(
          { conditions, operations },
          `compare and set key ${path}`,
          options,
        );
        return held ? written(results[0]?.key, path) : undefined;
      },
    );
  }

  /** Deletes a key. Returns its last state; undefined if it did not exist. */
  delete(path: string, options?: AbortOptions): Promise<Key | undefined> {
    return this.#guard.run('delete', options, async () => {
      const { results } = await this.#transact(
        { operations: [{ kind: 'delete', path }] },
        `delete key ${path}`,
        options,
      );
      return results[0]?.previous;
    });
  }

  /**
   * Yields the keys whose paths begin with `prefix`, ordered by path. Each page is a separate read, so changes between
   * two pages may be visible.
   */
  list(prefix: string, options: ListOptions & AbortOptions = {}): AsyncGenerator<Key, void, undefined> {
    const names = { after: true, pageSize: true, keysOnly: true, stale: true } as const;
    return this.#guard.iterate({ method: 'list', names }, options, (options) =>
      listKeys(this.#caller, prefix, options),
    );
  }

  /** The number of keys whose paths begin with `prefix`. */
  count(prefix: string, options: ReadOptions & AbortOptions = {}): Promise<number> {
    return this.#guard.read({ method: 'count', names: { stale: true } }, options, async ({ stale = false }) => {
      let count = 0;
      for await (const _ of this.list(prefix, { stale, keysOnly: true, pageSize: countPageSize })) count += 1;
      return count;
    });
  }

  /**
   * Deletes all keys whose paths begin with `prefix` (`/a/` for everything below `/a`). Returns the count. The keys are
   * deleted in batches, not at one revision. So keys that are created meanwhile may remain, and after an error some may
   * already be deleted; then repeat the call.
   */
  deletePrefix(prefix: string, options?: AbortOptions): Promise<number> {
    return this.#guard.run('deletePrefix', options, async () => {
      let count = 0;
      const about = `delete keys below ${prefix}`;
      let limit = deletesPerTransaction;
      for (;;) {
        const page = await readPage(this.#caller, { prefix, after: '', limit, stale: false, keysOnly: true });
        const operations = page.keys.map(({ path }) => ({ kind: 'delete', path }) as const);
        if (operations.length === 0) return count;
        try {
          const { results } = await this.#transact({ operations }, about, options);
          count += results.filter(({ previous }) => previous !== undefined).length;
          if (page.next === undefined) return count;
        } catch (error) {
          // The response includes the deleted values. If they exceed one message, nothing was deleted, so retry with half as many keys.
          if (!hasError(error, 'INVALID_REQUEST') || operations.length === 1) throw error;
          limit = Math.ceil(operations.length / 2);
        }
      }
    });
  }

  /** Applies one of two lists of operations atomically, at one revision. */
  transaction(transaction: Transaction, options?: AbortOptions): Promise<TransactionResult> {
    return this.#guard.run('transaction', options, () => {
      this.#guard.checkFields(transaction, transactionFields);
      return this.#transact(transaction, 'transaction', options);
    });
  }

  /** Opens a session and keeps it alive until it is closed. */
  openSession(options: SessionOptions<Duration> & AbortOptions = {}): Promise<Session> {
    return this.#guard.run(
      { method: 'openSession', names: { timeoutMs: true, owner: true }, readsSignal: true, allowsDatabase: true },
      options,
      async (options) => {
        const timeoutMs = durationOption(
          'timeoutMs',
          options.timeoutMs ?? 10_000,
          sessionTimeoutMsMin,
          sessionTimeoutMsMax,
        );
        const owner = textArgument('owner', options.owner ?? this.#connection.settings.clientId);
        // If the response is lost, the session expires by itself. No keys belong to it.
        const call = { about: 'open a session', repeatable: true, requestId: this.#caller.newRequestId() };
        const ask = { kind: 'openSession', value: { owner, timeoutMs } } as const;
        const { result, sentMs } = await this.#caller.call('sessionOpened', ask, { ...call, signal: options.signal });
        const life = new SessionLife(this.#caller, { id: result.value.sessionId, timeoutMs, sentMs });
        // It has a guard of its own, because `close` must not wait for a campaign.
        const guard = new CallGuard(this.#connection.platform, 'coordination.option.unknown');
        const session = new Session(guard, { caller: this.#caller, life, follow: (wanted) => this.#follow(wanted) });
        this.#sessions.add(session);
        whenAborted(this.#connection.platform.timers, life.signal, () => this.#sessions.delete(session));
        return session;
      },
    );
  }

  /** The leader of an election or the holder of a lock; undefined if there is none. */
  leader(name: string, options: ElectionOptions & ReadOptions = {}): Promise<Leader | undefined> {
    return this.#guard.read(
      { method: 'leader', names: { lock: true, stale: true } },
      options,
      async ({ lock = false, stale = false }) => {
        const ask = {
          kind: 'election',
          value: { election: { name: textArgument('name', name), lock }, limit: 0, stale },
        } as const;
        const { result } = await this.#caller.call('election', ask, { about: `leader of ${name}`, repeatable: true });
        const [first] = result.value.candidates;
        return first === undefined || first.token === 0 ? undefined : leaderFrom(first);
      },
    );
  }

  /**
   * Yields the current leader immediately (undefined if there is none), and then each change. Ends when the client is
   * closed.
   */
  observe(name: string, options: ElectionOptions = {}): AsyncGenerator<Leader | undefined, void, undefined> {
    return this.#guard.iterate(
      { method: 'observe', names: { lock: true }, readsSignal: true },
      options,
      ({ lock = false, signal }) => {
        const wanted = { prefixes: [], elections: [{ name: textArgument('name', name), lock }], afterRevision: 0 };
        return leaders(this.#until(wanted, signal));
      },
    );
  }

  /**
   * Watches keys: yields a snapshot first, and then each change in order, without a gap. If too many changes were
   * missed, another snapshot follows. The watch continues after broken streams and on other nodes. It ends when the
   * signal is aborted or the client is closed.
   */
  watch(options: WatchOptions): AsyncGenerator<WatchEvent, void, undefined> {
    return this.#guard.iterate(
      { method: 'watch', names: { prefixes: true, afterRevision: true }, readsSignal: true },
      options,
      (options) => {
        const { prefixes, afterRevision = 0, signal } = options;
        for (const prefix of listArgument('prefixes', prefixes)) textArgument('a prefix', prefix);
        return watchEvents(this.#until({ prefixes, elections: [], afterRevision }, signal));
      },
    );
  }

  /** The sessions of all clients and brokers, in the order in which they were opened. */
  sessions(options: SessionListOptions & AbortOptions = {}): AsyncGenerator<SessionInfo, void, undefined> {
    return this.#guard.iterate({ method: 'sessions', names: { after: true, stale: true } }, options, (options) =>
      listSessions(this.#caller, options),
    );
  }

  /** The session with this id, of any client; undefined if it has ended or never existed. */
  findSession(id: number, options?: AbortOptions): Promise<SessionInfo | undefined> {
    return this.#guard.read('findSession', options, () => findSession(this.#caller, id));
  }

  /**
   * Ends the session of another client, with its keys, candidacies and locks. The client notices with its next keep-alive: within a third of
   * the session timeout.
   */
  endSession(id: number, options?: AbortOptions): Promise<void> {
    return this.#guard.run('endSession', options, async () => {
      const ask = { kind: 'closeSession', value: { sessionId: integerOption('the id of a session', id, 1) } } as const;
      await this.#caller.call('sessionClosed', ask, { about: `end session ${id}`, repeatable: false });
    });
  }

  /** The elections, or locks, that have candidates, each with its leader, in the order of their names. */
  elections(options: ElectionListOptions & AbortOptions = {}): AsyncGenerator<ElectionInfo, void, undefined> {
    return this.#guard.iterate(
      { method: 'elections', names: { lock: true, prefix: true, waiting: true, stale: true } },
      options,
      (options) => listElections(this.#caller, options),
    );
  }

  /**
   * Removes another client's candidacy: its leadership, its lock or its position in the queue. The client is not notified.
   * Only the end of its session, or a resource that rejects its fencing token, stops it.
   */
  removeCandidate(
    { name, isLock }: ElectionInfo,
    { campaigned, session }: CandidateInfo,
    options?: AbortOptions,
  ): Promise<void> {
    return this.#guard.run('removeCandidate', options, async () => {
      const value = { election: { name, lock: isLock }, sessionId: session.id, campaigned };
      const about = `take ${isLock ? 'lock' : 'election'} ${name} from session ${session.id}`;
      await this.#caller.call('resigned', { kind: 'resign', value }, { about, repeatable: false });
    });
  }

  /** The current nodes of the cluster. */
  nodes(options?: AbortOptions): Promise<readonly ClusterNode[]> {
    return this.#guard.read('nodes', options, async () => {
      const { nodes } = await this.#connection.callAny(clusterService.describeCluster, {}, 'nodes of the cluster');
      return nodes.map(({ id, host, port, rack }) => ({ id, host, port, rack: rack === '' ? undefined : rack }));
    });
  }

  /** Waits up to `timeout` for the calls in flight, closes all sessions and disconnects. The remaining calls fail. Default: 0. */
  async close(timeout?: Duration): Promise<void> {
    const { logger, timers } = this.#connection.platform;
    const timeoutMs = closeTimeoutOf(logger, timeout) ?? 0;
    if (timeoutMs > 0) await this.#guard.settled(timeoutMs);
    if (this.#closing.signal.aborted) return;
    const closed = Promise.allSettled([...this.#sessions].map((session) => session.close()));
    this.#closing.abort();
    await within<unknown>(timers, closeGraceMs, closed, () => undefined);
    this.#caller.close();
    this.#connection.close();
  }

  /** For `await using coordination = new Coordination()`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #transact(transaction: Transaction, about: string, options?: AbortOptions): Promise<TransactionResult> {
    const signal = options?.signal;
    signal?.throwIfAborted();
    const ask = { kind: 'transaction', value: wireTransaction(transaction) } as const;
    const { result } = await this.#caller.call('transaction', ask, { about, repeatable: false, signal });
    return resultOf(result.value);
  }

  #follow(options: FollowOptions): AsyncIterable<WatchUpdate> {
    return follow({ connection: this.#connection, servers: this.#servers, streams: this.#caller.streams }, options);
  }

  /** Iterates until the caller's signal is aborted or the client is closed, and then removes its listeners. */
  async *#until(
    options: Omit<FollowOptions, 'signal'>,
    signal: AbortSignal | undefined,
  ): AsyncGenerator<WatchUpdate, void, undefined> {
    const stop = new Stop([this.#closing.signal, signal]);
    try {
      yield* this.#follow({ ...options, signal: stop.signal });
    } finally {
      stop.release();
    }
  }
}
