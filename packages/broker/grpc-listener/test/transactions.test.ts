/** Transactions over the gRPC listener. */
import { ErrorCode, RpcError } from '@ottla/base';
import { batchOf, type GrpcRig, openStream, startGrpcRig } from '@ottla/broker/testing';
import {
  groupsService,
  IsolationLevel,
  logService,
  membershipService,
  type TransactRequest,
  type TransactResponse,
  transactionsService,
} from '@ottla/rpc';
import { afterEach, beforeEach, expect, test } from 'vitest';

let rig: GrpcRig;
let identity: { readonly producerId: number; readonly producerEpoch: number };

beforeEach(async () => {
  rig = await startGrpcRig({
    settings: { 'transaction.state.log.num.partitions': '1', 'offsets.topic.num.partitions': '1' },
  });
  await rig.node.createTopic('t');
  identity = { producerId: -1, producerEpoch: -1 };
  await transact({ kind: 'init', value: { timeoutMs: 60_000 } });
});
afterEach(() => rig.node.stop());

const unary: GrpcRig['channel']['unary'] = (method, request) => rig.node.settle(rig.channel.unary(method, request));

async function transact(call: TransactRequest['call']): Promise<TransactResponse> {
  const { stream, responses } = openStream(rig.channel, transactionsService.transact);
  stream.write({ correlationId: 1, transactionalId: 'id', ...identity, call });
  await rig.node.time.advance(100);
  const response = responses[0]!;
  if (response.producerId >= 0) identity = { producerId: response.producerId, producerEpoch: response.producerEpoch };
  return response;
}

async function write(): Promise<number | undefined> {
  const { stream, responses } = openStream(rig.channel, logService.produce);
  const producer = { id: identity.producerId, epoch: identity.producerEpoch, sequence: 0 };
  const partitions = [
    { topic: 't', topicId: '', partition: 0, batches: batchOf({ values: ['v'], transactional: true, producer }) },
  ];
  stream.write({ correlationId: 1, acks: -1, timeoutMs: 1000, transactionalId: 'id', partitions });
  await rig.node.time.advance(100);
  return responses[0]!.partitions[0]!.error?.code;
}

const end = (commit: boolean): Promise<TransactResponse> => transact({ kind: 'end', value: { commit } });

test('an init whose stream has ended while it waited takes no epoch, which would fence its repetition', async () => {
  await rig.node.stop();
  rig = await startGrpcRig({ settings: { 'transaction.state.log.num.partitions': '1' }, syncMs: 5 });
  identity = { producerId: -1, producerEpoch: -1 };
  const call = { kind: 'init', value: { timeoutMs: 60_000 } } as const;
  const { stream } = openStream(rig.channel, transactionsService.transact);
  stream.write({ correlationId: 1, transactionalId: 'id', ...identity, call });
  await rig.node.time.runUntil(() => rig.node.metadata.image().topicIds.has('__transaction_state'));

  stream.abort(new RpcError('cancelled', 'the connection broke'));
  const { producerEpoch } = await transact(call);

  const { transaction } = await unary(transactionsService.describeTransaction, { transactionalId: 'id' });
  expect([producerEpoch, transaction?.producerEpoch]).toEqual([0, 0]);
});

test('a transaction needs only writes and an end, and each one has its own epoch', async () => {
  const offsets = [{ topic: 't', topicId: '', partition: 0, offset: 4, leaderEpoch: -1, metadata: '' }];
  const commit = {
    kind: 'commitOffsets',
    value: { groupId: 'g', memberId: '', memberEpoch: -1, instanceId: '', offsets },
  } as const;
  const fetched = async () =>
    (await unary(membershipService.fetchOffsets, { groupId: 'g', partitions: offsets, requireStable: true }))
      .offsets[0];

  expect(await write()).toBeUndefined();
  await unary(groupsService.findCoordinators, { groupIds: ['g'] });
  await rig.node.time.advance(100);
  expect((await transact(commit)).offsets).toEqual([{ topic: 't', partition: 0 }]);
  expect((await fetched())?.error?.code).toBe(ErrorCode.UNSTABLE_OFFSET_COMMIT);

  expect(await end(true)).toMatchObject({ producerEpoch: 1 });
  expect((await fetched())?.offset).toBe(4);
});

test('an operator sees what blocks readers, and aborts it; the producer continues after its own abort', async () => {
  await write();
  await rig.node.time.advance(30_000);

  const [open] = (await unary(transactionsService.listOpenTransactions, {})).transactions;
  const { transaction } = await unary(transactionsService.describeTransaction, { transactionalId: 'id' });
  expect(open).toMatchObject({ topic: 't', partition: 0, startOffset: 0, ...identity });
  expect(open?.blockingMs).toBeGreaterThanOrEqual(25_000);
  expect(transaction).toMatchObject({ state: 'Ongoing', topics: [{ topic: 't', partitions: [0] }] });
  expect(await unary(transactionsService.abortTransaction, { transactionalId: 'id' })).toEqual({ aborted: true });

  expect((await end(true)).error?.code).toBe(ErrorCode.INVALID_TXN_STATE);
  expect((await unary(transactionsService.listOpenTransactions, {})).transactions).toEqual([]);
  expect((await unary(transactionsService.listTransactions, { states: [] })).transactions).toMatchObject([
    { state: 'CompleteAbort' },
  ]);
  await end(false);
  expect(await write()).toBeUndefined();
});

test('a transaction is aborted in one partition only at its first offset', async () => {
  await write();
  const abort = (startOffset: number) =>
    unary(transactionsService.abortOpenTransaction, { topic: 't', partition: 0, startOffset });

  await expect(abort(1)).rejects.toThrow('No open transaction begins at offset 1 of t-0.');
  await abort(0);

  expect((await unary(transactionsService.listOpenTransactions, {})).transactions).toEqual([]);
});

test('a group that has read all committed records has no next record, behind markers and aborted records', async () => {
  for (const commit of [true, false]) {
    await write();
    await end(commit);
  }
  const next = async (value: number): Promise<number | undefined> => {
    const partitions = [
      { topic: 't', partition: 0, currentLeaderEpoch: -1, at: { kind: 'fromOffset', value } as const },
    ];
    const request = { isolationLevel: IsolationLevel.readUncommitted, partitions, timeoutMs: 0 };
    return (await unary(logService.listOffsets, request)).partitions[0]?.offset;
  };

  expect([await next(0), await next(1)]).toEqual([0, -1]);
  await write();
  expect(await next(1)).toBe(4);
});

test('the metrics show how much room is left for transactional ids and producers', async () => {
  await rig.node.stop();
  rig = await startGrpcRig({ settings: { 'transaction.state.log.num.partitions': '1' }, heapBytesMax: 2 ** 27 });
  await rig.node.createTopic('t');
  identity = { producerId: -1, producerEpoch: -1 };
  await transact({ kind: 'init', value: { timeoutMs: 60_000 } });
  await write();

  await rig.node.metrics.scrape();

  for (const limit of ['transaction_memory', 'producers'])
    expect(rig.node.metrics.value('ottla_limit_used_ratio', { limit })).toBeGreaterThan(0);
});
