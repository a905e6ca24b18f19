/**
 * FAULT-152: every request of both listeners is sent without rights, with all but one of the rights of its rule, and with
 * exactly these rights. The requests come from the lists of handlers, so a new handler needs a rule.
 */

import { ErrorCode } from '@ottla/base';
import { nodeCaller } from '@ottla/broker';
import { aclOf, batchOf, type GrpcRig, grant, openCall, revoke, startSecured, textOf } from '@ottla/broker/testing';
import { ApiKey } from '@ottla/kafka-protocol';
import { topicNamed } from '@ottla/partitions';
import { resultOf } from '@ottla/services';
import { expect, test } from 'vitest';
import { grpcRules, kafkaRules, type RequestRules } from '../../src/index.ts';
import { grpcSamples, nameOf } from './grpc-samples.ts';
import { kafkaSamples } from './kafka-samples.ts';

interface Probe {
  readonly name: string;
  readonly title: string;
  /** The response has no field for an error. */
  readonly isMute?: boolean;
  send(rig: GrpcRig): Promise<string>;
}

interface Furnished {
  readonly topicId: string;
  readonly sessionId: number;
}

const refusal = /"(code|errorCode|kafkaCode|partitionErrorCode)":(29|30|31|53)\b/;

const openingFetch = {
  ...{ groupId: 's', memberId: 'm', shareSessionEpoch: 0, topics: [], forgottenTopicsData: [] },
  ...{ maxWaitMs: 0, minBytes: 0, maxRecords: 0, batchSize: 0 },
};

function kafkaProbes({ topicId }: Furnished): readonly Probe[] {
  return kafkaSamples(topicId).map(({ name, key, version, request }) => ({
    name,
    title: `${name} version ${version}`,
    isMute: key === ApiKey.DescribeLogDirs && version < 3,
    async send({ node }) {
      const client = await node.connect();
      // An acknowledgement needs a session on its connection.
      if (key === ApiKey.ShareAcknowledge) await node.settle(client.send(ApiKey.ShareFetch, 2, openingFetch));
      let response: unknown = 'no response';
      client.send(key, version, request).then(
        (sent) => (response = sent),
        () => undefined,
      );
      await node.time.advance(responseMs);
      client.destroy();
      return textOf(response);
    },
  }));
}

function grpcProbes({ sessionId }: Furnished, { registrations }: GrpcRig): readonly Probe[] {
  const methods = registrations.map(({ method }) => method);
  return grpcSamples(sessionId, methods).map(({ name, method, request }) => ({
    name,
    title: name,
    async send(rig) {
      const { events, end } = openCall(rig, method, request);
      end();
      await rig.node.time.advance(responseMs);
      return textOf(events);
    },
  }));
}

const responseMs = 5;

/** Creates one resource of each kind, with contents. */
async function furnish(rig: GrpcRig): Promise<Furnished> {
  const { node } = rig;
  const { groups, groupOffsets, transactions, produce, coordination, quotas } = node.broker.services;
  const topicId = await node.createTopic('t', 1, {}, nodeCaller);
  await node.settle(transactions.findCoordinator(nodeCaller, 'id'));
  await node.settle(groups.findCoordinator(nodeCaller, 'g'));
  await node.time.advance(10);
  const init = { transactionalId: 'id', timeoutMs: 600_000, producerId: -1, producerEpoch: -1 };
  expect(await node.settle(transactions.init(nodeCaller, init))).toMatchObject({ producerId: 0, producerEpoch: 0 });
  const topicPartition = { topic: topicNamed('t'), partition: 0 };
  const open = batchOf({ values: ['secret'], transactional: true, producer: { id: 0, epoch: 0, sequence: 0 } });
  for (const batches of [batchOf(['secret']), open]) {
    const request = {
      acks: 'all',
      timeoutMs: 100,
      transactionalId: 'id',
      partitions: [{ ...topicPartition, batches }],
    } as const;
    const results = await node.settle(new Promise((resolve) => produce.produce(nodeCaller, request, resolve)));
    expect(results).toMatchObject([{ error: ErrorCode.NONE }]);
  }
  const offsets = [{ ...topicPartition, offset: 1, leaderEpoch: -1, metadata: 'secret' }];
  const commit = { groupId: 'g', memberId: '', instanceId: null, generation: -1, retentionMs: -1, offsets };
  expect(await node.settle(resultOf((respond) => groupOffsets.commit(nodeCaller, commit, respond)))).toEqual({
    ok: true,
    reply: [0],
  });
  const entries = [{ parts: [{ type: 'user', name: 'other' }], changes: [{ name: 'request_rate', value: 1e6 }] }];
  await node.settle(quotas.alter(nodeCaller, { entries, validateOnly: false }));
  await grant(rig, aclOf('read topic', { principal: 'User:other', resourceName: 't' }));
  const opened = await node.settle(node.metadata.submit({ kind: 'openSession', owner: 'secret', timeoutMs: 600_000 }));
  if (opened.kind !== 'committed') throw new Error('no session');
  const { sessionId } = opened.reply;
  const value = Buffer.from('secret');
  const operations = [{ kind: 'put', path: '/k', value, sequential: false, session: undefined }] as const;
  await node.settle(
    coordination.change(nodeCaller, { kind: 'transact', conditions: [], operations, otherwise: [] }, ''),
  );
  for (const purpose of ['election', 'lock'] as const)
    await node.settle(
      coordination.change(nodeCaller, { kind: 'campaign', purpose, name: 'e', sessionId, value, wait: true }, ''),
    );
  return { topicId, sessionId };
}

/** Every durable change moves one of these positions. A member that joins a group is in the list of groups. */
function stateOf({ node }: GrpcRig): string {
  const logs = [...node.logManager.logs.values()].map(({ startOffset, endOffset }) => [startOffset, endOffset]);
  let groups: unknown;
  node.broker.services.groups.list(nodeCaller, (result) => (groups = result));
  return textOf([node.metadata.position(), logs, groups]);
}

/** As in Kafka, the revision of the cluster is no secret, and neither is whether a random topic id is in use. */
function comparable(response: string): string {
  return response
    .replace(/"revision":\d+|"abortedTransactions":(null|\[\])/g, '')
    .replace(
      /"errorMessage":"(No topic has this id|User:ANONYMOUS lacks the right \S+ on the topic \S+[0-9a-f]{32})([^"\\]|\\.)*"/g,
      '',
    )
    .replaceAll(`Code":${ErrorCode.UNKNOWN_TOPIC_ID}`, 'Code":29');
}

const listeners: readonly (readonly [
  string,
  RequestRules,
  (furnished: Furnished, rig: GrpcRig) => readonly Probe[],
])[] = [
  ['Kafka', kafkaRules, kafkaProbes],
  ['gRPC', grpcRules, grpcProbes],
];

test('each handler has a rule, and each rule has a sample', async () => {
  const rig = await startSecured();
  const nothing = { topicId: '0'.repeat(32), sessionId: 0 };
  const methods = rig.registrations.map(({ method }) => nameOf(method));

  expect(new Set(Object.keys(grpcRules).map((name) => name.split(':')[0]))).toEqual(new Set(methods));
  for (const [, rules, probesOf] of listeners)
    expect(new Set(probesOf(nothing, rig).map(({ name }) => name))).toEqual(new Set(Object.keys(rules)));
  await rig.node.stop();
});

test.each(listeners)(
  '%s: a request is refused, without an effect and without a trace of its resources, unless it has all rights of its rule',
  async (listener, rules, probesOf) => {
    const [full, empty] = [await startSecured(), await startSecured()];
    const probes = probesOf(await furnish(full), full).map((probe) => ({ ...probe, ...rules[probe.name]! }));
    const refusedIn = async (probe: (typeof probes)[number], title: string): Promise<string> => {
      const before = stateOf(full);
      const response = await probe.send(full);
      expect.soft(stateOf(full), title).toBe(before);
      if (probe.rights.length === 0 || probe.isListing || probe.isMute === true) return response;
      expect.soft(response, title).toMatch(refusal);
      if (listener === 'gRPC') expect.soft(response, title).toContain('User:ANONYMOUS lacks the right');
      return response;
    };

    for (const probe of probes)
      expect
        .soft(comparable(await refusedIn(probe, probe.title)), probe.title)
        .toBe(comparable(await probe.send(empty)));

    const newest = [...new Map(probes.map((probe) => [probe.name, probe])).values()];
    for (const probe of newest.filter(({ rights }) => rights.length > 0)) {
      const acls = probe.rights.map((right) => aclOf(right));
      for (const missing of acls.length > 1 ? acls : []) {
        await grant(full, ...acls.filter((acl) => acl !== missing));
        await refusedIn(probe, `${probe.title} without ${probe.rights[acls.indexOf(missing)]}`);
        await revoke(full, ...acls);
      }
      const without = probe.isListing ? await probe.send(full) : '';
      await grant(full, ...acls);
      const response = await probe.send(full);
      expect.soft(response, `${probe.title} with its rights`).not.toMatch(refusal);
      expect.soft(response.length, `${probe.title} with its rights`).toBeGreaterThan(without.length);
      await revoke(full, ...acls);
    }

    expect(full.node.logger.events.filter(({ level }) => level === 'error')).toEqual([]);
    await Promise.all([full.node.stop(), empty.node.stop()]);
  },
  60_000,
);
