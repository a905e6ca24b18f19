/** The decisions of the authorizer, and what follows from them for topics, groups, keys and open streams. */

import { ErrorCode } from '@ottla/base';
import { type Caller, clusterResource, nodeCaller, servedApis } from '@ottla/broker';
import {
  aclOf,
  batchOf,
  callerNamed,
  type GrpcRig,
  grant,
  openCall,
  produceRequest,
  revoke,
  sampleRequests,
  startSecured,
  type TestClient,
  textOf,
} from '@ottla/broker/testing';
import {
  ApiKey,
  type ConsumerGroupHeartbeatResponse,
  type CreateAclsResponse,
  type DescribeAclsResponse,
  type FetchResponse,
  type MetadataResponse,
  noUuid,
} from '@ottla/kafka-protocol';
import { AclPattern, AclPermission, emptyImage, levelOf, type SessionId } from '@ottla/metadata-core';
import { coordinationService, membershipService, messagesService } from '@ottla/rpc';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Authorizer } from '../../src/index.ts';

let rig: GrpcRig;
let client: TestClient;
const [alice, bob] = [callerNamed('alice'), callerNamed('bob')];
const prefixed = { pattern: AclPattern.prefixed };
const denied = { permission: AclPermission.deny };

beforeAll(async () => {
  rig = await startSecured();
  client = await rig.node.connect();
  await rig.node.settle(rig.node.broker.services.groups.findCoordinator(nodeCaller, 'g'));
});
afterAll(() => rig.node.stop());

const topic = (name: string): Promise<string> => rig.node.createTopic(name, 1, {}, nodeCaller);
const send = <Response>(key: number, version: number, request: unknown): Promise<Response> =>
  rig.node.settle(client.send<Response>(key, version, request));

function put(caller: Caller, path: string, more: { session?: SessionId; requestId?: string } = {}) {
  const operations = [
    { kind: 'put', path, value: Buffer.from(path), sequential: false, session: more.session },
  ] as const;
  const command = { kind: 'transact', conditions: [], operations, otherwise: [] } as const;
  return rig.node.settle(rig.node.broker.services.coordination.change(caller, command, more.requestId ?? ''));
}

test('without metadata only super users have rights, and below the feature level a refusal names the upgrade', () => {
  const authorizer = new Authorizer({
    isEnforced: true,
    superUsers: new Set(['bob']),
    allowsWithoutAcls: true,
    refused: () => undefined,
  });
  expect(
    [alice, bob, callerNamed('ottla-node')].map((one) => authorizer.permits(one, 'alter', clusterResource)),
  ).toEqual([false, true, false]);

  authorizer.follow(
    { acls: [] },
    { ...emptyImage, cluster: { clusterId: 'c', metadataLevel: levelOf('accessControl') - 1 } },
  );

  expect(authorizer.permits(alice, 'alter', clusterResource)).toBe(true);
  expect(authorizer.denial(alice, 'alter', clusterResource).message).toContain('ottla cluster upgrade');
});

test('a right of a group holds only for its login, host, operation and resource, and ends with its rule', async () => {
  const { authorizer } = rig.node.broker.admission;
  const loginWith = (groups: string[]): Caller => ({ ...alice, principal: { ...alice.principal, groups } });
  const member = loginWith(['sales']);
  const orders = { kind: 'topic', name: 'sales-orders' } as const;
  const rule = aclOf('write topic', {
    principal: 'Group:sales',
    host: member.host,
    resourceName: 'sales-',
    ...prefixed,
  });
  await grant(rig, rule);

  for (const name of [orders.name, 'sales-offers', orders.name])
    expect(authorizer.permits(member, 'write', { ...orders, name })).toBe(true);
  expect(authorizer.permits(loginWith([]), 'write', orders)).toBe(false);
  expect(authorizer.permits({ ...member, host: '10.0.0.2' }, 'write', orders)).toBe(false);
  expect(authorizer.permits(member, 'delete', orders)).toBe(false);
  expect(authorizer.permits(member, 'write', { ...orders, kind: 'transactionalId' })).toBe(false);
  expect(authorizer.permits(member, 'write', { ...orders, name: 'wages' })).toBe(false);

  await revoke(rig, rule);
  expect(authorizer.permits(member, 'write', orders)).toBe(false);
});

test('FAULT-148 a producer id gives no right to write, and a request stores only its allowed topics', async () => {
  await Promise.all([topic('mine'), topic('theirs')]);
  await grant(
    rig,
    aclOf('write topic', { resourceName: 'mine' }),
    aclOf('write transactionalId', { resourceName: 'tx' }),
  );
  const { producerId: id } = await send<{ producerId: number }>(ApiKey.InitProducerId, 4, {
    transactionalId: null,
    transactionTimeoutMs: 1,
  });
  const codes = async (transactionalId: string | null, ...names: string[]): Promise<string[]> => {
    const batch = batchOf({
      values: ['x'],
      producer: { id, epoch: 0, sequence: 0 },
      transactional: transactionalId !== null,
    });
    const topicData = names.flatMap((name) => (produceRequest(name, batch) as { topicData: unknown[] }).topicData);
    const response = await send(ApiKey.Produce, 12, { acks: -1, timeoutMs: 100, transactionalId, topicData });
    return textOf(response).match(/(?<="errorCode":)\d+/g) ?? [];
  };

  expect(await codes('tx', 'theirs')).toEqual(['29']);
  expect(await codes('other', 'mine')).toEqual(['53']);
  expect(await codes(null, 'theirs', 'mine', 'missing')).toEqual(['29', '0', '29']);
  const [theirs] = rig.node.broker.services.topics.describe(nodeCaller, [{ name: 'theirs', topicId: undefined }]);
  expect(rig.node.broker.services.topics.storageOf(theirs!.topicId, 0)?.logEndOffset).toBe(0);
  expect(rig.node.logger.events).toContainEqual(
    expect.objectContaining({
      event: 'audit.refused',
      fields: expect.objectContaining({ operation: 'write', resourceName: 'theirs' }),
    }),
  );
});

test('FAULT-149 a replica id gives no rights, and no client port serves the calls of brokers', async () => {
  await topic('followed');
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 100 }];
  await grant(rig, aclOf('clusterAction cluster'));

  const request = { replicaId: 2, maxWaitMs: 0, minBytes: 0, topics: [{ topic: 'followed', partitions }] };
  const { responses } = await send<FetchResponse>(ApiKey.Fetch, 12, request);

  await revoke(rig, aclOf('clusterAction cluster'));
  expect(responses[0]?.partitions[0]?.errorCode).toBe(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  // LeaderAndIsr to ControlledShutdown, the quorum's votes, AlterPartition, Envelope, and the registration of brokers.
  const ofBrokers = [4, 5, 6, 7, 52, 53, 54, 56, 58, 59, 62, 63, 67];
  expect(servedApis.filter(({ apiKey }) => ofBrokers.includes(apiKey))).toEqual([]);
  expect(rig.registrations.filter(({ method }) => !method.path.startsWith('/ottla.v1.'))).toEqual([]);
});

test('a topic is created on demand only with the right to create it', async () => {
  await grant(
    rig,
    aclOf('describe topic', { resourceName: 'auto', ...prefixed }),
    aclOf('create topic', { resourceName: 'auto-yes' }),
  );
  const topics = ['auto-yes', 'auto-no'].map((name) => ({ name, topicId: noUuid }));

  const response = await send<MetadataResponse>(ApiKey.Metadata, 12, {
    topics,
    allowAutoTopicCreation: true,
    includeTopicAuthorizedOperations: true,
  });

  expect(response.topics).toMatchObject([
    { errorCode: 0, topicAuthorizedOperations: (1 << 5) | (1 << 8) },
    { errorCode: 29 },
  ]);
  expect(rig.node.metadata.image().topicIds.has('auto-no')).toBe(false);
  expect(rig.node.logger.events.filter(({ event }) => event === 'audit.changed').at(-1)).toMatchObject({
    fields: { action: 'topic.create', topic: 'auto-yes', user: 'ANONYMOUS' },
  });
});

test('a regular expression matches the topics that the member may see, and follows the ACLs', async () => {
  const ids = await Promise.all([topic('re-a'), topic('re-b')]);
  await grant(rig, aclOf('read group', { resourceName: 're' }), aclOf('read topic', { resourceName: 're-a' }));
  const member = { groupId: 're', memberId: 'm', rebalanceTimeoutMs: 10_000, subscribedTopicRegex: 're-.*' };
  const beat = (memberEpoch: number): Promise<ConsumerGroupHeartbeatResponse> =>
    send(ApiKey.ConsumerGroupHeartbeat, 1, { ...member, memberEpoch, subscribedTopicNames: [], topicPartitions: [] });
  const assigned = ({ assignment }: ConsumerGroupHeartbeatResponse): unknown =>
    assignment?.topicPartitions.map(({ topicId }) => topicId).sort();

  const first = await beat(0);
  await grant(rig, aclOf('read topic', { resourceName: 're-b' }));

  expect(assigned(first)).toEqual([ids[0]]);
  expect(assigned(await beat(first.memberEpoch))).toEqual([...ids].sort());
});

test('a waiting fetch, a subscription, a member and a watch end when their right is withdrawn', async () => {
  await topic('live');
  const acls = [
    aclOf('read topic', { resourceName: 'live' }),
    aclOf('read group', { resourceName: 'live' }),
    aclOf('read key', { resourceName: '/live', ...prefixed }),
  ];
  await grant(rig, ...acls);
  const times = { sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 60_000 };
  const join = {
    ...membershipService.join.request.decode(new Uint8Array(0)),
    groupId: 'live',
    memberId: 'm',
    ...times,
    topics: ['live'],
  };
  const calls = [
    openCall(rig, messagesService.subscribe, {
      topic: 'live',
      partitions: [],
      maxInFlight: 0,
      stopAtEnd: false,
      readCommitted: false,
    }),
    openCall(rig, membershipService.join, join),
    openCall(rig, coordinationService.watch, { prefixes: ['/live'], elections: [], afterRevision: 0 }),
  ];
  let fetched: FetchResponse | undefined;
  void client.fetch([{ topic: 'live', offset: 0 }], { maxWaitMs: 20_000 }).then((response) => (fetched = response));
  await rig.node.time.advance(10);
  expect(textOf(calls) + textOf([fetched])).not.toMatch(/lacks|responses/);

  await revoke(rig, ...acls);
  await rig.node.time.advance(10);

  expect(fetched?.responses[0]?.partitions[0]?.errorCode).toBe(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  expect(calls.map(({ events }) => /lacks the right \S+ on the (\w+)/.exec(textOf(events.at(-1)))?.[1])).toEqual([
    'topic',
    'group',
    'key',
  ]);
});

test('watches and pages omit denied keys, and a write does not reveal the previous value', async () => {
  const below = { resourceName: '/app/', ...prefixed };
  await grant(
    rig,
    aclOf('read key', below),
    aclOf('read key', { resourceName: '/app/a', ...denied }),
    aclOf('write key', { ...below, principal: 'User:alice' }),
  );
  const watch = openCall(rig, coordinationService.watch, { prefixes: ['/app/'], elections: [], afterRevision: 0 });
  for (const path of ['/app/a', '/app/b']) await put(alice, path);
  await rig.node.time.advance(10);
  const reader: Caller = { ...alice, principal: { kind: 'anonymous', name: 'ANONYMOUS' } };
  const query = { prefix: '/app/', after: undefined, limit: 1, stale: false, keysOnly: false };

  expect(new Set(textOf(watch.events).match(/\/app\/\w/g))).toEqual(new Set(['/app/b']));
  expect(await rig.node.settle(rig.node.broker.services.coordination.keys(reader, query))).toMatchObject({
    reply: { value: { keys: [{ path: '/app/b' }], more: false } },
  });
  expect(await put(alice, '/app/a')).toMatchObject({
    reply: { results: [{ previous: { version: 1, value: { length: 0 } } }] },
  });
});

test('users share neither sessions nor request ids, also after a restart', async () => {
  await grant(rig, aclOf('write key', { resourceName: '/shared', ...prefixed, principal: 'User:*' }));
  const open = { kind: 'openSession', owner: 'worker', timeoutMs: 600_000 } as const;
  const opened = await rig.node.settle(rig.node.broker.services.coordination.change(alice, open, ''));
  const session = opened.ok ? opened.reply.sessionId : (0 as SessionId);
  await put(alice, '/shared/a', { requestId: '1' });
  await rig.node.restart();
  client = await rig.node.connect();
  const { coordination } = rig.node.broker.services;
  const close = (caller: Caller) =>
    rig.node.settle(coordination.change(caller, { kind: 'endSessions', sessionIds: [session], reason: 'closed' }, ''));
  const foreign = { outcome: { message: expect.stringContaining('belongs to another user') } };

  expect(await put(bob, '/shared/b', { requestId: '1' })).toMatchObject({
    reply: { results: [{ path: '/shared/b' }] },
  });
  expect(await put(bob, '/shared/c', { session })).toMatchObject(foreign);
  expect(await close(bob)).toMatchObject(foreign);
  expect({ outcome: await rig.node.settle(coordination.keepAlive(bob, session)) }).toMatchObject(foreign);
  expect(await rig.node.settle(coordination.keepAlive(alice, session))).toMatchObject({ code: 0 });
  expect(await close(callerNamed('admin'))).toMatchObject({ ok: true });
});

test("Kafka's APIs neither show, create nor delete the ACLs of Ottla's own resource types", async () => {
  const other = { principal: 'User:other' };
  await grant(rig, aclOf('alter cluster'), aclOf('read subject', other), aclOf('read topic', other));
  const sample = (key: number): object => sampleRequests.get(key)!(3, { name: 't', id: noUuid }) as object;
  const creations = [{ ...aclOf('read key', other), resourcePatternType: 3, permissionType: 3 }];

  const described = await send<DescribeAclsResponse>(ApiKey.DescribeAcls, 3, sample(ApiKey.DescribeAcls));
  const created = await send<CreateAclsResponse>(ApiKey.CreateAcls, 3, { creations });
  await send(ApiKey.DeleteAcls, 3, sample(ApiKey.DeleteAcls));

  expect(described.resources.map(({ resourceType }) => resourceType)).toEqual([2]);
  expect(created.results[0]?.errorCode).toBe(ErrorCode.INVALID_REQUEST);
  expect([...rig.node.metadata.image().acls.values()].filter(({ principal }) => principal === other.principal)).toEqual(
    [aclOf('read subject', other)],
  );
});
