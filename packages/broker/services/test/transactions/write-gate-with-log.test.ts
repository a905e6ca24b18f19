/** The gate for transactional writes, with a coordinator that responds when the test allows it. INV-TXN-3, FAULT-97. */
import { ErrorCode, type LeaderEpoch, type ProducerId } from '@ottla/base';
import { batchOf, self, startTestNode, type TestNode, testPartition } from '@ottla/broker/testing';
import type { Partition } from '@ottla/partitions';
import { nodeCrc32c } from '@ottla/platform-node';
import { buildEndTransactionBatch } from '@ottla/record-batch';
import type { EnlistPartitionsResponse } from '@ottla/rpc';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { unverifiedBytesMax } from '../../src/limits.ts';
import { WriteGate, type WritePass } from '../../src/transactions/write-gate.ts';

const writer = { transactionalId: 'id', producerId: 5 as ProducerId, producerEpoch: 3, verifyOnly: true };
const tryAgain = ErrorCode.NOT_ENOUGH_REPLICAS;

let node: TestNode;
let partition: Partition;
let gate: WriteGate;
let calls: ((response: EnlistPartitionsResponse | undefined) => void)[];
let passes: WritePass[];

beforeEach(async () => {
  node = await startTestNode();
  partition = await testPartition(node, self);
  calls = [];
  passes = [];
  gate = new WriteGate({
    enlist: () => new Promise((resolve) => void calls.push(resolve)),
    soon: (task) => node.time.timers.soon(task),
  });
});
afterEach(() => node.stop());

function enter(bytes = 0, into = partition): void {
  gate.enter(into, writer, bytes, (pass) => void passes.push(pass));
}

function append(batch: Uint8Array): void {
  const outcome = partition.append(batch, 0, { writer: 'coordinator' });
  if (outcome.kind === 'refused') throw new Error(outcome.message);
}

async function respond(response: EnlistPartitionsResponse | undefined): Promise<void> {
  await node.time.advance(1);
  calls.at(-1)?.(response);
  await node.time.advance(1);
}

const confirm = (): Promise<void> => respond({ codes: [ErrorCode.NONE, ErrorCode.NONE], coordinatorEpoch: 1 });
const used = (): number[] => passes.splice(0).map((pass) => pass.use());

test('the first writes of a turn share one call, and writes into an open transaction need none', async () => {
  const second = await testPartition(node, self, 1);
  for (const into of [partition, partition, second]) enter(0, into);
  await confirm();
  expect(used()).toEqual([0, 0, 0]);

  append(batchOf({ values: ['v'], transactional: true, producer: { id: 5, epoch: 3, sequence: 0 } }));
  enter();

  expect([used(), calls.length]).toEqual([[0], 1]);
});

test.each([
  ['of the same epoch', false, tryAgain],
  ['of the transaction before', true, ErrorCode.NONE],
])('a marker %s between the confirmation and the append', async (_, hasNextEpoch, expected) => {
  enter();
  await confirm();

  gate.markerWritten(partition, { ...writer, hasNextEpoch });

  expect(used()).toEqual([expected]);
});

test('a confirmation does not outlast the leader epoch, because another leader may have written the marker', async () => {
  enter();
  partition.takeRole({ ...partition.state, leaderEpoch: 3 as LeaderEpoch, partitionEpoch: 3 }, 1);

  await confirm();

  expect(used()).toEqual([tryAgain]);
});

test('FAULT-104 the confirmation of a replaced coordinator does not count', async () => {
  const marker = buildEndTransactionBatch({ kind: 'abort', coordinatorEpoch: 2 }, writer, {
    timestampMs: 0,
    crc32c: nodeCrc32c,
  });
  append(marker);

  enter();
  await confirm();

  expect(used()).toEqual([tryAgain]);
});

test('without a response, or without memory for the wait, the producer is told to try again', async () => {
  enter(unverifiedBytesMax);
  enter();
  expect(used()).toEqual([tryAgain]);
  await respond(undefined);
  expect(used()).toEqual([tryAgain]);

  enter();
  await confirm();

  expect(used()).toEqual([ErrorCode.NONE]);
});
