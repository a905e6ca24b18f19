/**
 * Compares the APIs of share groups, in each version: a fixed story of two members, with wrong requests between its steps.
 * Epochs of the group, texts and the division into batches may differ, so error codes, offsets and delivery counts are compared.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { ErrorCode } from '@ottla/base';
import type * as protocol from '@ottla/kafka-protocol';
import { ApiKey } from '@ottla/kafka-protocol';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { RecordBatchBuilder } from '@ottla/record-batch';
import { Peer } from './peer.ts';

/** These need a share group, so histories of other requests leave them out. */
export const shareKeys: ReadonlySet<number> = new Set([
  ApiKey.ShareGroupHeartbeat,
  ApiKey.ShareGroupDescribe,
  ApiKey.ShareFetch,
  ApiKey.ShareAcknowledge,
  ApiKey.DescribeShareGroupOffsets,
  ApiKey.AlterShareGroupOffsets,
  ApiKey.DeleteShareGroupOffsets,
]);

const waitMsMax = 60_000;
const [accept, release, reject, renew] = [1, 2, 3, 4];

/** One member on one broker, with its own connection. `name` is its group and its topic. */
class Member {
  readonly peer: Peer;
  topicId = '';
  readonly #name: string;
  readonly #id: string;
  readonly #version: number;
  #sessionEpoch = 0;

  constructor(peer: Peer, name: string, id: string, version: number) {
    this.peer = peer;
    this.#name = name;
    this.#id = id;
    this.#version = version;
  }

  async beat(memberEpoch: number, more: object = {}): Promise<protocol.ShareGroupHeartbeatResponse> {
    const request = {
      groupId: this.#name,
      memberId: this.#id,
      memberEpoch,
      subscribedTopicNames: [this.#name],
      ...more,
    };
    return this.peer.need(ApiKey.ShareGroupHeartbeat, 1, request);
  }

  /** Kafka assigns a partition when its state is initialised. */
  async join(): Promise<unknown> {
    let response = await askUntil(
      () => this.beat(0),
      ({ errorCode }) => errorCode === ErrorCode.NONE,
    );
    const beat = async (): Promise<typeof response> => (response = await this.beat(response.memberEpoch));
    const { assignment, heartbeatIntervalMs } = await askUntil(
      beat,
      (one) => (one.assignment?.topicPartitions.length ?? 0) > 0,
    );
    this.topicId = assignment?.topicPartitions[0]?.topicId ?? '';
    return [heartbeatIntervalMs, assignment?.topicPartitions.map(({ partitions }) => partitions)];
  }

  /** The error code, and the delivery count of each acquired offset. */
  async fetch(more: object = {}): Promise<unknown[]> {
    const bounds = { maxWaitMs: 300, minBytes: 1, maxRecords: 100, batchSize: 100, forgottenTopicsData: [] };
    const response = await this.peer.need<protocol.ShareFetchResponse>(ApiKey.ShareFetch, this.#version, {
      ...this.#request([], more),
      ...bounds,
      ...more,
    });
    const partitions = response.responses.flatMap((topic) => topic.partitions);
    const acquired = partitions
      .flatMap(({ acquiredRecords }) => acquiredRecords)
      .flatMap(({ firstOffset, lastOffset, deliveryCount }) =>
        Array.from({ length: lastOffset - firstOffset + 1 }, (_, index) => `${firstOffset + index}#${deliveryCount}`),
      );
    return [response.errorCode || (partitions.find(({ errorCode }) => errorCode !== 0)?.errorCode ?? 0), ...acquired];
  }

  async acknowledge(
    firstOffset: number,
    lastOffset: number,
    acknowledgeTypes: number[],
    more: object = {},
  ): Promise<unknown> {
    const request = { ...this.#request([{ firstOffset, lastOffset, acknowledgeTypes }], more), ...more };
    const response = await this.peer.need<protocol.ShareAcknowledgeResponse>(
      ApiKey.ShareAcknowledge,
      this.#version,
      request,
    );
    return [
      response.errorCode,
      ...response.responses.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode)),
    ];
  }

  #request(acknowledgementBatches: readonly object[], more: object): object {
    const topics = [{ topicId: this.topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }];
    const shareSessionEpoch = 'shareSessionEpoch' in more ? -1 : this.#sessionEpoch++;
    return { groupId: this.#name, memberId: this.#id, shareSessionEpoch, topics };
  }
}

/** At the deadline it returns the last response, which is then compared with that of the other server. */
async function askUntil<Result>(ask: () => Promise<Result>, isDone: (result: Result) => boolean): Promise<Result> {
  const endMs = performance.now() + waitMsMax;
  for (;;) {
    const result = await ask();
    if (isDone(result) || performance.now() > endMs) return result;
    await sleep(100);
  }
}

async function prepare(peer: Peer, name: string): Promise<void> {
  const topics = [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }];
  await peer.need(ApiKey.CreateTopics, 5, { topics, timeoutMs: waitMsMax, validateOnly: false });
  const configs = [{ name: 'share.auto.offset.reset', configOperation: 0, value: 'earliest' }];
  await peer.need(ApiKey.IncrementalAlterConfigs, 1, {
    resources: [{ resourceType: 32, resourceName: name, configs }],
    validateOnly: false,
  });
  const builder = new RecordBatchBuilder();
  for (let count = 0; count < 6; count += 1) builder.tryAppend({ key: null, value: null, timestampMs: Date.now() });
  const topicData = [
    { name, partitionData: [{ index: 0, records: builder.build(createNodeCompression(), nodeCrc32c) }] },
  ];
  const produce = (): Promise<protocol.ProduceResponse> =>
    peer.need(ApiKey.Produce, 9, { transactionalId: null, acks: -1, timeoutMs: waitMsMax, topicData });
  await askUntil(produce, ({ responses }) => responses[0]?.partitionResponses[0]?.errorCode === ErrorCode.NONE);
}

function administration(
  peer: Peer,
  name: string,
): Record<'describe' | 'offsets' | 'reset' | 'forget', (groupId?: string) => Promise<unknown>> {
  return {
    describe: async (groupId = name) => {
      const { groups } = await peer.need<protocol.ShareGroupDescribeResponse>(ApiKey.ShareGroupDescribe, 1, {
        groupIds: [groupId],
      });
      return groups.map(({ errorCode, groupState, assignorName, members }) => [
        errorCode,
        groupState,
        assignorName,
        members.map(({ memberId }) => memberId).sort(),
      ]);
    },
    offsets: async (groupId = name) => {
      const request = { groups: [{ groupId, topics: [{ topicName: name, partitions: [0] }] }] };
      const { groups } = await peer.need<protocol.DescribeShareGroupOffsetsResponse>(
        ApiKey.DescribeShareGroupOffsets,
        1,
        request,
      );
      return groups.map(({ errorCode, topics }) => [
        errorCode,
        topics[0]?.partitions.map((one) => [one.errorCode, one.startOffset, one.lag]),
      ]);
    },
    reset: async (groupId = name) => {
      const topics = [{ topicName: name, partitions: [{ partitionIndex: 0, startOffset: 4 }] }];
      const response = await peer.need<protocol.AlterShareGroupOffsetsResponse>(ApiKey.AlterShareGroupOffsets, 0, {
        groupId,
        topics,
      });
      return response.errorCode || response.responses[0]?.partitions[0]?.errorCode;
    },
    forget: async (groupId = name) => {
      const response = await peer.need<protocol.DeleteShareGroupOffsetsResponse>(ApiKey.DeleteShareGroupOffsets, 0, {
        groupId,
        topics: [{ topicName: name }],
      });
      return response.errorCode || response.responses[0]?.errorCode;
    },
  };
}

/** The result of each step. */
async function story(broker: Peer['name'], port: number, name: string, version: number): Promise<Map<string, string>> {
  // Kafka's share sessions need the form of its own ids.
  const [first, second] = ['A', 'B'].map(
    (letter) => new Member(new Peer(broker, port), name, `${letter.repeat(21)}Q`, version),
  ) as [Member, Member];
  const { describe, offsets, reset, forget } = administration(first.peer, name);
  const codeOf = async (response: Promise<{ errorCode: number }>): Promise<number> => (await response).errorCode;
  const hasRecords = (result: unknown[]): boolean => result.length > 1;
  const steps: Record<string, () => Promise<unknown>> = {
    'join without topics': () => codeOf(first.beat(0, { subscribedTopicNames: [] })),
    'heartbeat of an unknown group': () => codeOf(first.beat(1)),
    'describe an unknown group': describe,
    'offsets of an unknown group': offsets,
    'forget in an unknown group': forget,
    join: () => first.join(),
    'heartbeat of an unknown member': () => codeOf(second.beat(1)),
    'heartbeat with a later epoch': () => codeOf(first.beat(99)),
    'second join': () => second.join(),
    describe,
    'fetch without a session': () => first.fetch({ shareSessionEpoch: 1 }),
    fetch: () => askUntil(() => first.fetch(), hasRecords),
    'fetch with a wrong epoch': () => first.fetch({ shareSessionEpoch: 999 }),
    'fetch of held records': () => second.fetch(),
    'accept a record of another member': () => second.acknowledge(0, 0, [accept]),
    'too few types': () => first.acknowledge(0, 2, [accept, accept]),
    'an unknown type': () => first.acknowledge(0, 0, [9]),
    'accept with epoch 0': () => first.acknowledge(0, 0, [accept], { shareSessionEpoch: 0 }),
    'release, accept, reject': () => first.acknowledge(0, 2, [release, accept, reject]),
    'accept twice': () => first.acknowledge(1, 1, [accept]),
    'renew without saying so': () => first.acknowledge(3, 3, [renew]),
    renew: () => (version < 2 ? Promise.resolve() : first.acknowledge(3, 3, [renew], { isRenewAck: true })),
    'fetch the released record': () => askUntil(() => second.fetch(), hasRecords),
    'accept it': () => second.acknowledge(0, 0, [accept]),
    // Kafka's start offset is that of an earlier write.
    lag: async () => JSON.stringify(await offsets()).replace(/\d+,(\d+\]+)$/, '$1'),
    'reset with members': reset,
    'forget with members': forget,
    'close the session': () => first.acknowledge(3, 3, [accept], { shareSessionEpoch: -1 }),
    'fetch what the session held': () => askUntil(() => second.fetch(), hasRecords),
    'close the second session': () => second.acknowledge(4, 5, [accept], { shareSessionEpoch: -1 }),
    leave: () => Promise.all([first, second].map((member) => codeOf(member.beat(-1)))),
    'describe without members': describe,
    reset,
    'offsets after the reset': offsets,
    forget,
    'offsets after that': offsets,
  };
  const results = new Map<string, string>();
  try {
    await prepare(first.peer, name);
    for (const [title, step] of Object.entries(steps)) results.set(title, JSON.stringify((await step()) ?? null));
    return results;
  } finally {
    for (const { peer } of [first, second]) peer.close();
  }
}

/** Returns the differences. */
export async function compareShares(stage: {
  readonly kafkaPort: number;
  readonly ottlaPort: number;
  readonly timeMs: number;
}): Promise<string[]> {
  const problems: string[] = [];
  for (const version of [1, 2]) {
    const name = `shares-${stage.timeMs}-${version}`;
    const [kafka, ottla] = await Promise.all([
      story('Kafka', stage.kafkaPort, name, version),
      story('Ottla', stage.ottlaPort, name, version),
    ]);
    for (const [title, result] of kafka)
      if (result !== ottla.get(title))
        problems.push(`share groups, version ${version}, ${title}: Kafka ${result}, Ottla ${ottla.get(title)}`);
    console.log(`share groups, version ${version}: ${kafka.size} steps`);
  }
  return problems;
}
