/**
 * Follows keys and elections over several streams and nodes. After a broken stream, the next one continues with the
 * first missing revision. If a node does not have that revision any more, it sends the whole state, which is collected
 * completely before it is passed on.
 *
 * INV-SDK-WATCH: the revisions that are passed on increase; a revision may be missing only before `restarted`, which
 * contains the whole state.
 */
import { RpcError, type RpcStream, type Timer, type Timers } from '@ottla/base';
import {
  type Connection,
  errorOfRpc,
  planRetry,
  RequestFailedError,
  type ServerAddress,
  wait,
  whenAborted,
} from '@ottla/client-core';
import {
  coordinationService,
  type ElectionName,
  type KeyEvent,
  type LeaderEvent,
  type WatchRequest,
  type WatchResponse,
} from '@ottla/rpc';
import { NodeStream } from '../calls/node-stream.ts';
import type { NodeStreams } from '../calls/node-streams.ts';
import type { Servers } from '../calls/servers.ts';
import { watchRefusalsPerNodeMax } from '../limits.ts';
import { Inbox } from './inbox.ts';

/** What to follow, and from which revision. */
export interface FollowOptions {
  readonly prefixes: readonly string[];
  readonly elections: readonly ElectionName[];
  /** The last known revision; 0: begin with the whole state. */
  readonly afterRevision: number;
  /** Ends the iteration without an error. */
  readonly signal: AbortSignal;
}

/** The changes of complete revisions, or the whole state. */
export interface WatchUpdate {
  readonly revision: number;
  readonly restarted: boolean;
  readonly keys: readonly KeyEvent[];
  readonly leaders: readonly LeaderEvent[];
}

/** The client's connection to the cluster. */
export interface FollowParts {
  readonly connection: Connection;
  readonly servers: Servers;
  readonly streams: NodeStreams;
}

/** Yields changes until the signal is aborted. Throws a client error if a retry cannot help. */
export async function* follow(
  parts: FollowParts,
  options: FollowOptions,
): AsyncGenerator<WatchUpdate, void, undefined> {
  const { connection, streams } = parts;
  const { signal, prefixes, elections } = options;
  let { afterRevision } = options;
  let attempts = 0;
  /** The number of successive nodes that are at their limit of watches. The next attempt skips that many. */
  let fullNodes = 0;
  /** The refusals since the last message. */
  let refusals = 0;
  const isOver = (): boolean => signal.aborted;
  while (!isOver()) {
    const stream = await unlessAborted(connection.platform.timers, streams.ready(), signal);
    if (stream === undefined) return;
    const watch = new OneWatch(connection, [signal, streams.left]);
    try {
      if (!(stream instanceof NodeStream)) throw stream;
      watch.open(serverFor(parts, stream, fullNodes), { prefixes, elections, afterRevision });
      for (;;) {
        const reported = await watch.next();
        if (isOver()) return;
        attempts = 0;
        refusals = 0;
        // The node has sent revisions that are already known.
        if (!reported.restarted && reported.revision <= afterRevision) continue;
        afterRevision = reported.revision;
        if (reported.restarted || reported.keys.length + reported.leaders.length > 0) yield reported;
      }
    } catch (thrown) {
      if (isOver()) return;
      if (!(thrown instanceof RpcError)) throw thrown;
      attempts += 1;
      if (thrown.code === 'resourceExhausted') refusals += 1;
      if (refusals >= watchRefusalsPerNodeMax * parts.servers.from().length) throw tooManyWatches(thrown);
      if (thrown.code === 'resourceExhausted') fullNodes += 1;
      else if (stream instanceof NodeStream && fullNodes === 0) streams.leave(stream);
      else fullNodes = 0;
      await pauseAfter(connection, thrown, { attempts, signal });
    } finally {
      watch.close();
    }
  }
}

function tooManyWatches(cause: RpcError): RequestFailedError {
  return new RequestFailedError(
    'no node accepts another watch or wait for a lock, because each has its maximum number of them; end some, or use one watch with several prefixes',
    { cause, retriable: true, outcome: 'definitelyFailed' },
  );
}

/** The result of the promise; undefined as soon as the signal is aborted. */
function unlessAborted<T>(timers: Timers, promise: Promise<T>, signal: AbortSignal): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const forget = whenAborted(timers, signal, () => resolve(undefined));
    promise
      .then((value) => {
        forget();
        return signal.aborted ? undefined : value;
      })
      .then(resolve, reject);
  });
}

/** The node of the client's requests, or another one if that accepts no further watch. */
function serverFor({ servers }: FollowParts, { server }: NodeStream, fullNodes: number): ServerAddress {
  const all = servers.from(server);
  return all[fullNodes % all.length] ?? server;
}

/** Waits before the next attempt. Throws if a retry cannot help. */
async function pauseAfter(
  { platform, settings }: Connection,
  error: RpcError,
  { attempts, signal }: { readonly attempts: number; readonly signal: AbortSignal },
): Promise<void> {
  const { retryBackoffMs: backoffMs, retryBackoffMaxMs: backoffMsMax } = settings;
  const chance = platform.randomness.uint32() / 2 ** 32;
  const bounds = { attempts, backoffMs, backoffMsMax, chance };
  const state = { ...bounds, retries: Number.MAX_SAFE_INTEGER, leftMs: Infinity, mayHaveTakenEffect: false };
  const decision = planRetry({ kind: 'call', error, sent: true }, state);
  if (decision.kind === 'fail') throw errorOfRpc(error, 'watch');
  await wait(platform.timers, decision.afterMs, signal);
}

/** A single watch stream to one node. It joins the pages of a snapshot into one update. */
class OneWatch {
  readonly #inbox = new Inbox<WatchResponse>();
  readonly #connection: Connection;
  readonly #signals: readonly AbortSignal[];
  #forgetSignals: (() => void)[] = [];
  #stream: RpcStream<WatchRequest> | undefined;
  #firstResponseTimer: Timer | undefined;
  /** The part of the whole state that has arrived. */
  #snapshotKeys: KeyEvent[] = [];

  /** The stream fails when any of the signals is aborted. */
  constructor(connection: Connection, signals: readonly AbortSignal[]) {
    this.#connection = connection;
    this.#signals = signals;
  }

  open(server: ServerAddress, request: WatchRequest): void {
    const { channels, settings, platform, callMetadata } = this.#connection;
    this.#forgetSignals = this.#signals.map((signal) =>
      whenAborted(platform.timers, signal, () => this.#aborted(signal.reason)),
    );
    const stream = channels.to(server).open(coordinationService.watch, this.#inbox, { metadata: callMetadata });
    this.#stream = stream;
    this.#inbox.attach(stream);
    stream.write(request);
    stream.end();
    const { requestTimeoutMs } = settings;
    this.#firstResponseTimer = platform.timers.after(requestTimeoutMs, () => {
      this.#inbox.failed(new RpcError('deadlineExceeded', `the watch received nothing within ${requestTimeoutMs} ms`));
    });
  }

  /** The changes of complete revisions, or the complete state. */
  async next(): Promise<WatchUpdate> {
    for (;;) {
      const { revision, restarted, more, keys, leaders } = await this.#inbox.next();
      this.#firstResponseTimer?.cancel();
      if (!restarted) return { revision, restarted, keys, leaders };
      for (const key of keys) this.#snapshotKeys.push(key);
      if (more) continue;
      const all = this.#snapshotKeys;
      this.#snapshotKeys = [];
      return { revision, restarted, keys: all, leaders };
    }
  }

  #aborted(reason: unknown): void {
    this.#inbox.failed(reason instanceof RpcError ? reason : new RpcError('cancelled', 'the watch was ended'));
  }

  close(): void {
    this.#firstResponseTimer?.cancel();
    for (const forget of this.#forgetSignals) forget();
    this.#stream?.abort(new RpcError('cancelled', 'the watch was ended'));
  }
}
