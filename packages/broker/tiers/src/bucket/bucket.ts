import {
  type ListedObject,
  type ObjectRange,
  type ObjectStore,
  ObjectStoreError,
  type Platform,
  repeat,
  wait,
} from '@ottla/base';
import { cachedDocumentBytesMax, cachedDocumentIdleMsMax, requestMsPerMebibyte, silenceChecks } from '../limits.ts';
import { layoutVersion } from './layout.ts';
import { retryPauseMs } from './retry.ts';

export type BucketPorts = Pick<Platform, 'clock' | 'timers' | 'crc32c' | 'metrics'>;

export interface RetryOptions {
  /** How long a request is repeated while the store is unavailable. Default: only a few times. */
  readonly outageMsMax?: number;
  /** Gets each failure after which a request is repeated, and how long that request has waited so far. */
  readonly onRetry?: ((error: ObjectStoreError, waitedMs: number) => void) | undefined;
}

/** One attempt at a request. */
type Send<Result> = (signal: AbortSignal, progressed: () => void) => Promise<Result>;

interface CachedDocument {
  usedMs: number;
  readonly content: Promise<unknown>;
  bytes: number;
}

/**
 * The requests to the store, with time limits, repetitions and checksums. A document is JSON after a line with the version of the layout
 * and the CRC-32C of that JSON. All methods throw an `ObjectStoreError`.
 */
export class Bucket {
  readonly url: string;
  readonly #store: ObjectStore;
  readonly #ports: BucketPorts;
  readonly #timeoutMs: number;
  readonly #retry: RetryOptions;
  readonly #requests: { add(count: number, labels: { operation: string; outcome: string }): void };
  readonly #traffic: { add(bytes: number, labels: { direction: string }): void };
  readonly #inFlight = new Set<() => void>();
  /** The cache of documents, the least recently used first. */
  readonly #documents = new Map<string, CachedDocument>();
  #documentBytes = 0;
  readonly #closed = new AbortController();
  #wasReached = false;
  /** Counts the failed attempts. It seeds the jitter, so that each pause gets another one. */
  #failures = 0;

  /** An attempt ends when no byte has moved for `timeoutMs`. */
  constructor(store: ObjectStore, ports: BucketPorts, timeoutMs: number, retry: RetryOptions = {}) {
    this.#retry = retry;
    this.url = store.url;
    this.#store = store;
    this.#ports = ports;
    this.#timeoutMs = timeoutMs;
    this.#requests = ports.metrics.counter({
      name: 'ottla_remote_requests_total',
      help: 'Requests to the bucket. The outcome is ok, notFound, alreadyExists, refused, unavailable, damaged or archived.',
      labels: ['operation', 'outcome'],
    });
    this.#traffic = ports.metrics.counter({
      name: 'ottla_remote_transferred_bytes_total',
      help: 'Bytes that were uploaded to the bucket (up) or downloaded from it (down).',
      labels: ['direction'],
    });
  }

  /** Set while the provider announces that it will delete our objects. */
  get expiryProblem(): string | undefined {
    const rule = this.#store.expiry?.rule;
    if (rule === undefined) return undefined;
    return `the lifecycle rule "${rule}" will delete objects in ${this.url} that backups and tiered topics still need`;
  }

  /** Reads a byte of the object behind `expiryProblem`, which ends if its rule was removed. After a failure, the next call tries again. */
  async checkExpiry(): Promise<void> {
    const key = this.#store.expiry?.key;
    if (key !== undefined) await this.#get(key, { position: 0, length: 1 }, (bytes) => bytes).catch(() => undefined);
  }

  get isClosed(): boolean {
    return this.#closed.signal.aborted;
  }

  /** Resolves with whether the store has finished with the parts. After a repetition, the first attempt may still read them. */
  async put(key: string, parts: readonly Uint8Array[], how: 'put' | 'create' = 'put'): Promise<boolean> {
    const bytes = parts.reduce((sum, { length }) => sum + length, 0);
    let attempts = 0;
    await this.#request('put', key, bytes, (...watch) => {
      attempts += 1;
      return this.#store[how](key, parts, ...watch);
    });
    this.#traffic.add(bytes, { direction: 'up' });
    return attempts === 1;
  }

  /** Bytes whose checksum the caller knows. */
  get(key: string, crc: number, range?: ObjectRange): Promise<Uint8Array> {
    return this.#get(key, range, (bytes) => (this.#ports.crc32c(bytes) === crc ? bytes : undefined));
  }

  /** An object whose checksums are unknown, because its list is lost. */
  whole(key: string): Promise<Uint8Array> {
    return this.#get(key, undefined, (bytes) => bytes);
  }

  checksum(bytes: Uint8Array): number {
    return this.#ports.crc32c(bytes);
  }

  encode(content: object): Uint8Array {
    const json = JSON.stringify(content);
    const crc = this.#ports.crc32c(new TextEncoder().encode(json));
    return new TextEncoder().encode(`ottla ${layoutVersion} ${crc}\n${json}`);
  }

  /** Reads a document without the cache. */
  async read<Content>(key: string, range?: ObjectRange): Promise<Content> {
    return (await this.#get(key, range, (bytes) => this.#decode(key, bytes))).content as Content;
  }

  /** Reads a document through the cache. Entries never go stale, because a key is never reused. */
  cached<Content>(key: string, range?: ObjectRange): Promise<Content> {
    const id = `${key}@${range?.position ?? 0}`;
    const known = this.#documents.get(id);
    const entry: CachedDocument = known ?? {
      bytes: 0,
      usedMs: 0,
      content: this.#get(key, range, (bytes) => this.#decode(key, bytes)).then(
        ({ content, bytes }) => {
          if (this.#documents.get(id) === entry) this.#addToCacheSize(entry, bytes);
          return content;
        },
        (error: unknown) => {
          if (this.#documents.get(id) === entry) this.#documents.delete(id);
          throw error;
        },
      ),
    };
    entry.usedMs = this.#ports.clock.monotonicMs();
    this.#documents.delete(id);
    this.#documents.set(id, entry);
    return entry.content as Promise<Content>;
  }

  /** Caches a document that this node has just uploaded, and will need again. */
  remember(key: string, range: ObjectRange, content: object): void {
    const entry = { content: Promise.resolve(content), bytes: 0, usedMs: this.#ports.clock.monotonicMs() };
    this.#documents.set(`${key}@${range.position}`, entry);
    this.#addToCacheSize(entry, range.length);
  }

  /** All keys below a folder, in ascending order. */
  async *keys(folder: string): AsyncGenerator<string> {
    for await (const { key } of this.objects(folder)) yield key;
  }

  /** The same, with their sizes. */
  async *objects(folder: string): AsyncGenerator<ListedObject> {
    for (let page: readonly ListedObject[] = []; ; yield* page) {
      const after = page.at(-1)?.key;
      page = await this.#request('list', folder, 0, (...watch) => this.#store.list(folder, after, ...watch));
      if (page.length === 0) return;
    }
  }

  delete(key: string): Promise<void> {
    return this.#request('delete', key, 0, (...watch) => this.#store.delete(key, ...watch));
  }

  pause(delayMs: number): Promise<void> {
    return wait(this.#ports.timers, delayMs);
  }

  /** Requests in flight and later ones fail. */
  close(): void {
    this.#closed.abort();
    for (const giveUp of this.#inFlight) giveUp();
    this.#store.close();
  }

  #addToCacheSize(entry: CachedDocument, bytes: number): void {
    entry.bytes = bytes;
    this.#documentBytes += bytes;
    for (const [id, oldest] of this.#documents) {
      if (this.#documentBytes <= cachedDocumentBytesMax && entry.usedMs - oldest.usedMs < cachedDocumentIdleMsMax)
        return;
      this.#documents.delete(id);
      this.#documentBytes -= oldest.bytes;
    }
  }

  #decode(key: string, bytes: Uint8Array): { readonly content: unknown; readonly bytes: number } | undefined {
    const json = bytes.subarray(bytes.indexOf(10) + 1);
    const [word, version, crc] = new TextDecoder().decode(bytes.subarray(0, bytes.length - json.length)).split(/\s/);
    if (word !== 'ottla' || Number(crc) !== this.#ports.crc32c(json)) return undefined;
    if (Number(version) === layoutVersion)
      return { content: JSON.parse(new TextDecoder().decode(json)), bytes: bytes.length };
    const sentence = `${this.url}/${key} has layout ${version}, and this version reads ${layoutVersion}; unless it is damaged, use the version that wrote it`;
    // The checksum does not cover the version, so treat it as damage. One changed digit in a claim must not stop the backup.
    throw new ObjectStoreError('damaged', sentence);
  }

  #get<Result>(
    key: string,
    range: ObjectRange | undefined,
    verify: (bytes: Uint8Array) => Result | undefined,
  ): Promise<Result> {
    return this.#request('get', key, 0, async (...watch) => {
      const bytes = await this.#store.get(key, range, ...watch);
      this.#traffic.add(bytes.length, { direction: 'down' });
      const result = verify(bytes);
      if (result !== undefined) return result;
      const { position = 0, length = 1 } = range ?? {};
      const fault =
        bytes.length < length
          ? `is cut off before byte ${position + length}`
          : `has a wrong checksum after byte ${position}`;
      throw new ObjectStoreError('damaged', `${this.url}/${key} ${fault}`);
    });
  }

  async #request<Result>(operation: string, key: string, sentBytes: number, send: Send<Result>): Promise<Result> {
    const { outageMsMax = 0, onRetry } = this.#retry;
    const timeoutMs = this.#timeoutMs + Math.floor((sentBytes / 2 ** 20) * requestMsPerMebibyte);
    const past = { attempts: 0, damagedAttempts: 0, waitedMs: 0 };
    const waited = (ms: number): void => {
      past.waitedMs += ms;
    };
    for (;;) {
      try {
        const result = await this.#untilSilent(timeoutMs, `cannot ${operation} ${this.url}/${key}`, send, waited);
        this.#requests.add(1, { operation, outcome: 'ok' });
        this.#wasReached = true;
        return result;
      } catch (error) {
        if (!(error instanceof ObjectStoreError) || this.isClosed) throw error;
        this.#requests.add(1, { operation, outcome: error.code });
        past.attempts += 1;
        if (error.code === 'damaged') past.damagedAttempts += 1;
        this.#failures += 1;
        const jitter = this.#ports.crc32c(new TextEncoder().encode(`${this.#failures} ${key}`)) / 2 ** 32;
        const pauseMs = retryPauseMs({ ...past, error, jitter, wasReached: this.#wasReached }, outageMsMax);
        if (pauseMs === undefined) throw error;
        onRetry?.(error, past.waitedMs);
        waited(pauseMs);
        await wait(this.#ports.timers, pauseMs, this.#closed.signal);
      }
    }
  }

  /** Makes one attempt, and aborts it after `timeoutMs` without progress. `waited` gets each interval without progress. */
  #untilSilent<Result>(
    timeoutMs: number,
    what: string,
    send: Send<Result>,
    waited: (ms: number) => void,
  ): Promise<Result> {
    const { timers } = this.#ports;
    const request = new AbortController();
    const checkMs = timeoutMs / silenceChecks;
    let silentChecks = 0;
    // -1, because the interval that ends with the next check has had progress, and must not count as silent.
    const progressed = (): void => {
      silentChecks = -1;
    };
    return new Promise((resolve, reject) => {
      const ended = (): void => {
        silenceWatch.stop();
        this.#inFlight.delete(giveUp);
      };
      const giveUp = (): void => {
        ended();
        const reason = this.isClosed ? 'the node is stopping' : `no response within ${timeoutMs} ms`;
        reject(new ObjectStoreError('unavailable', `${what}: ${reason}`));
        request.abort();
      };
      const silenceWatch = repeat(timers, checkMs, () => {
        silentChecks += 1;
        if (silentChecks > 0) waited(checkMs);
        if (silentChecks === silenceChecks) giveUp();
      });
      this.#inFlight.add(giveUp);
      if (this.isClosed) giveUp();
      else void send(request.signal, progressed).then(resolve, reject).finally(ended);
    });
  }
}

/** Whether the object is missing or damaged, so that waiting does not help. */
export function isLost(error: unknown): boolean {
  return error instanceof ObjectStoreError && (error.code === 'notFound' || error.code === 'damaged');
}
