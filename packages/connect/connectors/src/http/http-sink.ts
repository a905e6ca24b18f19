/**
 * Sends records in sequences of requests. The requests of a sequence follow each other, and each key is in only one sequence.
 * The worker does the waiting: it repeats a `put` that threw a `RetriableError`.
 */
import { doubledMs, forEachParallel, partitionOfKey } from '@ottla/base';
import {
  ConnectConfigError,
  DataError,
  isRetriable,
  RetriableError,
  type SinkContext,
  type SinkDryRun,
  type SinkRecord,
} from '@ottla/connect';
import type { DirectSink } from '../fail-after-commit.ts';
import {
  httpSinkBackoffMsMax,
  httpSinkBodyBytesMax,
  httpSinkRecordsMax,
  httpSinkRecordsPerRequestSlot,
} from '../limits.ts';
import { bytesOf, jsonOf } from '../value-text.ts';
import { adviceOnBulkResponse } from './bulk-endpoints.ts';
import { type Outcome, type Request, send } from './request.ts';
import type { Config } from './settings.ts';

interface Batch {
  readonly url: string;
  readonly isDelete: boolean;
  readonly items: { readonly record: SinkRecord; readonly bytes: Buffer }[];
  /** The failed attempts, and those of them that count for `max.retries`. */
  failures: number;
  counted: number;
  /** The end of the last pause of `Retry-After` that it has waited for. */
  waitedUntilMs: number;
}

/** The status of a response whose body has a result for each record. */
const multiStatus = 207;

/** These statuses concern every request, so they must not turn the whole topic into dead letters. */
const adviceByStatus: Readonly<Record<number, string>> = {
  401: 'Check the login.',
  403: 'Check the login and its rights.',
  404: 'Check http.api.url.',
  405: 'Check request.method.',
  407: 'Check the login of the proxy.',
  415: 'Check request.body.format and the header Content-Type.',
};

/**
 * The ends of the pauses that servers have asked for, on the monotonic clock, by connector and origin. They outlive the tasks of this
 * process, so that no restart shortens a pause.
 */
const pauseEnds = new Map<string, number>();

const nullValueReason = 'The value is null. Set behavior.on.null.values.';
const badKeyReason = 'The key is missing or only dots, so it cannot be a part of http.api.url.';

export class HttpSink implements DirectSink {
  readonly batchRecordsMax: number;
  readonly behindAdvice = 'If only the records of each key must stay in order, raise max.in.flight.requests.';
  readonly #config: Config;
  readonly #context: SinkContext;
  readonly #isJson: boolean;
  /** The most records in one request. */
  readonly #itemsMax: number;
  /** Whether records with different keys never share a request. */
  readonly #separatesKeys: boolean;
  /** A repeated `put` must not reject these records again. */
  readonly #rejected = new WeakSet<SinkRecord>();
  /** The batches of the current `put` that are not settled, by sequence. */
  #sequences: Batch[][] = [];
  #current: readonly SinkRecord[] = [];

  constructor(config: Config, context: SinkContext) {
    this.#config = config;
    this.#context = context;
    this.#isJson = config['request.body.format'] === 'json';
    const { 'batch.max.size': size, 'max.in.flight.requests': requestsMax } = config;
    this.#itemsMax = this.#isJson && !config['batch.json.as.array'] ? 1 : size;
    this.#separatesKeys = this.#itemsMax === 1 || config['http.api.url'].includes('${key}');
    const wanted = requestsMax * (this.#separatesKeys ? httpSinkRecordsPerRequestSlot : size);
    this.batchRecordsMax = Math.max(size, 100, Math.min(wanted, httpSinkRecordsMax));
  }

  /** Sends the records. After a failure it starts no further request, and throws once those in flight have ended. */
  async put(records: readonly SinkRecord[]): Promise<void> {
    const isRepeat = records.length === this.#current.length && records.every((one, at) => one === this.#current[at]);
    if (!isRepeat || this.#sequences.every((batches) => batches.length === 0)) {
      this.#sequences = [];
      const sequences: Batch[][] = [];
      for (const some of this.#split(records)) sequences.push(await this.#batchesOf(some));
      // Start the longest sequences first, or a busy key that starts last would delay the whole `put`.
      this.#sequences = sequences.sort((one, other) => other.length - one.length);
    }
    this.#current = records;
    const errors: unknown[] = [];
    await forEachParallel(this.#sequences, this.#config['max.in.flight.requests'], async (batches) => {
      try {
        for (let batch = batches[0]; batch !== undefined && errors.length === 0; batch = batches[0])
          batches.splice(0, 1, ...(await this.#send(batch)));
      } catch (error) {
        errors.push(error);
      }
    });
    if (errors.length > 0) throw errors.reduce((one, other) => (pauseMsOf(other) > pauseMsOf(one) ? other : one));
  }

  unwritten(): SinkRecord[] | undefined {
    const left = new Set(this.#sequences.flat().flatMap(({ items }) => items.map(({ record }) => record)));
    return left.size === 0 ? undefined : this.#current.filter((record) => left.has(record));
  }

  /** The records of each sequence. Keys that can share requests get only as many sequences as they fill. */
  #split(records: readonly SinkRecord[]): Iterable<readonly SinkRecord[]> {
    const requestsMax = this.#config['max.in.flight.requests'];
    if (requestsMax === 1) return [records];
    const count = this.#separatesKeys ? Infinity : Math.min(requestsMax, Math.ceil(records.length / this.#itemsMax));
    const sequences = new Map<string | number, SinkRecord[]>();
    for (const [index, record] of records.entries()) {
      let name: string | number = index % count;
      if (record.key !== null && record.key !== undefined) {
        const key = bytesOf(record.key);
        name = this.#separatesKeys ? key.toString() : partitionOfKey(key, count);
      }
      sequences.getOrInsert(name, []).push(record);
    }
    return sequences.values();
  }

  /** Sends one request. If the server refuses a batch of several records, returns its halves to send next. */
  async #send(batch: Batch): Promise<Batch[]> {
    const { url, isDelete, items } = batch;
    const request = isDelete
      ? { method: 'DELETE', url }
      : { method: this.#config['request.method'], url, body: this.#bodyOf(batch) };
    const outcome = await this.#sendAfterPause(batch, request);
    const { status, text } = outcome;
    if (isDelete && status === 404) return [];
    if (status !== undefined && status >= 200 && status < 300 && status !== multiStatus) {
      const advice = adviceOnBulkResponse(outcome.excerpt ?? '');
      if (advice === undefined) return [];
      throw new ConnectConfigError(`${text}. ${advice}`);
    }
    if (status === undefined || this.#isRetriable(status)) {
      this.#throwIfAttemptsRemain(batch, outcome);
      for (const { record } of items) await this.#reject(record, `${text}, also after max.retries repeats.`);
      return [];
    }
    const concernsKey = status === 404 && this.#config['http.api.url'].includes('${key}');
    const isRedirect = status >= 300 && status < 400;
    const advice = isRedirect ? 'Set http.api.url to the target of the redirect.' : adviceByStatus[status];
    if (advice !== undefined && !concernsKey) throw new ConnectConfigError(`${text}. ${advice}`);
    if (items.length > 1) {
      // The server has stored some of the records, so the halves of the batch would repeat them.
      if (status === multiStatus)
        throw new ConnectConfigError(
          `${text}. Some records of the batch may have failed. Set batch.max.size to 1, so that the sink can tell which, and errors.tolerance to all if it should go on without them.`,
        );
      const half = Math.ceil(items.length / 2);
      return [items.slice(0, half), items.slice(half)].map((part) => ({ ...batch, items: part }));
    }
    for (const { record } of items) await this.#reject(record, `${text}.`);
    return [];
  }

  async #sendAfterPause(batch: Batch, request: Request): Promise<Outcome> {
    const { clock, connector } = this.#context;
    const { origin } = new URL(request.url);
    const key = `${origin} ${connector}`;
    const pauseEndMs = pauseEnds.get(key) ?? -Infinity;
    const retryAfterMs = Math.ceil(pauseEndMs - clock.monotonicMs());
    if (retryAfterMs > 0 && pauseEndMs > batch.waitedUntilMs) {
      batch.waitedUntilMs = pauseEndMs;
      throw new RetriableError(`${origin} has asked for a pause with Retry-After.`, { retryAfterMs });
    }
    pauseEnds.delete(key);
    const outcome = await send(request, this.#config, this.#context);
    if (outcome.retryAfterMs !== undefined && this.#isRetriable(outcome.status ?? 0)) {
      const nowMs = clock.monotonicMs();
      for (const [other, endMs] of pauseEnds) if (endMs <= nowMs) pauseEnds.delete(other);
      batch.waitedUntilMs = nowMs + outcome.retryAfterMs;
      pauseEnds.set(key, Math.max(batch.waitedUntilMs, pauseEnds.get(key) ?? -Infinity));
    }
    return outcome;
  }

  #throwIfAttemptsRemain(batch: Batch, { status, text, retryAfterMs = 0 }: Outcome): void {
    const { 'retry.backoff.ms': firstMs, 'max.retries': retriesMax = Infinity } = this.#config;
    // The worker adds the jitter.
    const pauseMs = doubledMs(firstMs, Math.max(firstMs, httpSinkBackoffMsMax), batch.failures + 1);
    batch.failures += 1;
    if (status !== 429) batch.counted += 1;
    if (batch.counted <= retriesMax)
      throw new RetriableError(`${text}.`, { retryAfterMs: Math.max(pauseMs, retryAfterMs) });
  }

  #isRetriable(status: number): boolean {
    const contains = (range: string): boolean => {
      const [first = '', last = first] = range.split('-');
      return status >= Number(first) && (last === '' || status <= Number(last));
    };
    return status === 429 || this.#config['retry.on.status.codes'].some(contains);
  }

  async #batchesOf(records: readonly SinkRecord[]): Promise<Batch[]> {
    const batches: Batch[] = [];
    let bodyBytes = 0;
    for (const record of records) {
      const isDelete = record.value === null || record.value === undefined;
      const url = isDelete && !(await this.#deletes(record)) ? undefined : await this.#urlOf(record);
      if (url === undefined) continue;
      const item = { record, bytes: bytesOf(this.#isJson ? jsonOf(record.value) : record.value) };
      const last = batches.at(-1);
      bodyBytes += item.bytes.length + 1;
      const fits = last?.url === url && last.items.length < this.#itemsMax && bodyBytes <= httpSinkBodyBytesMax;
      if (fits && !isDelete && !last.isDelete) last.items.push(item);
      else {
        batches.push({ url, isDelete, items: [item], failures: 0, counted: 0, waitedUntilMs: -Infinity });
        bodyBytes = item.bytes.length + 1;
      }
    }
    return batches;
  }

  async #deletes(tombstone: SinkRecord): Promise<boolean> {
    const behavior = this.#config['behavior.on.null.values'];
    if (behavior === 'log') this.#context.logger.info('http.tombstone.skipped', { ...tombstone.origin });
    if (behavior === 'fail') await this.#reject(tombstone, nullValueReason);
    return behavior === 'delete';
  }

  /** Rejects a record whose key would lead to another path. */
  async #urlOf(record: SinkRecord): Promise<string | undefined> {
    const template = this.#config['http.api.url'];
    const key = urlKeyOf(record, template);
    if (key !== undefined)
      return template.replace(/\$\{(topic|key)\}/g, (_, name) =>
        encodeURIComponent(name === 'key' ? key : record.topic),
      );
    await this.#reject(record, badKeyReason);
    return undefined;
  }

  #bodyOf({ items }: Batch): Buffer {
    const { 'batch.prefix': prefix, 'batch.suffix': suffix, 'batch.separator': between } = this.#config;
    const [open, close] = this.#isJson && this.#config['batch.json.as.array'] ? ['[', ']'] : ['', ''];
    const separator = Buffer.from(this.#isJson ? ',' : between);
    const parts = items.flatMap(({ bytes }) => [separator, bytes]).slice(1);
    return Buffer.concat([Buffer.from(prefix + open), ...parts, Buffer.from(close + suffix)]);
  }

  async #reject(record: SinkRecord, reason: string): Promise<void> {
    if (this.#rejected.has(record)) return;
    const behavior = this.#config['behavior.on.error'];
    if (behavior === 'fail') await this.#context.reject(record, new DataError(reason));
    if (behavior === 'log') this.#context.logger.warn('http.record.skipped', { ...record.origin, reason });
    this.#rejected.add(record);
  }
}

/** A dry run checks only null values and keys. Anything else would need a real request. */
export function dryRunOf(config: Config): SinkDryRun {
  return {
    tryRecord: (record) => {
      const behavior = (record.value ?? null) === null ? (config['behavior.on.null.values'] ?? 'ignore') : 'send';
      if (config['behavior.on.error'] !== 'fail' || behavior === 'ignore' || behavior === 'log') return;
      if (behavior === 'fail') throw new DataError(nullValueReason);
      if (urlKeyOf(record, config['http.api.url']) === undefined) throw new DataError(badKeyReason);
    },
  };
}

/** The text for `${key}`. Undefined if it would lead to another path. */
function urlKeyOf({ key }: SinkRecord, template: string): string | undefined {
  const text = template.includes('${key}') ? bytesOf(key ?? '').toString() : 'unused';
  return /^\.{0,2}$/.test(text) ? undefined : text;
}

/** Ranks failures, so that `put` throws the one with the longest pause. An error that cannot be retried ranks highest. */
function pauseMsOf(error: unknown): number {
  return isRetriable(error) ? (error.retryAfterMs ?? 0) : Infinity;
}
