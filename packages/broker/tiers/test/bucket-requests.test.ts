import { type ObjectStore, StoreThrottledError, silentMetrics } from '@ottla/base';
import { nodeCrc32c } from '@ottla/platform-node';
import { type ObjectFate, VirtualObjectStore, VirtualTime } from '@ottla/testing';
import { expect, test } from 'vitest';
import { Bucket } from '../src/bucket/bucket.ts';
import { probeBucket } from '../src/bucket/probe.ts';
import { cachedDocumentIdleMsMax, restoreOutageMsMax, throttledMsMax } from '../src/limits.ts';

const content = Uint8Array.of(1, 2, 3);
const timeoutMs = 1000;

/** A store that can also throttle, send slowly, and ignore the condition of a write. */
class PoorStore extends VirtualObjectStore {
  readonly time: VirtualTime;
  readonly #startMs: number;
  throttledUntilMs = 0;
  /** The pauses between the pieces of a download. */
  gapsMs: readonly number[] = [];
  overwrites = false;
  reads = 0;

  constructor(time = new VirtualTime()) {
    super(time.timers);
    this.time = time;
    this.#startMs = time.clock.monotonicMs();
    this.objects.set('a', content);
  }

  get elapsedMs(): number {
    return this.time.clock.monotonicMs() - this.#startMs;
  }

  override async get(...[key, range, , progressed]: Parameters<ObjectStore['get']>): Promise<Uint8Array> {
    this.reads += 1;
    if (this.elapsedMs < this.throttledUntilMs) throw new StoreThrottledError('slow down');
    for (const gapMs of this.gapsMs) {
      await new Promise<void>((resolve) => void this.time.timers.after(gapMs, resolve));
      progressed?.();
    }
    return super.get(key, range);
  }

  override create(key: string, parts: readonly Uint8Array[]): Promise<void> {
    return this.overwrites ? this.put(key, parts) : super.create(key, parts);
  }

  bucket(outageMsMax = 0): Bucket {
    const ports = { clock: this.time.clock, timers: this.time.timers, crc32c: nodeCrc32c, metrics: silentMetrics };
    return new Bucket(this, ports, timeoutMs, { outageMsMax });
  }

  read(bucket = this.bucket()): Promise<Uint8Array> {
    return this.time.settle(bucket.get('a', nodeCrc32c(content), { position: 0, length: 3 }));
  }
}

test('a download may take a hundred timeouts while bytes arrive, and ends at one silence', async () => {
  const store = new PoorStore();
  store.gapsMs = Array.from({ length: 110 }, () => timeoutMs - 1);

  expect(await store.read()).toEqual(content);
  expect(store.reads).toBe(1);

  store.gapsMs = [10, 1.3 * timeoutMs];
  await expect(store.read()).rejects.toThrow('no response within 1000 ms');
});

test('a node outlasts throttling with few requests, but not forever', async () => {
  const store = new PoorStore();
  store.throttledUntilMs = throttledMsMax;

  expect(await store.read()).toEqual(content);
  expect(store.reads).toBeLessThan(12);

  store.throttledUntilMs = Infinity;
  await expect(store.read()).rejects.toThrow('slow down');
});

test.each(['fails', 'hangs'] as const)('a restore waits for minutes if the store %s', async (fault) => {
  const store = new PoorStore();
  const bucket = store.bucket(restoreOutageMsMax);
  await store.read(bucket);

  store.fate = () => (store.elapsedMs < 9 * 60_000 ? { fault } : {});
  expect(await store.read(bucket)).toEqual(content);

  store.fate = () => ({ fault });
  await expect(store.read(bucket)).rejects.toMatchObject({ code: 'unavailable' });
  expect(store.elapsedMs).toBeLessThan(20 * 60_000);
});

test('a restore does not wait for a server that has never responded', async () => {
  const store = new PoorStore();
  store.fate = () => ({ fault: 'fails' });

  await expect(store.read(store.bucket(restoreOutageMsMax))).rejects.toThrow('no response');
  expect(store.reads).toBe(3);
});

test('one wrong byte after failed attempts is no damage, and a short object is', async () => {
  const store = new PoorStore();
  const faults: ObjectFate['fault'][] = ['fails', 'fails', 'corrupts'];
  store.fate = () => ({ fault: faults.shift() });

  expect(await store.read()).toEqual(content);

  store.objects.set('a', new Uint8Array(0));
  await expect(store.read()).rejects.toMatchObject({
    code: 'damaged',
    message: 'virtual://bucket/a is cut off before byte 3',
  });
});

test('the probe tolerates a lost response, and refuses a server that ignores conditional writes', async () => {
  const store = new PoorStore();
  const faults: ObjectFate['fault'][] = ['losesResponse'];
  store.fate = () => ({ fault: faults.shift() });
  const probe = (): Promise<void> => store.time.settle(probeBucket(store.bucket(), 'name', nodeCrc32c));

  await probe();
  store.overwrites = true;

  await expect(probe()).rejects.toThrow('ignores conditional writes');
  expect([...store.objects.keys()]).toEqual(['a']);
});

test('a document leaves the cache when nobody has used it for a while', async () => {
  const store = new PoorStore();
  const bucket = store.bucket();
  for (const key of ['idle', 'used', 'new']) store.objects.set(key, bucket.encode({ key }));
  const downloads = async (...keys: string[]): Promise<number> => {
    store.reads = 0;
    for (const key of keys) expect(await store.time.settle(bucket.cached(key))).toEqual({ key });
    return store.reads;
  };
  await downloads('used', 'idle');

  await store.time.advance(cachedDocumentIdleMsMax);

  expect([await downloads('used', 'new', 'used'), await downloads('idle')]).toEqual([1, 1]);
});
