/** The gRPC API of the quorum, on a single-node cluster. */
import { type BrokerId, ErrorCode, RpcError } from '@ottla/base';
import { startGrpcRig } from '@ottla/broker/testing';
import { decodeRecords, emptyImage, imageHash, replayAll } from '@ottla/metadata-core';
import { adminService, QuorumMemberRole, QuorumRole, quorumService, type SaveSnapshotResponse } from '@ottla/rpc';
import { expect, test } from 'vitest';

async function refusalOf(call: Promise<unknown>): Promise<RpcError> {
  try {
    await call;
  } catch (error) {
    if (error instanceof RpcError) return error;
  }
  throw new Error('the call was not refused');
}

test('the response has the state of the node, the quorum from the view of the leader, and the brokers', async () => {
  const { node, channel } = await startGrpcRig();
  const reported = await node.settle(channel.unary(quorumService.describeQuorum, {}));

  const local = node.metadata.quorum.local();
  expect(reported.asked).toMatchObject({
    nodeId: 1,
    role: QuorumRole.leader,
    leaderId: 1,
    lastPosition: local.lastPosition,
  });
  expect(reported.quorum).toMatchObject({ leaderId: 1, changing: false, committedPosition: local.commit });
  expect(reported.quorum?.members).toMatchObject([{ id: 1, role: QuorumMemberRole.voter, silentMs: 0 }]);
  expect(reported.brokers).toEqual([{ id: 1, epoch: 1, fenced: false, shuttingDown: false, rack: '' }]);
  expect(reported.error).toBeUndefined();
  await node.stop();
});

test('a snapshot is written on request', async () => {
  const { node, channel } = await startGrpcRig();
  await node.createTopic('t');
  const { lastPosition } = node.metadata.quorum.local();
  const taken = await node.settle(channel.unary(quorumService.takeSnapshot, {}));

  expect(taken).toEqual({ nodeId: 1, position: lastPosition });
  expect(node.metadata.quorum.local().snapshotPosition).toBe(lastPosition);
  await node.stop();
});

test('all metadata is returned in parts that fit into messages, no faster than the client reads', async () => {
  const { node, channel } = await startGrpcRig();
  for (let number = 0; number < 20; number += 1)
    await node.settle(
      node.metadata.submit({
        kind: 'transact',
        conditions: [],
        operations: [
          { kind: 'put', path: `/k/${number}`, sequential: false, value: new Uint8Array(250_000), session: undefined },
        ],
        otherwise: [],
      }),
    );
  const parts: SaveSnapshotResponse[] = [];
  const saved = new Promise<void>((resolve, reject) => {
    const stream = channel.open(quorumService.saveSnapshot, {
      message: (part) => {
        parts.push(part);
        stream.pause();
        node.time.timers.after(50, () => stream.resume());
      },
      drained: () => undefined,
      ended: resolve,
      failed: reject,
    });
    stream.write({});
    stream.end();
  });
  await node.settle(saved);
  const image = replayAll(
    emptyImage,
    parts.flatMap(({ records }) => decodeRecords(records)),
  );

  expect(parts.length).toBeGreaterThan(3);
  expect(parts.map(({ last }) => last)).toEqual(parts.map((_, at) => at === parts.length - 1));
  expect(Math.max(...parts.map(({ records }) => records.byteLength))).toBeLessThan(2 * 1024 * 1024);
  expect(imageHash(image)).toBe(imageHash(node.metadata.image()));
  await node.stop();
});

test('the removal of all members and a transfer to a node outside the quorum are refused with a sentence', async () => {
  const { node, channel } = await startGrpcRig();
  const alone = await node.settle(refusalOf(channel.unary(quorumService.changeMembers, { add: [], remove: [1] })));
  const unknownNode = await node.settle(refusalOf(channel.unary(quorumService.transferLeader, { to: 9 })));

  expect(alone).toMatchObject({ code: 'invalidArgument', kafkaCode: ErrorCode.INVALID_REQUEST });
  expect(alone.message).toMatch(/add another node first/);
  expect(unknownNode.message).toMatch(/9/);
  await node.stop();
});

test('without names, all topics are described, sorted by name', async () => {
  const { node, channel } = await startGrpcRig();
  for (const name of ['b', 'a', 'c']) await node.createTopic(name, 2);
  const { topics } = await node.settle(channel.unary(adminService.describeTopics, { topics: [] }));

  expect(topics.map(({ name, partitions }) => [name, partitions.length])).toEqual([
    ['a', 2],
    ['b', 2],
    ['c', 2],
  ]);
  await node.stop();
});

test('the registration of a fenced broker can be removed, that of an active one cannot', async () => {
  const { node, channel } = await startGrpcRig();
  await node.settle(
    node.metadata.submit({
      kind: 'registerBroker',
      brokerId: 7 as BrokerId,
      incarnationId: '7'.repeat(32),
      endpoints: [],
      rack: undefined,
      fenced: true,
    }),
  );
  const active = await node.settle(refusalOf(channel.unary(quorumService.unregisterBroker, { id: 1 })));
  await node.settle(channel.unary(quorumService.unregisterBroker, { id: 7 }));
  const unknown = await node.settle(refusalOf(channel.unary(quorumService.unregisterBroker, { id: 7 })));

  expect(active.message).toMatch(/is in service .* stop it first/);
  expect(unknown.kafkaCode).toBe(ErrorCode.BROKER_ID_NOT_REGISTERED);
  expect([...node.metadata.image().brokers.keys()]).toEqual([1]);
  await node.stop();
});
