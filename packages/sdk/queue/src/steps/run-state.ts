/** What the journal and the inbox of one job contain, and what follows from them for each call of its handler. It does no I/O. */
import type { Begun, Done, Entry, Message } from '../journal/entries.ts';
import { childSubject, signalSubject } from '../records/step-values.ts';

/** A call with an outcome. A handler gets the outcomes by rising `order`. */
export interface Outcome {
  readonly entry: Done;
  readonly order: number;
}

interface Received {
  readonly index: number;
  readonly message: Message;
}

export class RunState {
  /** The number of entries, and the characters of their JSON. */
  readonly size = { entries: 0, chars: 0 };
  /** The version of the worker that has written the first entry, and the highest one. */
  readonly versions: { first: number | undefined; highest: number } = { first: undefined, highest: 0 };
  /** The subjects that wake the job, by the last entry. */
  parkedOn: readonly string[] = [];
  /** The length of the inbox, as far as it was read. */
  messageCount = 0;
  /** Whether a stored outcome, or the next one, depends on the inbox. */
  usesInbox = false;
  readonly #begun = new Map<string, Begun>();
  readonly #done = new Map<string, Outcome>();
  /** For children that were reset: their failures below this index of the inbox are outdated. */
  readonly #resetAt = new Map<string, number>();
  readonly #usedSignals = new Set<number>();
  readonly #signalIds = new Set<string>();
  readonly #bySubject = new Map<string, Received[]>();

  apply(entry: Entry, chars: number): void {
    this.size.entries += 1;
    this.size.chars += chars;
    this.versions.first ??= entry.version;
    this.versions.highest = Math.max(this.versions.highest, entry.version);
    this.parkedOn = entry.type === 'parked' ? entry.subjects : [];
    if (entry.type === 'begun') {
      this.#begun.set(entry.name, entry);
      this.usesInbox ||= entry.kind === 'waitFor' || entry.kind === 'children';
    } else if (entry.type === 'done') {
      this.#done.set(entry.name, { entry, order: this.size.entries });
      if (entry.used !== undefined) this.#usedSignals.add(entry.used);
    } else if (entry.type === 'reset') for (const name of entry.names) this.#reset(name);
  }

  /** A step gets new attempts. Children are not added again, but awaited again, because they may have been redriven too. */
  #reset(name: string): void {
    const messages = this.#done.get(name)?.entry.messages;
    if (messages === undefined) this.#begun.delete(name);
    else this.#resetAt.set(name, messages);
    this.#done.delete(name);
  }

  /** Takes the next message of the inbox. */
  receive(message: Message): void {
    const { subject, id } = message;
    const received = { index: this.messageCount++, message };
    if (id !== undefined) {
      const key = JSON.stringify([subject, id]);
      if (this.#signalIds.has(key)) return;
      this.#signalIds.add(key);
    }
    const others = this.#bySubject.get(subject);
    if (others === undefined) this.#bySubject.set(subject, [received]);
    else others.push(received);
  }

  begun(name: string): Begun | undefined {
    return this.#begun.get(name);
  }

  outcome(name: string): Outcome | undefined {
    return this.#done.get(name);
  }

  /** The oldest unused signal with one of these names. One that was sent after the deadline is left for a later wait. */
  nextSignal(names: readonly string[], untilMs: number): (Received & { readonly name: string }) | undefined {
    const isOpen = ({ index, message }: Received): boolean =>
      !this.#usedSignals.has(index) && (message.sentMs ?? 0) <= untilMs;
    const found = names.flatMap((name) => {
      const received = this.#bySubject.get(signalSubject(name))?.find(isOpen);
      return received === undefined ? [] : { ...received, name };
    });
    return found.sort((one, other) => one.index - other.index)[0];
  }

  /**
   * The outcome of each child by the first messages of the inbox; undefined if it has not ended. A child reports again if its worker has
   * died, or if it was redriven. Its first success counts, and otherwise its first failure.
   */
  childOutcomes(name: string, messageCount: number = this.messageCount): (Message | undefined)[] {
    const resetAt = this.#resetAt.get(name) ?? 0;
    return (this.#begun.get(name)?.children?.ids ?? []).map((_, child) => {
      const reports = this.#bySubject.get(childSubject(name, child))?.filter(({ index }) => index < messageCount) ?? [];
      const success = reports.find(({ message }) => message.error === undefined);
      return (success ?? reports.find(({ index }) => index >= resetAt))?.message;
    });
  }

  /** The names of the calls that have failed, from this one on. */
  failedFrom(name: string): string[] {
    const first = this.#done.get(name)?.order ?? Infinity;
    return [...this.#done.values()].flatMap(({ entry, order }) =>
      entry.error !== undefined && order >= first ? entry.name : [],
    );
  }
}
