import type { JobAdmin, JobEvent } from '@ottla/admin';
import type { Timer } from '@ottla/base';
import { readJson, writeJsonReporting } from '@ottla/base';
import { type ClientPlatform, detach, reasonOf } from '@ottla/client-core';
import { leaderCheckMs, partitionCountAgeMsMax } from '../limits.ts';

/**
 * An event from a queue. `missed` means that the queue dropped events before this process read them, or that its topic
 * was restored.
 */
export type QueueEvent<Result = unknown> =
  (JobEvent & { readonly result: Result | undefined }) | { readonly type: 'missed' };
export type QueueListener<Result = unknown> = (event: QueueEvent<Result>) => unknown;

/** The reads of all partitions, from a first listener until none is left. */
interface Reading {
  /** The partitions below this number have a loop. */
  partitions: number;
  timer?: Timer;
}

/** Reads the events of a queue for all listeners of this process. After a lost connection or leader it continues where it was. */
export class EventFeed {
  readonly #jobs: JobAdmin;
  readonly #platform: ClientPlatform;
  readonly #queue: string;
  readonly #listeners = new Set<QueueListener>();
  /** The timers of loops that pause after an error. */
  readonly #pauses = new Set<Timer>();
  /** These two are set together. A loop of another reading ends. */
  #reading: Reading | undefined;
  #started: Promise<void> | undefined;
  #isClosed = false;

  constructor(jobs: JobAdmin, platform: ClientPlatform, queue: string) {
    this.#jobs = jobs;
    this.#platform = platform;
    this.#queue = queue;
  }

  /** Resolves when the listener gets all later events. */
  async add(listener: QueueListener): Promise<void> {
    if (this.#isClosed) return;
    this.#listeners.add(listener);
    this.#started ??= this.#start();
    await this.#started;
  }

  /** The reading continues for some seconds, because a program often waits for one result after another. */
  delete(listener: QueueListener): void {
    this.#listeners.delete(listener);
  }

  /** A `listen` that is still in flight starts no reading after this. */
  close(): void {
    this.#isClosed = true;
    this.#stop();
  }

  /** Removes all listeners. */
  #stop(): void {
    for (const timer of [this.#reading?.timer, ...this.#pauses]) timer?.cancel();
    this.#pauses.clear();
    this.#listeners.clear();
    this.#reading = undefined;
    this.#started = undefined;
  }

  async #start(): Promise<void> {
    const reading: Reading = { partitions: 0 };
    this.#reading = reading;
    try {
      reading.partitions = await this.#jobs.partitionCount();
      const pages = await Promise.all(
        Array.from({ length: reading.partitions }, (_, partition) => this.#jobs.events(partition)),
      );
      for (const [partition, page] of pages.entries())
        detach(this.#platform.timers, this.#follow(reading, partition, page));
      this.#checkLater(reading);
    } catch (error) {
      this.#stop();
      throw error;
    }
  }

  #checkLater(reading: Reading): void {
    if (this.#reading !== reading) return;
    reading.timer = this.#platform.timers.after(partitionCountAgeMsMax, () => {
      if (this.#listeners.size === 0) this.#stop();
      else detach(this.#platform.timers, this.#followNewPartitions(reading));
    });
  }

  async #followNewPartitions(reading: Reading): Promise<void> {
    // The loops of the known partitions report a cluster that does not respond.
    const count = await this.#jobs.partitionCount().catch(() => 0);
    for (; reading.partitions < count; reading.partitions += 1)
      detach(this.#platform.timers, this.#follow(reading, reading.partitions, { sequence: 0 }));
    this.#checkLater(reading);
  }

  async #follow(
    reading: Reading,
    partition: number,
    from: { readonly sequence: number; readonly lifeId?: string | undefined },
  ): Promise<void> {
    let { sequence, lifeId } = from;
    try {
      while (this.#reading === reading) {
        const page = await this.#jobs.events(partition, sequence);
        if (this.#reading !== reading) return;
        if (page.hasMissed || page.lifeId !== (lifeId ?? page.lifeId)) this.#emit({ type: 'missed' });
        for (const event of page.events) this.#emit(event);
        ({ sequence, lifeId } = page);
      }
    } catch (error) {
      if (this.#reading !== reading) return;
      this.#warn('queue.events.failed', error);
      const timer = this.#platform.timers.after(leaderCheckMs.usual, () => {
        this.#pauses.delete(timer);
        detach(this.#platform.timers, this.#follow(reading, partition, { sequence, lifeId }));
      });
      this.#pauses.add(timer);
    }
  }

  #emit(event: QueueEvent): void {
    for (const listener of this.#listeners)
      detach(
        this.#platform.timers,
        Promise.try(() => listener(copyOfEvent(event))).catch((thrown: unknown) =>
          this.#warn('queue.listener.failed', thrown),
        ),
      );
  }

  #warn(event: string, thrown: unknown): void {
    this.#platform.logger.warn(event, { queue: this.#queue, reason: reasonOf(thrown) });
  }
}

/** Each listener, and each caller of `result`, may change the value that it gets. Results and progress are JSON. */
export function copyOfEvent<Event extends object>(event: Event): Event {
  const copy = { ...event } as Record<string, unknown>;
  for (const name of ['result', 'progress'])
    if (typeof copy[name] === 'object')
      copy[name] = readJson(writeJsonReporting(copy[name], () => undefined) as string);
  return copy as Event;
}
