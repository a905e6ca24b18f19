/** What the journal and the inbox of one job contain, and what follows from them for each call of its handler. It does no I/O. */
import {
  type AddedJobs,
  type Begun,
  closedSubject,
  type Done,
  type Entry,
  type EntryStamp,
  fenceVersion,
  type Message,
  type Parked,
  type Reset,
} from '../journal/entries.ts';
import { childSubject, signalNameOf, signalSubject } from '../records/step-values.ts';
import type { Signal } from '../step-job.ts';

/** A call with an outcome. A handler gets the outcomes by rising `order`. */
export interface Outcome {
  readonly entry: Done & EntryStamp;
  readonly order: number;
}

export interface Received {
  /** Its index in the inbox. */
  readonly index: number;
  /** By the clock of its sender. */
  readonly atMs: number;
  readonly message: Message;
}

export class RunState {
  /** The number of entries, how many of them only list a running step, and the characters of their JSON. */
  readonly size = { entries: 0, listings: 0, chars: 0 };
  /** The version of the worker that has written the first entry, and the highest one. */
  readonly versions: { first: number | undefined; highest: number } = { first: undefined, highest: 0 };
  /** The last entry, if it is of this type. */
  parked: Parked | undefined;
  /** Whether the last entry starts a wait or parks the job. After any other, the handler may have left its open waits behind. */
  endsWithWait = false;
  /** Set while the last entry is that of the job's death. */
  death: Reset['death'];
  /** Whether the job has died with a failed step, so that a worker gets it only after a redrive. */
  hasDied = false;
  /** The length of the inbox, as far as it was read. */
  messageCount = 0;
  /** Whether a stored outcome, or the next one, depends on the inbox. */
  usesInbox = false;
  /** Whether the handler has called `waitFor`. */
  awaitsSignals = false;
  isFenced = false;
  /** Whether the journal has announced the message `closed`. */
  isClosing = false;
  /** The message of the inbox after which no signal is accepted. */
  closed: Received | undefined;
  /** The time of a cancellation with `cleanUp`. */
  cancelledMs: number | undefined;
  /** Whether the handler has got that cancellation, so that its later calls clean up. */
  isCleaningUp = false;
  #areSignalsReturned = false;
  readonly #begun = new Map<string, Begun>();
  readonly #done = new Map<string, Outcome>();
  /** The names in `#done` whose order is not decided. */
  readonly #unordered = new Set<string>();
  /** For children that were reset: their failures below this index of the inbox are outdated. */
  readonly #resetAt = new Map<string, number>();
  readonly #usedSignals = new Set<number>();
  readonly #signalIds = new Set<string>();
  readonly #bySubject = new Map<string, Received[]>();

  apply(entry: Entry, chars: number): void {
    this.size.entries += 1;
    this.size.chars += chars;
    this.#applyStamp(entry);
    this.parked = entry.type === 'parked' ? entry : undefined;
    this.endsWithWait = entry.type === 'parked' || entry.type === 'begun';
    this.death = entry.type === 'reset' ? entry.death : undefined;
    if (entry.type === 'begun') this.#applyBegun(entry);
    else if (entry.type === 'done') this.#applyDone(entry);
    else if (entry.type === 'cancel') this.cancelledMs ??= entry.atMs;
    else if (entry.type === 'reset') {
      this.hasDied = true;
      for (const name of entry.names) this.#reset(name);
    }
  }

  #applyStamp({ type, version, format, closed }: Entry): void {
    if (version === fenceVersion) this.isFenced = true;
    else if (type !== 'stopped') {
      this.versions.first ??= version;
      this.versions.highest = Math.max(this.versions.highest, version);
    }
    // A worker of 0.10.0 has given these outcomes to the handler in the order of the journal, so that order stays.
    if (format === undefined) this.#unordered.clear();
    this.isClosing ||= closed === true;
  }

  #applyBegun(entry: Begun): void {
    const { name, kind, running } = entry;
    this.#begun.set(name, entry);
    if (running !== undefined) this.size.listings += 1;
    this.awaitsSignals ||= kind === 'waitFor';
    this.usesInbox ||= kind === 'waitFor' || kind === 'children' || kind === 'closeSignals';
  }

  #applyDone(entry: Done & EntryStamp): void {
    this.#done.set(entry.name, { entry, order: this.size.entries });
    if (entry.unordered === true) this.#unordered.add(entry.name);
    else this.#unordered.delete(entry.name);
    if (entry.used !== undefined) this.#usedSignals.add(entry.used);
    if (entry.cancelled === true) this.isCleaningUp = true;
    else if (entry.kind === 'closeSignals') this.#areSignalsReturned = true;
  }

  /** A step gets new attempts. Children are not added again, but awaited again, because they may have been redriven too. */
  #reset(name: string): void {
    const messages = this.#done.get(name)?.entry.messages;
    if (messages === undefined) this.#begun.delete(name);
    else this.#resetAt.set(name, messages);
    this.#done.delete(name);
    this.#unordered.delete(name);
  }

  /** Takes the next message of the inbox. `storedMs` is the time of its record. */
  receive(message: Message, storedMs: number): void {
    const { subject, id, sentMs = storedMs } = message;
    const received = { index: this.messageCount++, atMs: sentMs, message };
    if (subject === closedSubject) this.closed ??= received;
    if (this.closed !== undefined && signalNameOf(subject) !== undefined) return;
    if (id !== undefined) {
      const key = JSON.stringify([subject, id]);
      if (this.#signalIds.has(key)) return;
      this.#signalIds.add(key);
    }
    this.#bySubject.getOrInsert(subject, []).push(received);
  }

  begun(name: string): Begun | undefined {
    return this.#begun.get(name);
  }

  /** Undefined until the outcome has its position in the order. */
  outcome(name: string): Outcome | undefined {
    return this.#unordered.has(name) ? undefined : this.#done.get(name);
  }

  /** The outcome of a step that has ended after its handler was stopped. */
  unordered(name: string): Done | undefined {
    return this.#unordered.has(name) ? this.#done.get(name)?.entry : undefined;
  }

  /** The oldest unused signal with one of these names. One that was sent after the deadline is left for a later wait. */
  nextSignal(names: readonly string[], untilMs: number): (Received & { readonly name: string }) | undefined {
    if (this.#areSignalsReturned) return undefined;
    const isOpen = ({ index, atMs }: Received): boolean => !this.#usedSignals.has(index) && atMs <= untilMs;
    const found = names.flatMap((name) => {
      const received = this.#bySubject.get(signalSubject(name))?.find(isOpen);
      return received === undefined ? [] : { ...received, name };
    });
    return found.sort((one, other) => one.index - other.index)[0];
  }

  /** The accepted signals that no `waitFor` has used, the oldest first. `closeSignals` returns them. */
  remainingSignals(): Signal[] {
    const remaining = [...this.#bySubject].flatMap(([subject, all]) => {
      const name = signalNameOf(subject);
      if (name === undefined) return [];
      return all.filter(({ index }) => !this.#usedSignals.has(index)).map((received) => ({ ...received, name }));
    });
    return remaining
      .sort((one, other) => one.index - other.index)
      .map(({ name, message }) => ({ name, value: message.value }));
  }

  /** The accepted signals that the handler has not got in any way. */
  unusedSignals(): Signal[] {
    return this.#areSignalsReturned ? [] : this.remainingSignals();
  }

  /**
   * The outcome of each child; undefined if it has not ended. A child reports again if its worker has died, or if it was redriven. Its first
   * success counts, and otherwise its first failure. With `done`, they are the outcomes that the worker of that entry has seen.
   */
  childOutcomes(name: string, done?: Done & EntryStamp): (Received | undefined)[] {
    const resetAt = this.#resetAt.get(name) ?? 0;
    const messageCount = done?.messages ?? this.messageCount;
    const readsLostParts = done === undefined || done.format !== undefined;
    const isSuccess = ({ message }: Received): boolean =>
      message.error === undefined || (readsLostParts && message.lost !== undefined);
    return (this.#begun.get(name)?.children?.ids ?? []).map((_, child) => {
      const reports = this.#bySubject.get(childSubject(name, child))?.filter(({ index }) => index < messageCount) ?? [];
      const success = reports.find(isSuccess);
      if (success?.message.error !== undefined)
        return { ...success, message: { ...success.message, error: undefined } };
      return success ?? reports.find(({ index }) => index >= resetAt);
    });
  }

  /** The children that a cancellation reaches: those that are not detached, and not known to have ended. */
  attachedChildren(): AddedJobs[] {
    return [...this.#begun.values()].flatMap(({ name, children }) => {
      if (children === undefined || children.detached === true) return [];
      const outcomes = this.childOutcomes(name);
      return { ...children, ids: children.ids.filter((_, index) => outcomes[index] === undefined) };
    });
  }

  /** The names of the calls that have failed, from this one on. */
  failedFrom(name: string): string[] {
    const first = this.#done.get(name)?.order ?? Infinity;
    return [...this.#done.values()].flatMap(({ entry, order }) =>
      entry.error !== undefined && entry.cancelled !== true && order >= first ? entry.name : [],
    );
  }
}
