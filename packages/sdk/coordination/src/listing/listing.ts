/** Lists the sessions, elections and locks of all clients, for operators and their tools. */
import { integerOption, textArgument } from '@ottla/client-core';
import type { Age, CandidateDetails, ElectionDetails, SessionDetails } from '@ottla/rpc';
import type { Ask, Caller, ResultOf } from '../calls/caller.ts';

/**
 * The time since an event. If `atLeast` is true, this is a lower bound, because the event happened before the
 * responding node started.
 */
export interface KnownAge {
  readonly ms: number;
  readonly atLeast: boolean;
}

/** A session of any client or broker. */
export interface SessionInfo {
  readonly id: number;
  /** The name that its client set. Default: the client id. */
  readonly owner: string;
  readonly timeoutMs: number;
  readonly age: KnownAge;
  /** The time until the session ends without another keep-alive; undefined if unknown, as in a stale read. */
  readonly remainingMs: number | undefined;
  /** The number of keys that are deleted when the session ends. */
  readonly keys: number;
  /** The number of elections and locks in which it is a candidate. */
  readonly candidacies: number;
}

/** A candidate of an election or lock. */
export interface CandidateInfo {
  /** The value that the candidate set, for example its address. */
  readonly value: Uint8Array;
  /** The id of the candidacy. */
  readonly campaigned: number;
  /** The fencing token; 0 while the candidate waits. */
  readonly token: number;
  /** The time since the candidacy began. */
  readonly age: KnownAge;
  /** The time since it became the leader, or got the lock; undefined while it waits. */
  readonly leads: KnownAge | undefined;
  readonly session: SessionInfo;
}

/** An election or lock with at least one candidate. */
export interface ElectionInfo {
  readonly name: string;
  readonly isLock: boolean;
  /** The leader, or the holder of the lock. */
  readonly leader: CandidateInfo;
  /** The length of the queue behind the leader. */
  readonly waitingCount: number;
  /** The first candidates of the queue, up to the number in the options. */
  readonly waiting: readonly CandidateInfo[];
}

/** The options of `sessions`. */
export interface SessionListOptions {
  /** Only sessions with larger ids. */
  readonly after?: number;
  /** Reads from the connected node's own state, which may be outdated and does not include the remaining times. */
  readonly stale?: boolean;
}

/** The options of `elections`. */
export interface ElectionListOptions {
  /** Lists locks. Default: elections. */
  readonly lock?: boolean;
  /** The prefix of the names. Default: all. */
  readonly prefix?: string;
  /** The number of waiting candidates to return for each election, up to 99. Default: 0. */
  readonly waiting?: number;
  /** Reads from the connected node's own state, which may be outdated and does not include the remaining times. */
  readonly stale?: boolean;
}

/** In the order in which they were opened. */
export async function* listSessions(
  caller: Caller,
  { after = 0, stale = false }: SessionListOptions,
): AsyncGenerator<SessionInfo, void, undefined> {
  let last = integerOption('after', after, 0);
  for (;;) {
    const ask = { kind: 'sessions', value: { after: last, limit: 0, stale } } as const;
    const { sessions, more } = (await pageOf(caller, ask, 'list sessions')).value;
    yield* sessions.map(sessionInfo);
    const end = sessions.at(-1);
    if (!more || end === undefined) return;
    last = end.sessionId;
  }
}

/** The session with this id; undefined if it has ended or never existed. */
export async function findSession(caller: Caller, id: number): Promise<SessionInfo | undefined> {
  const value = { after: integerOption('the id of a session', id, 1) - 1, limit: 1, stale: false };
  const page = await pageOf(caller, { kind: 'sessions', value }, `find session ${id}`);
  const [found] = page.value.sessions;
  return found?.sessionId === id ? sessionInfo(found) : undefined;
}

/** In the order of their names. */
export async function* listElections(
  caller: Caller,
  { lock = false, prefix = '', waiting = 0, stale = false }: ElectionListOptions,
): AsyncGenerator<ElectionInfo, void, undefined> {
  const requested = { locks: lock, prefix: prefix === '' ? '' : textArgument('prefix', prefix), limit: 0, stale };
  const candidates = integerOption('waiting', waiting, 0, 99) + 1;
  let after = '';
  for (;;) {
    const ask = { kind: 'elections', value: { ...requested, candidates, after } } as const;
    const { elections, more } = (await pageOf(caller, ask, `list ${lock ? 'locks' : 'elections'}`)).value;
    yield* elections.flatMap(electionInfo);
    const end = elections.at(-1)?.election;
    if (!more || end === undefined) return;
    after = end.name;
  }
}

async function pageOf<Kind extends 'sessions' | 'elections'>(
  caller: Caller,
  ask: Ask & { readonly kind: Kind },
  about: string,
): Promise<ResultOf<Kind>> {
  return (await caller.call<Kind>(ask.kind, ask, { about, repeatable: true })).result;
}

function electionInfo({ election, candidates, candidateCount }: ElectionDetails): readonly ElectionInfo[] {
  const [leader, ...waiting] = candidates.flatMap(candidateInfo);
  if (leader === undefined || election === undefined) return [];
  return [{ name: election.name, isLock: election.lock, leader, waitingCount: candidateCount - 1, waiting }];
}

function candidateInfo({ candidate, session, age, leads }: CandidateDetails): readonly CandidateInfo[] {
  if (candidate === undefined || session === undefined) return [];
  const { value, campaigned, token } = candidate;
  return [
    {
      value: value.slice(),
      campaigned,
      token,
      age: knownAge(age),
      leads: leads === undefined ? undefined : knownAge(leads),
      session: sessionInfo(session),
    },
  ];
}

function sessionInfo({ sessionId, age, remainingMs, ...rest }: SessionDetails): SessionInfo {
  return { id: sessionId, ...rest, age: knownAge(age), remainingMs };
}

function knownAge(age: Age | undefined): KnownAge {
  return age === undefined ? { ms: 0, atLeast: true } : { ms: age.ms, atLeast: age.atLeast };
}

/** A node of the cluster. */
export interface ClusterNode {
  readonly id: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | undefined;
}
