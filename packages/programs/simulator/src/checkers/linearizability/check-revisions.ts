/**
 * A second check of a history, without a search. The revisions in the responses give the order of the calls. This order
 * must agree with real time over all keys, and each response must show its keys as the writes up to its revision left
 * them. Stale reads are checked too: they may return an old state, but not a wrong one.
 */
import { type CallOperation, describeCall, type KeyCall, mayWrite } from './key-call.ts';
import { hasWritten, type Observation, observationsOf, revisionsSeen, writersOf } from './revisions-seen.ts';

/** Returns one sentence for each violation. */
export function checkRevisions(history: readonly KeyCall[]): readonly string[] {
  const calls = [...history].sort((one, other) => one.calledAt - other.calledAt);
  const seen = revisionsSeen(calls);
  return [
    ...checkUniqueRevisions(calls, seen),
    ...checkRealTimeOrder(calls),
    ...new ObservedKeysCheck(calls, seen).problems(),
  ];
}

/** Two writes never have the same revision. */
function checkUniqueRevisions(calls: readonly KeyCall[], seen: ReadonlyMap<number, number>): readonly string[] {
  const owners = new Map<number, number>();
  const problems: string[] = [];
  for (const [number, revision] of seen) {
    const call = calls[number];
    if (call === undefined || !hasWritten(call)) continue;
    const other = owners.get(revision);
    if (other !== undefined)
      problems.push(`two writes are at revision ${revision}: ${textOf(calls[other])} and ${textOf(call)}`);
    owners.set(revision, number);
  }
  return problems;
}

interface Ended {
  readonly at: number;
  readonly call: KeyCall;
  readonly revision: number;
}

/** A call that began after the end of another one has no lower revision, and a write has a higher one. */
function checkRealTimeOrder(calls: readonly KeyCall[]): readonly string[] {
  const evaluated = calls.filter((call) => call.request.kind === 'transact' || !call.request.stale);
  const ended = evaluated.flatMap((call) => (call.returned === undefined ? [] : [endedOf(call, call.returned)]));
  ended.sort((one, other) => one.at - other.at);
  const problems: string[] = [];
  let next = 0;
  let highest: Ended | undefined;
  for (const call of evaluated) {
    for (; (ended[next]?.at ?? Number.POSITIVE_INFINITY) < call.calledAt; next += 1)
      if ((ended[next]?.revision ?? 0) > (highest?.revision ?? -1)) highest = ended[next];
    const revision = call.returned?.answer.revision;
    if (revision === undefined || highest === undefined) continue;
    if (revision < highest.revision || (revision === highest.revision && hasWritten(call)))
      problems.push(`${textOf(call)} began after the end of ${textOf(highest.call)}, which is later by its revision`);
  }
  return problems;
}

function endedOf(call: KeyCall, { at, answer: result }: NonNullable<KeyCall['returned']>): Ended {
  return { at, call, revision: result.revision };
}

/** A write of one key: its value, or undefined after a deletion. */
interface Change {
  readonly revision: number;
  readonly value: string | undefined;
}

class ObservedKeysCheck {
  readonly #calls: readonly KeyCall[];
  readonly #writers: ReadonlyMap<string, number>;
  /** The changes with a known revision, by path and in order. */
  readonly #changes = new Map<string, Change[]>();
  /** Calls that may have deleted a key, at an unknown time, by path. */
  readonly #maybeDeleted = new Map<string, KeyCall[]>();

  constructor(calls: readonly KeyCall[], seen: ReadonlyMap<number, number>) {
    this.#calls = calls;
    this.#writers = writersOf(calls);
    for (const [number, call] of calls.entries()) this.#note(call, seen.get(number));
    for (const changes of this.#changes.values()) changes.sort((one, other) => one.revision - other.revision);
  }

  problems(): readonly string[] {
    return this.#calls.flatMap((call) =>
      observationsOf(call).flatMap((observation) => this.#problemOf(call, observation)),
    );
  }

  #note(call: KeyCall, revision: number | undefined): void {
    if (!mayWrite(call.request)) return;
    const { operations, otherwise } = call.request;
    const result = call.returned?.answer;
    const isKnown = result?.kind === 'transact' && revision !== undefined;
    const chosen = isKnown ? (result.held ? operations : otherwise) : [];
    for (const operation of chosen) this.#noteChange(operation, revision ?? 0);
    if (isKnown) return;
    for (const operation of [...operations, ...otherwise]) {
      if (operation.kind === 'delete') this.#maybeDeleted.getOrInsert(operation.path, []).push(call);
      // Another client has read the value that this call wrote, so its revision is known.
      if (operation.kind === 'put' && revision !== undefined) this.#noteSeenPut(call, operation, revision);
    }
  }

  #noteChange(operation: CallOperation, revision: number): void {
    if (operation.kind === 'get') return;
    const value = operation.kind === 'put' ? operation.value : undefined;
    this.#changes.getOrInsert(operation.path, []).push({ revision, value });
  }

  /** A transaction without a response may have run either list. So its puts are certain only if it has one list. */
  #noteSeenPut(call: KeyCall, operation: CallOperation, revision: number): void {
    const isOnly = mayWrite(call.request) && call.request.otherwise.length === 0;
    if (isOnly) this.#noteChange(operation, revision);
  }

  /** Compares one key in a response with the last known write up to the response's revision. Returns at most one problem. */
  #problemOf(call: KeyCall, { path, view, upTo }: Observation): readonly string[] {
    const last = lastUpTo(this.#changes.get(path) ?? [], upTo);
    if (view === null) {
      if (last?.value === undefined || this.#mayBeGone(path, call)) return [];
      return [`${textOf(call)} does not see ${path}, which was written at ${last.revision}`];
    }
    const writer = this.#writers.get(view.value);
    if (writer === undefined) return [`${textOf(call)} sees "${view.value}" in ${path}, which was never written`];
    if (view.modRevision > upTo) return [`${textOf(call)} sees a write of revision ${view.modRevision}: the future`];
    if (last !== undefined && last.revision > view.modRevision)
      return [`${textOf(call)} sees ${path} as of ${view.modRevision}, and not its change at ${last.revision}`];
    if (last !== undefined && last.revision === view.modRevision && last.value !== view.value)
      return [
        `${textOf(call)} sees "${view.value}" in ${path}, of revision ${view.modRevision} that left something else`,
      ];
    const begun = this.#calls[writer];
    if (call.returned !== undefined && begun !== undefined && begun.calledAt > call.returned.at)
      return [`${textOf(call)} sees a write that had not started: ${textOf(begun)}`];
    return [];
  }

  #mayBeGone(path: string, reader: KeyCall): boolean {
    const endedAt = reader.returned?.at ?? Number.POSITIVE_INFINITY;
    return (this.#maybeDeleted.get(path) ?? []).some(({ calledAt }) => calledAt <= endedAt);
  }
}

function lastUpTo(changes: readonly Change[], revision: number): Change | undefined {
  return changes.findLast((change) => change.revision <= revision);
}

function textOf(call: KeyCall | undefined): string {
  return call === undefined ? 'a call' : `[${describeCall(call)}]`;
}
