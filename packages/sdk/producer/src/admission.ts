/**
 * Holds records that cannot be added to a batch yet, because the buffer is full or the topic is unknown. The order is
 * first in, first out for each topic, so waiting does not reorder records.
 */
import type { Timer, Timers } from '@ottla/base';
import { type OttlaClientError, RequestFailedError } from '@ottla/client-core';
import type { RecordOwner } from './batching/waiters.ts';
import { copyRecordBytes, type PreparedRecord } from './prepare.ts';

/** Why a record was not added to a batch. Undefined: it was added, or it has failed permanently. */
export type Obstacle = 'room' | 'metadata' | undefined;

/** Successive records of one call for one topic. They began to wait together, so they share a timer. */
interface Waiting {
  /** Never empty. */
  readonly records: PreparedRecord[];
  readonly owner: RecordOwner;
  readonly timer: Timer;
}

export interface AdmissionParts {
  readonly timers: Timers;
  readonly maxBlockMs: number;
  /** Adds a record to a batch, if possible. */
  readonly admit: (prepared: PreparedRecord, owner: RecordOwner) => Obstacle;
  /** The error for a record that waited too long. */
  readonly expired: (topic: string) => OttlaClientError;
}

export class Admission {
  readonly #parts: AdmissionParts;
  readonly #waiting = new Map<string, Waiting[]>();
  #emptied: PromiseWithResolvers<void> | undefined;

  constructor(parts: AdmissionParts) {
    this.#parts = parts;
  }

  get isEmpty(): boolean {
    return this.#waiting.size === 0;
  }

  /** The topics of the waiting records. */
  topics(): Iterable<string> {
    return this.#waiting.keys();
  }

  offer(prepared: PreparedRecord, owner: RecordOwner): void {
    const queue = this.#waiting.get(prepared.topic);
    if (queue === undefined && this.#admit(prepared, owner) === undefined) return;
    copyRecordBytes(prepared);
    const last = queue?.at(-1);
    if (last?.owner === owner) {
      last.records.push(prepared);
      return;
    }
    const { topic } = prepared;
    const waiting: Waiting = {
      records: [prepared],
      owner,
      timer: this.#parts.timers.after(this.#parts.maxBlockMs, () => this.#expire(topic, waiting)),
    };
    if (queue === undefined) this.#waiting.set(topic, [waiting]);
    else queue.push(waiting);
  }

  /** Resolves when no record is waiting. */
  whenEmpty(): Promise<void> {
    return this.isEmpty ? Promise.resolve() : (this.#emptied ??= Promise.withResolvers()).promise;
  }

  /** Something has changed: adds the records that can be added. */
  retry(): void {
    for (const [topic, queue] of this.#waiting) {
      let admitted = 0;
      for (const { records, owner, timer } of queue) {
        const blocked = records.findIndex((prepared) => this.#admit(prepared, owner) !== undefined);
        if (blocked >= 0) {
          records.splice(0, blocked);
          break;
        }
        timer.cancel();
        admitted += 1;
      }
      queue.splice(0, admitted);
      if (queue.length === 0) this.#waiting.delete(topic);
    }
    this.#notify();
  }

  /** Rejects all waiting records. */
  close(error: OttlaClientError): void {
    const all = [...this.#waiting.values()].flat();
    this.#waiting.clear();
    for (const waiting of all) fail(waiting, error);
    this.#notify();
  }

  #admit(prepared: PreparedRecord, owner: RecordOwner): Obstacle {
    if (prepared.signal?.aborted !== true) return this.#parts.admit(prepared, owner);
    owner.failed(new RequestFailedError('the send was aborted'));
    return undefined;
  }

  #expire(topic: string, waiting: Waiting): void {
    const queue = this.#waiting.get(topic) ?? [];
    const at = queue.indexOf(waiting);
    if (at < 0) return;
    queue.splice(at, 1);
    if (queue.length === 0) this.#waiting.delete(topic);
    fail(waiting, this.#parts.expired(topic));
    this.#notify();
  }

  #notify(): void {
    if (!this.isEmpty) return;
    this.#emptied?.resolve();
    this.#emptied = undefined;
  }
}

/** The owner counts the results of its records, so it gets the error once for each. */
function fail({ records, owner, timer }: Waiting, error: OttlaClientError): void {
  timer.cancel();
  for (let left = records.length; left > 0; left -= 1) owner.failed(error);
}
