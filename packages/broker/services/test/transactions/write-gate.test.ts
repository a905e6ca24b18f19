/** INV-TXN-3: a transactional write is admitted only if a marker will follow it. */
import { ErrorCode } from '@ottla/base';
import type { Partition } from '@ottla/partitions';
import type { EnlistPartitionsRequest, EnlistPartitionsResponse } from '@ottla/rpc';
import { turn } from '@ottla/testing';
import { beforeEach, expect, test } from 'vitest';
import { unverifiedBytesMax } from '../../src/limits.ts';
import { type TransactionWriter, WriteGate, type WritePass } from '../../src/transactions/write-gate.ts';

const writer: TransactionWriter = { transactionalId: 'shop', producerId: 7, producerEpoch: 3, verifyOnly: false };
const tryAgain = ErrorCode.NOT_ENOUGH_REPLICAS;

let gate: WriteGate;
let requests: EnlistPartitionsRequest[];
let respond: (response: EnlistPartitionsResponse | undefined) => void;

beforeEach(() => {
  requests = [];
  gate = new WriteGate({
    soon: queueMicrotask,
    enlist: (request) => {
      requests.push(request);
      return new Promise((resolve) => (respond = resolve));
    },
  });
});

/** The facts that the gate reads from a partition. `inLog` is what its log knows about the producer. */
function partitionOf(
  inLog?: { producerEpoch: number; transactionStartOffset: number; coordinatorEpoch?: number },
  index = 0,
) {
  const log = { producers: { describeOne: () => inLog } };
  return { topicName: 'orders', index, leaderEpoch: 1, log } as unknown as Partition;
}

function enter(partition: Partition, bytes = 100): Promise<WritePass> {
  return new Promise((resolve) => gate.enter(partition, writer, bytes, resolve));
}

/** Lets the coordinator respond, in its epoch 5. */
async function respondWith(...codes: ErrorCode[]): Promise<void> {
  await turn();
  respond({ codes, coordinatorEpoch: 5 });
}

test('the first writes of a transaction share one request to the coordinator, and each gets the code of its partition', async () => {
  const first = partitionOf();
  const passes = Promise.all([enter(first), enter(partitionOf(undefined, 1)), enter(first)]);

  await respondWith(ErrorCode.NONE, ErrorCode.POLICY_VIOLATION);

  expect((await passes).map((pass) => pass.use())).toEqual([
    ErrorCode.NONE,
    ErrorCode.POLICY_VIOLATION,
    ErrorCode.NONE,
  ]);
  expect(requests.map(({ partitions }) => partitions.length)).toEqual([2]);
});

test.each([
  ['has its transaction open', 3, ErrorCode.NONE],
  ['has a later epoch of its producer', 4, ErrorCode.INVALID_PRODUCER_EPOCH],
])('a write needs no coordinator if the log %s', async (_, producerEpoch, code) => {
  const pass = await enter(partitionOf({ producerEpoch, transactionStartOffset: 10 }));
  await turn();

  expect(pass.use()).toBe(code);
  expect(requests).toEqual([]);
});

test('a write is not admitted if its transaction ends in the log before the append', async () => {
  const inLog = { producerEpoch: 3, transactionStartOffset: 10 };
  const pass = await enter(partitionOf(inLog));

  inLog.transactionStartOffset = -1;

  expect(pass.use()).toBe(tryAgain);
});

test.each([
  ['its own transaction', { producerEpoch: 3, hasNextEpoch: false }, tryAgain],
  ['its own transaction, with the next epoch', { producerEpoch: 4, hasNextEpoch: true }, tryAgain],
  ['the transaction before', { producerEpoch: 3, hasNextEpoch: true }, ErrorCode.NONE],
])('a marker of %s overtakes the response of the coordinator', async (_, marker, code) => {
  const partition = partitionOf();
  const pass = enter(partition);

  gate.markerWritten(partition, { producerId: 7, ...marker });
  await respondWith(ErrorCode.NONE);

  expect((await pass).use()).toBe(code);
});

test('a response does not count in a later leader epoch', async () => {
  const partition = partitionOf();
  const pass = enter(partition);

  Object.assign(partition, { leaderEpoch: 2 });
  await respondWith(ErrorCode.NONE);

  expect((await pass).use()).toBe(tryAgain);
});

test('the response of a replaced coordinator does not count', async () => {
  const pass = enter(partitionOf({ producerEpoch: 3, transactionStartOffset: -1, coordinatorEpoch: 6 }));

  await respondWith(ErrorCode.NONE);

  expect((await pass).use()).toBe(tryAgain);
});

test.each([
  ['PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH'],
  ['CONCURRENT_TRANSACTIONS', 'CONCURRENT_TRANSACTIONS'],
  ['NOT_COORDINATOR', 'NOT_ENOUGH_REPLICAS'],
] as const)('%s of the coordinator reaches the producer as %s', async (given, expected) => {
  const pass = enter(partitionOf());

  await respondWith(ErrorCode[given]);

  expect((await pass).use()).toBe(ErrorCode[expected]);
});

test('a write is refused at once if too many bytes wait for the coordinator', async () => {
  const waiting = enter(partitionOf(), unverifiedBytesMax);

  expect((await enter(partitionOf(undefined, 1))).use()).toBe(tryAgain);
  await respondWith(ErrorCode.NONE);
  expect((await waiting).use()).toBe(ErrorCode.NONE);
});
