import type { Admission } from '@ottla/admission';
import { ErrorCode, outcome, type ProtocolOutcome, success } from '@ottla/base';
import { type Caller, clusterResource } from '@ottla/login';
import {
  type Candidate,
  candidatesOf,
  type ElectionId,
  type ElectionSummary,
  electionsOf,
  hasCapability,
  type KeyList,
  type KeyQuery,
  type KeyState,
  keyAt,
  listKeys,
  type MetadataAccess,
  type MetadataImage,
  noMetadataLeader,
  type ReplyTo,
  type Revision,
  type SessionId,
  type SessionState,
  sessionsBehind,
  type TransactReply,
  type Watch,
  type WatchFilter,
} from '@ottla/metadata-core';
import { failure, isBrokerOwner, type Submitted } from '@ottla/partitions';
import { usesPrefix } from '../declared-uses.ts';
import { requestIdUserCharsMax } from '../limits.ts';
import { schedulesPrefix } from '../schedules/stored-schedule.ts';
import type { ServiceContext } from '../service-context.ts';
import {
  type CoordinationCommand,
  electionResource,
  keyResource,
  type Right,
  rightsOf,
  sessionsOf,
  watchRights,
} from './coordination-rights.ts';

export type CoordinationContext = ServiceContext<'metadata' | 'admission'>;

/** The options of a read. A `stale` one uses this node's metadata as it is, without catching up with the leader first. */
interface Read {
  readonly stale: boolean;
}

/** The result of a read, with the image that it is from. */
export type Found<Value> = Submitted<{ readonly image: MetadataImage; readonly value: Value }>;

/** Authorizes and serves etcd-like coordination: keys, elections, locks and sessions. A session belongs to the user who opened it. */
export class CoordinationService {
  readonly #metadata: MetadataAccess;
  readonly #admission: Admission;

  constructor({ metadata, admission }: CoordinationContext) {
    this.#metadata = metadata;
    this.#admission = admission;
  }

  /** Submits a command. An empty `requestId` means none. */
  async change<Command extends CoordinationCommand>(
    caller: Caller,
    command: Command,
    requestId: string,
  ): Promise<Submitted<ReplyTo<Command>>> {
    const { isEnforced } = this.#admission.authorizer;
    let refusal = isEnforced ? this.#commandRefusal(caller, command) : undefined;
    if (isEnforced && refusal === undefined && this.#hasNewerSessionId(sessionsOf(command)))
      refusal = await this.#afterCatchingUp(sessionsOf(command), () => this.#commandRefusal(caller, command));
    refusal ??= this.#reservedForBrokersRefusal(command);
    if (refusal !== undefined) return failure(refusal);
    const foreign = command.kind === 'endSessions' ? this.#sessionsOfOthers(caller, command.sessionIds) : [];
    const { kind, name: user } = caller.principal;
    const owned = command.kind === 'openSession' && kind !== 'anonymous' ? { ...command, user } : command;
    const result = await this.#metadata.submit(owned, requestId === '' ? {} : { requestId: scoped(caller, requestId) });
    if (result.kind !== 'committed') return failure(result.outcome);
    for (const session of foreign) this.#admission.audit.changed(caller, 'session.close', { session });
    if (!isEnforced || !('results' in result.reply)) return { ok: true, reply: result.reply };
    return { ok: true, reply: { ...result.reply, results: this.#hideUnreadableValues(caller, result.reply) } };
  }

  async keepAlive(caller: Caller, session: SessionId): Promise<ProtocolOutcome> {
    const check = (): ProtocolOutcome | undefined => this.#useRefusal(caller, session);
    const { isEnforced } = this.#admission.authorizer;
    let refusal = isEnforced ? check() : undefined;
    if (isEnforced && refusal === undefined && this.#hasNewerSessionId([session]))
      refusal = await this.#afterCatchingUp([session], check);
    if (refusal !== undefined) return refusal;
    if (this.#isBrokerSession(session)) return brokersSession;
    const sign = await this.#metadata.keepAlive(session);
    if (sign === 'alive') return success;
    return sign === 'notLeader' ? noMetadataLeader : sessionGone(session);
  }

  key(caller: Caller, request: Read & { readonly path: string }): Promise<Found<KeyState | undefined>> {
    return this.#read(caller, request, [['read', keyResource(request.path)]], (image) => keyAt(image, request.path));
  }

  /** The keys that the caller may read, or with `keysOnly` may describe. */
  keys(caller: Caller, request: Read & KeyQuery & { readonly keysOnly: boolean }): Promise<Found<KeyList>> {
    const operation = request.keysOnly ? 'describe' : 'read';
    const includes = (path: string): boolean => this.#admission.permits(caller, operation, keyResource(path));
    return this.#read(caller, request, [], (image) => {
      const { keys, more } = listKeys(image, { ...request, includes });
      return { keys: request.keysOnly ? keys.map(withoutValue) : keys, more };
    });
  }

  candidates(
    caller: Caller,
    request: Read & { readonly election: ElectionId; readonly limit: number },
  ): Promise<Found<readonly Candidate[]>> {
    const { election, limit } = request;
    const rights: Right[] = [['describe', electionResource(election)]];
    return this.#read(caller, request, rights, (image) => candidatesOf(image, election, limit));
  }

  /** The elections or locks that the caller may describe. */
  elections(
    caller: Caller,
    request: Read & Parameters<typeof electionsOf>[1],
  ): Promise<Found<Iterable<ElectionSummary>>> {
    const admission = this.#admission;
    return this.#read(caller, request, [], function* (image) {
      for (const election of electionsOf(image, request))
        if (admission.permits(caller, 'describe', { kind: request.purpose, name: election.name })) yield election;
    });
  }

  /** The caller's own sessions, or all if the caller may describe the cluster. */
  sessions(
    caller: Caller,
    request: Read & { readonly after: number; readonly limit: number },
  ): Promise<Found<readonly SessionState[]>> {
    const seesAll = this.#admission.permits(caller, 'describe', clusterResource);
    const seesOwn = this.#mayOpenSessions(caller);
    const includes = (session: SessionState): boolean => seesAll || (seesOwn && isOwn(caller, session));
    return this.#read(caller, request, [], (image) => sessionsBehind(image, request.after, request.limit, includes));
  }

  /** The reason why the caller may not, or no longer, have this watch. */
  watchRefusal(caller: Caller, filter: WatchFilter): ProtocolOutcome | undefined {
    return this.#refusal(caller, watchRights(filter));
  }

  /** A watch that omits the keys that the caller may not read. Undefined if there are too many watches. */
  watch(caller: Caller, filter: WatchFilter, after: Revision, ready: () => void): Submitted<Watch | undefined> {
    const refusal = this.watchRefusal(caller, filter);
    if (refusal !== undefined) return failure(refusal);
    const watch = this.#metadata.watch(filter, after, ready);
    if (watch === undefined || !this.#admission.authorizer.isEnforced) return { ok: true, reply: watch };
    const filtered: Watch = {
      get hasLostLeader() {
        return watch.hasLostLeader;
      },
      take: () => {
        const batch = watch.take();
        const keys = batch?.keys.filter(({ path }) => this.#admission.permits(caller, 'read', keyResource(path)));
        return batch && keys && { ...batch, keys };
      },
      close: () => watch.close(),
    };
    return { ok: true, reply: filtered };
  }

  async #read<Value>(
    caller: Caller,
    { stale }: Read,
    rights: readonly Right[],
    read: (image: MetadataImage) => Value,
  ): Promise<Found<Value>> {
    if (!stale && !(await this.#metadata.caughtUp())) return failure(noMetadataLeader);
    const image = this.#metadata.image();
    const refusal = this.#refusal(caller, rights);
    return refusal === undefined ? { ok: true, reply: { image, value: read(image) } } : failure(refusal);
  }

  #refusal(caller: Caller, rights: readonly Right[]): ProtocolOutcome | undefined {
    let refusal: ProtocolOutcome | undefined;
    for (const [operation, resource] of rights) refusal ??= this.#admission.refusal(caller, operation, resource);
    return refusal;
  }

  #commandRefusal(caller: Caller, command: CoordinationCommand): ProtocolOutcome | undefined {
    if (command.kind === 'openSession') return this.#sessionRefusal(caller);
    let refusal = this.#refusal(caller, rightsOf(command, this.#metadata.image().coordination.revision));
    for (const session of sessionsOf(command)) refusal ??= this.#useRefusal(caller, session);
    return refusal;
  }

  /** Refuses a session to a caller who may write no key, lock or election, unless it is an administrator. */
  #sessionRefusal(caller: Caller): ProtocolOutcome | undefined {
    const { authorizer } = this.#admission;
    if (this.#mayOpenSessions(caller)) return undefined;
    const mayAlter = authorizer.authorize(caller, 'alter', clusterResource);
    return mayAlter ? undefined : authorizer.denial(caller, 'write', 'any key, lock or election');
  }

  #mayOpenSessions(caller: Caller): boolean {
    return heldKinds.some((kind) => this.#admission.authorizer.permitsAny(caller, 'write', kind));
  }

  /** The error if the caller may not use this session. Only administrators may use that of another user. */
  #useRefusal(caller: Caller, id: SessionId): ProtocolOutcome | undefined {
    const session = this.#metadata.image().coordination.sessions.get(id);
    const refusal = this.#sessionRefusal(caller);
    if (refusal !== undefined || session === undefined || isOwn(caller, session)) return refusal;
    const denial = this.#admission.refusal(caller, 'alter', clusterResource);
    return denial && outcome(denial.code, `Session ${id} belongs to another user. ${denial.message}`);
  }

  #sessionsOfOthers(caller: Caller, ids: readonly SessionId[]): readonly SessionId[] {
    return ids.filter((id) => {
      const session = this.#metadata.image().coordination.sessions.get(id);
      return session !== undefined && !isOwn(caller, session);
    });
  }

  /** Whether a session is newer than this node's image, so that its user is unknown. The id of a session is a revision. */
  #hasNewerSessionId(sessions: readonly SessionId[]): boolean {
    const revision: number = this.#metadata.image().coordination.revision;
    return sessions.some((id) => id > revision);
  }

  async #afterCatchingUp(
    sessions: readonly SessionId[],
    check: () => ProtocolOutcome | undefined,
  ): Promise<ProtocolOutcome | undefined> {
    if (!(await this.#metadata.caughtUp())) return noMetadataLeader;
    return this.#hasNewerSessionId(sessions) ? sessionGone(Math.max(...sessions)) : check();
  }

  #reservedForBrokersRefusal(command: CoordinationCommand): ProtocolOutcome | undefined {
    if (command.kind === 'openSession') return isBrokerOwner(command.owner) ? reservedOwner : undefined;
    if (command.kind === 'transact') {
      const writes = [...command.operations, ...command.otherwise].filter(({ kind }) => kind !== 'get');
      const changesUses = writes.some(({ path }) => path.startsWith(usesPrefix));
      if (changesUses && hasCapability(this.#metadata.image(), 'declaredUses')) return reservedUse;
      return writes.some(({ path }) => path.startsWith(schedulesPrefix)) ? reservedKey : undefined;
    }
    return sessionsOf(command).some((session) => this.#isBrokerSession(session)) ? brokersSession : undefined;
  }

  #isBrokerSession(session: SessionId): boolean {
    return isBrokerOwner(this.#metadata.image().coordination.sessions.get(session)?.owner ?? '');
  }

  /** Removes the values that the caller may not read from a transaction's results. `write` or `delete` must not reveal a previous value. */
  #hideUnreadableValues(caller: Caller, { results }: TransactReply): TransactReply['results'] {
    return results.map((result) => {
      if (this.#admission.permits(caller, 'read', keyResource(result.path))) return result;
      const { key, previous } = result;
      return { ...result, key: key && withoutValue(key), previous: previous && withoutValue(previous) };
    });
  }
}

const heldKinds = ['key', 'lock', 'election'] as const;

function isOwn({ principal }: Caller, { user, owner }: SessionState): boolean {
  if (principal.kind === 'anonymous') return user === undefined && !isBrokerOwner(owner);
  return user !== undefined && (user === principal.name || user === principal.formerName);
}

/** Prefixes the request id with the user. A repeated request gets the stored reply, so users must not share ids. */
function scoped({ principal }: Caller, requestId: string): string {
  if (principal.kind === 'anonymous' && !requestId.includes('\0')) return requestId;
  return `${principal.name.slice(0, requestIdUserCharsMax)}\0${requestId}`;
}

const noValue = new Uint8Array(0);

function withoutValue(key: KeyState): KeyState {
  return { ...key, value: noValue };
}

function sessionGone(session: number): ProtocolOutcome {
  const message = `session ${session} does not exist or has ended, and its keys and locks are gone: open a new session and start again`;
  return { code: ErrorCode.FENCED_MEMBER_EPOCH, message };
}

const brokersSession: ProtocolOutcome = {
  code: ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  message: 'the session belongs to a broker, and only that broker may use or close it: open your own session',
};

const reservedOwner: ProtocolOutcome = {
  code: ErrorCode.INVALID_REQUEST,
  message: 'owner names that begin with "broker " are reserved for brokers; choose another name',
};

const reservedKey: ProtocolOutcome = {
  code: ErrorCode.INVALID_REQUEST,
  message: `keys below ${schedulesPrefix} are schedules; change them with "ottla schedule", or choose another path`,
};

const reservedUse: ProtocolOutcome = {
  code: ErrorCode.INVALID_REQUEST,
  message: `keys below ${usesPrefix} are uses of topics; remove them with "ottla topic forget-uses", or choose another path`,
};
