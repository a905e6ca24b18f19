/**
 * Function calls between two processes, such as a node and its HTTP routes. Calls arrive in their order. They travel in batches of a bounded
 * weight, and each side sends one batch and handles one batch per turn of its event loop. So neither can hold the loop of the other.
 */
import { setImmediate } from 'node:timers';
import { messageOf } from '@ottla/base';
import { RegistryError } from '@ottla/registry';
import { linkBatchesAheadMax, linkBatchWeightMax, linkCallWeight, linkHeavyCallsPerTurnMax } from './limits.ts';

/** A call, or its result or error. A call with the id 0 gets no reply. */
type Frame =
  | { readonly kind: 'call'; readonly id: number; readonly name: string; readonly value: readonly unknown[] }
  | { readonly kind: 'result'; readonly id: number; readonly value: unknown }
  | { readonly kind: 'error'; readonly id: number; readonly value: string; readonly code: RegistryCode | undefined };
type RegistryCode = RegistryError['code'];

export interface Batch {
  readonly frames: readonly Frame[];
  /** The batches with frames that the sender has handled since its last batch. */
  readonly handled: number;
}

/** With `node --watch`, Node sends messages of its own on the same channel. */
export const isBatch = (message: unknown): message is Batch =>
  Array.isArray((message as Partial<Batch> | null)?.frames);

/** Calls `sent` when the batch has left this side. */
export type Send = (batch: Batch, sent: () => void) => void;

type Functions<Side> = { readonly [Name in keyof Side]: (...parameters: never) => unknown };

/** `Other` has the functions of the other side. Their parameters and results must not be changed after they were passed. */
export class Link<Other extends Functions<Other>> {
  readonly #send: Send;
  readonly #heavyFunctions: ReadonlySet<string>;
  readonly #pending = new Map<number, Omit<PromiseWithResolvers<never>, 'promise'>>();
  readonly #outbox: Frame[] = [];
  readonly #inbox: Batch['frames'][] = [];
  #servedFunctions: Readonly<Record<string, (...parameters: readonly unknown[]) => unknown>> = {};
  #lastId = 0;
  /** Batches that the other side has not reported as handled. */
  #batchesInFlight = 0;
  #unreportedBatches = 0;
  #isSending = false;
  #isHandling = false;
  #closedBy: Error | undefined;

  /** `heavy` names the functions that may start some milliseconds of work, whatever the size of their parameters. */
  constructor(send: Send, heavy: readonly (keyof Other & string)[] = []) {
    this.#send = send;
    this.#heavyFunctions = new Set(heavy);
  }

  /** Adds functions that the other side may call. */
  serve<Own extends Functions<Own>>(own: Own): void {
    this.#servedFunctions = { ...this.#servedFunctions, ...(own as object) };
  }

  /** Calls a function of the other side. A `RegistryError` that it throws keeps its class; other errors keep only their message. */
  ask<Name extends keyof Other & string>(
    name: Name,
    ...value: Parameters<Other[Name]>
  ): Promise<Awaited<ReturnType<Other[Name]>>> {
    if (this.#closedBy !== undefined) return Promise.reject(this.#closedBy);
    return new Promise((resolve, reject) => {
      this.#lastId += 1;
      this.#pending.set(this.#lastId, { resolve, reject });
      this.#queue({ kind: 'call', id: this.#lastId, name, value });
    });
  }

  /** Calls a function without waiting for it. */
  tell<Name extends keyof Other & string>(name: Name, ...value: Parameters<Other[Name]>): void {
    this.#queue({ kind: 'call', id: 0, name, value });
  }

  receive({ frames, handled }: Batch): void {
    if (this.#closedBy !== undefined) return;
    this.#batchesInFlight -= handled;
    if (this.#outbox.length > 0) this.#sendSoon();
    if (frames.length > 0) this.#inbox.push(frames);
    if (!this.#isHandling) this.#handleNext();
  }

  /** Fails the open calls and all later ones. */
  close(reason: Error): void {
    this.#closedBy ??= reason;
    this.#inbox.length = 0;
    this.#outbox.length = 0;
    for (const pending of this.#pending.values()) pending.reject(reason);
    this.#pending.clear();
  }

  #queue(frame: Frame): void {
    if (this.#closedBy !== undefined) return;
    this.#outbox.push(frame);
    this.#sendSoon();
  }

  #sendSoon(): void {
    if (this.#isSending) return;
    this.#isSending = true;
    setImmediate(() => this.#sendNext());
  }

  #sendNext(): void {
    let [count, weight] = [0, 0];
    for (const frame of this.#outbox) {
      if (weight >= linkBatchWeightMax || this.#batchesInFlight >= linkBatchesAheadMax) break;
      const isHeavy = frame.kind === 'call' && this.#heavyFunctions.has(frame.name);
      weight += weightOf(frame.value) + (isHeavy ? linkBatchWeightMax / linkHeavyCallsPerTurnMax : linkCallWeight);
      count += 1;
    }
    this.#isSending = this.#closedBy === undefined && (count > 0 || this.#mustReport);
    if (!this.#isSending) return;
    const batch = { frames: this.#outbox.splice(0, count), handled: this.#unreportedBatches };
    this.#unreportedBatches = 0;
    this.#batchesInFlight += Math.min(count, 1);
    this.#send(batch, () => setImmediate(() => this.#sendNext()));
  }

  get #mustReport(): boolean {
    return this.#unreportedBatches >= linkBatchesAheadMax / 2;
  }

  #handleNext(): void {
    const batch = this.#inbox.shift();
    this.#isHandling = batch !== undefined;
    if (batch === undefined) return;
    setImmediate(() => this.#handleNext());
    this.#unreportedBatches += 1;
    if (this.#mustReport) this.#sendSoon();
    for (const frame of batch) {
      if (frame.kind === 'call') void this.#run(frame.id, frame.name, frame.value);
      else this.#settle(frame);
    }
  }

  async #run(id: number, name: string, parameters: readonly unknown[]): Promise<void> {
    try {
      const value = await this.#servedFunctions[name]?.(...parameters);
      if (id !== 0) this.#queue({ kind: 'result', id, value });
    } catch (error) {
      const code = error instanceof RegistryError ? error.code : undefined;
      if (id !== 0) this.#queue({ kind: 'error', id, value: messageOf(error), code });
    }
  }

  #settle(frame: Exclude<Frame, { kind: 'call' }>): void {
    const pending = this.#pending.get(frame.id);
    this.#pending.delete(frame.id);
    if (frame.kind === 'result') pending?.resolve(frame.value as never);
    else
      pending?.reject(frame.code === undefined ? new Error(frame.value) : new RegistryError(frame.code, frame.value));
  }
}

/** Estimates the size of a value in bytes. */
export function weightOf(value: unknown): number {
  if (typeof value === 'string') return 16 + value.length;
  if (ArrayBuffer.isView(value)) return value.byteLength;
  if (typeof value !== 'object' || value === null) return 16;
  return Object.values(value).reduce((sum: number, part) => sum + weightOf(part), 16);
}
