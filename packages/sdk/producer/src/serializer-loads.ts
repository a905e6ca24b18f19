/**
 * Holds the calls of `send` whose serializers must load something first, such as a schema id. Later calls for the same topic wait
 * behind them, so that records keep their order. Other topics are not delayed.
 */
import type { Timer } from '@ottla/base';
import {
  backoff,
  type ClientPlatform,
  detach,
  errorOfLoad,
  keepValue,
  type OttlaClientError,
  type RecordPart,
  type Serializer,
  TimedOutError,
  takeSnapshot,
} from '@ottla/client-core';
import type { ProducerSettings } from './options.ts';
import type { SendOptions } from './outbox-sends.ts';
import type { ProducerRecord } from './record.ts';

/** A record before validation. Invalid ones pass through here, and `prepare` rejects them later. */
type AnyRecord = ProducerRecord<unknown, unknown> | null | undefined;

/** One call of `send` or `sendMany`. */
interface Waiting {
  /** Serializes the records and offers them to their batches. */
  readonly proceed: () => void;
  readonly reject: (error: unknown) => void;
  readonly topics: readonly string[];
  readonly timer: Timer;
}

/** The load for a topic. It is in flight, or in the pause before the next attempt. */
interface Load {
  attempts: number;
  pause?: Timer;
  failure?: OttlaClientError;
}

export class SerializerLoads {
  readonly #keys: Serializer<never>;
  readonly #values: Serializer<never>;
  readonly #settings: ProducerSettings;
  readonly #platform: ClientPlatform;
  readonly #waiting = new Set<Waiting>();
  /** The number of waiting calls for each topic. */
  readonly #counts = new Map<string, number>();
  readonly #loads = new Map<string, Load>();
  #emptied: (() => void)[] = [];

  constructor(
    serializers: { readonly keySerializer: Serializer<never>; readonly valueSerializer: Serializer<never> },
    settings: ProducerSettings,
    platform: ClientPlatform,
  ) {
    this.#keys = serializers.keySerializer;
    this.#values = serializers.valueSerializer;
    this.#settings = settings;
    this.#platform = platform;
  }

  /** Whether a call with these records must be held. Starts the loads that it needs. */
  mustWait(records: readonly AnyRecord[]): boolean {
    let mustWait = false;
    let last: unknown;
    for (const record of records) {
      const topic = record?.topic;
      if (topic === last || !isTopic(topic)) continue;
      last = topic;
      if (this.#counts.has(topic) || this.#loads.has(topic) || this.#start(topic, { attempts: 0 })) mustWait = true;
    }
    return mustWait;
  }

  /** `proceed` gets the records and options as they are now, because the application may change its objects as soon as `send` has returned. */
  hold<Given extends AnyRecord>(
    records: readonly Given[],
    options: SendOptions | undefined,
    proceed: (records: readonly Given[], options?: SendOptions) => void,
    reject: (error: unknown) => void,
  ): void {
    const topics = [...new Set(records.map((record) => record?.topic))].filter(isTopic);
    const kept = records.map((record) => this.#snapshotRecord(record));
    const given = Object(options) as SendOptions;
    const own = { ...given, signal: given.signal, ...('db' in given && { db: given.db }) };
    const timer = this.#platform.timers.after(this.#settings.maxBlockMs, () => this.#expire(waiting));
    const waiting: Waiting = {
      proceed: () =>
        proceed(
          kept.map((record) => record()),
          own,
        ),
      reject,
      topics,
      timer,
    };
    this.#waiting.add(waiting);
    for (const topic of topics) this.#counts.set(topic, (this.#counts.get(topic) ?? 0) + 1);
  }

  /** Resolves when no call is waiting. */
  whenEmpty(): Promise<void> {
    if (this.#waiting.size === 0) return Promise.resolve();
    return new Promise((resolve) => {
      this.#emptied.push(resolve);
    });
  }

  /** Rejects all waiting calls. */
  close(error: OttlaClientError): void {
    for (const waiting of this.#waiting) this.#remove(waiting).reject(error);
  }

  #snapshotRecord<Given extends AnyRecord>(record: Given): () => Given {
    if (typeof record !== 'object' || record === null) return () => record;
    // A spread alone would miss the getters of a class.
    const { topic, partition, timestamp, key, value, headers, ...rest } = record;
    const kept = {
      ...rest,
      topic,
      partition,
      timestamp,
      key: keepValue(this.#keys, key, topic, 'key'),
      value: keepValue(this.#values, value, topic, 'value'),
    };
    const restoreHeaders = takeSnapshot(headers);
    return () => ({ ...kept, headers: restoreHeaders() }) as Given;
  }

  /** Starts the loads for a topic. False if the serializers need none. */
  #start(topic: string, load: Load): boolean {
    const ofKey = loadOf(this.#keys, topic, 'key');
    const ofValue = loadOf(this.#values, topic, 'value');
    if (ofKey === undefined && ofValue === undefined) return false;
    this.#loads.set(topic, load);
    detach(
      this.#platform.timers,
      Promise.all([ofKey, ofValue]).then(
        () => this.#loaded(topic, load),
        (thrown: unknown) => this.#failed(topic, load, errorOfLoad(thrown, topic)),
      ),
    );
    return true;
  }

  #loaded(topic: string, load: Load): void {
    if (this.#loads.get(topic) !== load) return;
    this.#loads.delete(topic);
    this.#release();
  }

  #failed(topic: string, load: Load, error: OttlaClientError): void {
    if (this.#loads.get(topic) !== load) return;
    if (!error.retriable) {
      for (const waiting of this.#waiting) if (waiting.topics.includes(topic)) this.#remove(waiting).reject(error);
      this.#loads.delete(topic);
      this.#release();
      return;
    }
    load.attempts += 1;
    load.failure = error;
    const { retryBackoffMs: backoffMs, retryBackoffMaxMs: backoffMsMax } = this.#settings;
    const { timers, randomness, logger } = this.#platform;
    if (load.attempts === 1) logger.warn('producer.serializer.waiting', { topic, error: error.message });
    const pauseMs = backoff({
      attempts: load.attempts,
      backoffMs,
      backoffMsMax,
      chance: randomness.uint32() / 2 ** 32,
    });
    load.pause = timers.after(pauseMs, () => {
      if (!this.#start(topic, load)) this.#loaded(topic, load);
    });
  }

  #release(): void {
    const blocked = new Set(this.#loads.keys());
    for (const waiting of this.#waiting) {
      if (waiting.topics.some((topic) => blocked.has(topic))) {
        for (const topic of waiting.topics) blocked.add(topic);
        continue;
      }
      try {
        this.#remove(waiting).proceed();
      } catch (thrown) {
        waiting.reject(thrown);
      }
    }
  }

  #expire(waiting: Waiting): void {
    const cause = waiting.topics.map((topic) => this.#loads.get(topic)?.failure).find((error) => error !== undefined);
    const message = `the serializer for ${waiting.topics.join(', ')} was not ready within maxBlockMs (${this.#settings.maxBlockMs} ms)`;
    this.#remove(waiting).reject(
      new TimedOutError(`${message}: ${cause?.message ?? 'it is still loading'}`, { cause }),
    );
    // Only a call for several topics can have delayed calls that need no load.
    if (waiting.topics.length > 1) this.#release();
  }

  /** A load ends with the last call that waits for it. */
  #remove(waiting: Waiting): Waiting {
    waiting.timer.cancel();
    this.#waiting.delete(waiting);
    for (const topic of waiting.topics) {
      const left = (this.#counts.get(topic) ?? 1) - 1;
      this.#counts.set(topic, left);
      if (left > 0) continue;
      this.#counts.delete(topic);
      this.#loads.get(topic)?.pause?.cancel();
      this.#loads.delete(topic);
    }
    if (this.#waiting.size > 0) return waiting;
    for (const resolve of this.#emptied) resolve();
    this.#emptied = [];
    return waiting;
  }
}

function isTopic(topic: unknown): topic is string {
  return typeof topic === 'string' && topic !== '';
}

function loadOf(serializer: Serializer<never>, topic: string, part: RecordPart): Promise<void> | undefined {
  try {
    return serializer.loadToSerialize?.(topic, part);
  } catch (thrown) {
    return Promise.reject(errorOfLoad(thrown, topic));
  }
}
