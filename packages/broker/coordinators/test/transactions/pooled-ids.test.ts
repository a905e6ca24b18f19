import { ErrorCode, pooledId } from '@ottla/base';
import { expect, test } from 'vitest';
import { evictionCheckMs, evictionIdleMsMin, pooledIdExpirationMs } from '../../src/limits.ts';
import { adding, identityOf, newProducer, TransactionRig, timeoutMs } from './rig.ts';

const { NONE, INVALID_PRODUCER_ID_MAPPING, CONCURRENT_TRANSACTIONS } = ErrorCode;
const hex = (index: number): string => index.toString(16).padStart(32, '0');
const pooled = (index: number): string => pooledId('shop-', hex(index));
const smallMemory = () => ({ bytesMax: 100_000, usedBytes: 0, evictableBytes: 0 });
const init = (rig: TransactionRig, transactionalId: string) =>
  rig.ask('init', { transactionalId, ...newProducer, timeoutMs });
const isKnown = (rig: TransactionRig, transactionalId: string) =>
  rig.ask('describe', { transactionalId }) !== undefined;

test('the ids of pools that are gone make room, and their producers stay fenced', () => {
  const rig = new TransactionRig(smallMemory());
  const named = init(rig, 'id');
  const first = init(rig, pooled(0));

  for (let index = 1; index < 1_000; index += 1) {
    expect(init(rig, pooled(index)).error).toBe(NONE);
    rig.wait(1_000);
  }

  expect(rig.timerCount).toBeLessThan(100);
  rig.failOver();
  expect(rig.ask('enlist', { ...adding(first, 0), transactionalId: pooled(0) })).toEqual([INVALID_PRODUCER_ID_MAPPING]);
  expect(rig.ask('enlist', adding(named, 0))).toEqual([NONE]);
});

test('a new id waits until another coordinator of the node has evicted ids, but none with an unfinished transaction', () => {
  const memory = smallMemory();
  const full = new TransactionRig(memory);
  const empty = new TransactionRig(memory);
  full.ask('enlist', { ...adding(init(full, pooled(0)), 0), transactionalId: pooled(0) });
  const ending = { ...identityOf(init(full, pooled(1))), transactionalId: pooled(1) };
  full.ask('end', { ...ending, commit: false, raisesEpoch: true });
  for (let index = 2; index < 100; index += 1) init(full, pooled(index));

  full.wait(evictionIdleMsMin - 1);
  expect(init(empty, pooled(100)).error).toBe(CONCURRENT_TRANSACTIONS);
  full.wait(evictionCheckMs);

  expect(init(empty, pooled(100)).error).toBe(NONE);
  expect([0, 1, 2].map((index) => isKnown(full, pooled(index)))).toEqual([true, true, false]);
});

test('an id expires early only if its pool replaces it unnoticed', () => {
  const rig = new TransactionRig();
  const ids = [pooled(0), 'id.pooled'];
  for (const id of ids) init(rig, id);

  rig.wait(pooledIdExpirationMs);

  expect(ids.map((id) => isKnown(rig, id))).toEqual([false, true]);
});

test('a first init that arrives after its repetition does not fence the only producer', () => {
  const rig = new TransactionRig();
  const request = { ...newProducer, timeoutMs, isOnlyProducer: true };
  const producer = rig.ask('init', request);

  expect(rig.ask('init', request)).toEqual(producer);
  rig.ask('enlist', adding(producer, 0));
  expect(rig.ask('init', request).error).toBe(ErrorCode.PRODUCER_FENCED);

  expect(rig.ask('end', { ...producer, commit: true, raisesEpoch: true }).error).toBe(NONE);
});
