import { type Clock, ErrorCode, type Randomness } from '@ottla/base';
import type { FetchResult } from '@ottla/services';
import { fetchSessionPartitionsMax } from '../limits.ts';
import { FetchSession, type SessionPartition } from './fetch-session.ts';

export interface FetchSessionsOptions {
  readonly clock: Clock;
  readonly randomness: Randomness;
  /** `max.incremental.fetch.session.cache.slots`. */
  readonly slots: number;
  /** `min.incremental.fetch.session.eviction.ms`. */
  readonly evictionMs: number;
}

/**
 * The session fields of a fetch request. Epoch -1: no session; 0: a new session; above 0: the next request of a
 * session.
 */
export interface SessionRequest {
  readonly id: number;
  readonly epoch: number;
  readonly usesTopicIds: boolean;
  readonly partitions: readonly SessionPartition[];
  readonly forgotten: readonly string[];
}

/** The partitions to fetch, and how to build the response. */
export interface SessionFetch {
  readonly partitions: readonly SessionPartition[];
  /** Selects the results for the response. Called once. */
  readonly finish: (results: readonly FetchResult[]) => SessionResponse;
  /** Called instead of `finish` for an empty response. No new session begins; an existing one continues. */
  readonly withhold: () => SessionResponse;
}

/** The session fields of a response. `reported` contains the indexes of the partitions to include. */
export interface SessionResponse {
  readonly error: ErrorCode;
  readonly sessionId: number;
  readonly reported: readonly number[];
}

const noSession = 0;
const finalEpoch = -1;
const initialEpoch = 0;

/**
 * All fetch sessions of the broker. Their number and their partitions are bounded; the least recently used session is
 * evicted.
 */
export class FetchSessions {
  readonly #options: FetchSessionsOptions;
  /** In order of use, least recently used first. */
  readonly #sessions = new Map<number, FetchSession>();
  #partitionCount = 0;

  constructor(options: FetchSessionsOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#sessions.size;
  }

  get partitionCount(): number {
    return this.#partitionCount;
  }

  /** Finds the session of a request. An error code tells the client to start a new session. */
  open(request: SessionRequest): SessionFetch | ErrorCode {
    if (request.epoch === finalEpoch || request.epoch === initialEpoch) {
      this.#drop(request.id);
      return this.#full(request);
    }
    const session = this.#sessions.get(request.id);
    if (session === undefined) return ErrorCode.FETCH_SESSION_ID_NOT_FOUND;
    if (session.epoch !== request.epoch) return ErrorCode.INVALID_FETCH_SESSION_EPOCH;
    if (session.usesTopicIds !== request.usesTopicIds) return ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR;
    if (this.#partitionCount + request.partitions.length > fetchSessionPartitionsMax) {
      this.#drop(session.id);
      return ErrorCode.FETCH_SESSION_ID_NOT_FOUND;
    }
    return this.#incremental(session, request);
  }

  #full(request: SessionRequest): SessionFetch {
    const { partitions } = request;
    const all = partitions.map((_, index) => index);
    return {
      partitions,
      withhold: () => ({ error: ErrorCode.NONE, sessionId: noSession, reported: [] }),
      finish: (results) => {
        const session = request.epoch === initialEpoch ? this.#create(request) : undefined;
        if (session !== undefined) partitions.forEach(({ key }, index) => notifyOne(session, key, results[index]));
        return { error: ErrorCode.NONE, sessionId: session?.id ?? noSession, reported: all };
      },
    };
  }

  #incremental(session: FetchSession, request: SessionRequest): SessionFetch {
    const before = session.size;
    session.put(request.partitions);
    session.forget(request.forgotten);
    session.advance(this.#options.clock.monotonicMs());
    this.#partitionCount += session.size - before;
    this.#touch(session);
    if (session.size === 0) this.#drop(session.id);
    const { epoch } = session;
    const partitions = session.partitions();
    return {
      partitions,
      withhold: () => this.#nothingReported(session, epoch),
      finish: (results) => {
        const nothing = this.#nothingReported(session, epoch);
        if (nothing.error !== ErrorCode.NONE) return nothing;
        const reported: number[] = [];
        partitions.forEach(({ key }, index) => {
          if (notifyOne(session, key, results[index])) reported.push(index);
        });
        return { ...nothing, reported };
      },
    };
  }

  /**
   * A response without partitions. It is an error if another request used the session while this fetch waited, as the result would not
   * match the state that the client knows.
   */
  #nothingReported(session: FetchSession, epoch: number): SessionResponse {
    if (session.epoch !== epoch)
      return { error: ErrorCode.INVALID_FETCH_SESSION_EPOCH, sessionId: noSession, reported: [] };
    return { error: ErrorCode.NONE, sessionId: session.size === 0 ? noSession : session.id, reported: [] };
  }

  /** Creates a session if there is room. Otherwise the client continues with full fetches. */
  #create(request: SessionRequest): FetchSession | undefined {
    const nowMs = this.#options.clock.monotonicMs();
    if (request.partitions.length === 0 || !this.#makeRoom(request.partitions.length, nowMs)) return undefined;
    const session = new FetchSession(this.#newId(), request.usesTopicIds, nowMs);
    session.put(request.partitions);
    this.#sessions.set(session.id, session);
    this.#partitionCount += session.size;
    return session;
  }

  #makeRoom(partitions: number, nowMs: number): boolean {
    if (this.#options.slots === 0) return false;
    for (const oldest of this.#sessions.values()) {
      if (this.#hasRoom(partitions) || nowMs - oldest.lastUsedMs < this.#options.evictionMs) break;
      this.#drop(oldest.id);
    }
    return this.#hasRoom(partitions);
  }

  #hasRoom(partitions: number): boolean {
    return this.#sessions.size < this.#options.slots && this.#partitionCount + partitions <= fetchSessionPartitionsMax;
  }

  #touch(session: FetchSession): void {
    this.#sessions.delete(session.id);
    this.#sessions.set(session.id, session);
  }

  #drop(id: number): void {
    const session = this.#sessions.get(id);
    if (session === undefined) return;
    this.#sessions.delete(id);
    this.#partitionCount -= session.size;
  }

  /** A positive random id. It must be hard to guess, because the id alone gives access to the session. */
  #newId(): number {
    for (;;) {
      const id = this.#options.randomness.uint32() >>> 1;
      if (id !== noSession && !this.#sessions.has(id)) return id;
    }
  }
}

function notifyOne(session: FetchSession, key: string, result: FetchResult | undefined): boolean {
  return result !== undefined && session.notify(key, result);
}
