/** Details of the admin APIs that tools for Kafka rely on. Error codes and values are those of Apache Kafka. */
import { ErrorCode } from '@ottla/base';
import { batchOf, startTestNode, type TestClient, type TestNode } from '@ottla/broker/testing';
import {
  type AlterClientQuotasResponse,
  ApiKey,
  type ApiVersionsResponse,
  type CreatePartitionsResponse,
  type CreateTopicsResponse,
  type DeleteRecordsResponse,
  type DeleteTopicsResponse,
  type DescribeClientQuotasResponse,
  type DescribeClusterResponse,
  type DescribeConfigsResponse,
  type DescribeLogDirsResponse,
  type DescribeTopicPartitionsResponse,
  type ElectLeadersResponse,
  type ListConfigResourcesResponse,
  type ListOffsetsResponse,
  type MetadataResponse,
} from '@ottla/kafka-protocol';
import { describe, expect, test } from 'vitest';

const { NONE, INVALID_REQUEST, INVALID_TOPIC_EXCEPTION, POLICY_VIOLATION, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;
const noId = '0'.repeat(32);
const timeoutMs = 1000;

interface NodeWithClient {
  readonly node: TestNode;
  readonly client: TestClient;
  ask<Response>(key: number, version: number, request: unknown): Promise<Response>;
}

async function start(...topics: readonly string[]): Promise<NodeWithClient> {
  const node = await startTestNode();
  for (const topic of topics) await node.createTopic(topic);
  const client = await node.connect();
  const ask = <Response>(key: number, version: number, request: unknown): Promise<Response> =>
    node.settle(client.send<Response>(key, version, request));
  return { node, client, ask };
}

describe('a resource that a request names more than once', () => {
  test('is refused and remains unchanged', async () => {
    const { node, ask } = await start('t', 'u');
    const names = ['t', 'u', 't'];
    const topics = [3, 4].map((count) => ({ name: 't', count, assignments: null }));
    const partitions = [-1, -2].map((timestamp) => ({ partitionIndex: 0, timestamp }));

    const grown = await ask<CreatePartitionsResponse>(ApiKey.CreatePartitions, 3, {
      ...{ topics, timeoutMs, validateOnly: false },
    });
    const offsets = await ask<ListOffsetsResponse>(ApiKey.ListOffsets, 7, {
      ...{ replicaId: -1, topics: [{ name: 't', partitions }] },
    });
    const deleted = await ask<DeleteTopicsResponse>(ApiKey.DeleteTopics, 5, { topicNames: names, timeoutMs });

    expect(grown.results.map(({ name, errorCode }) => [name, errorCode])).toEqual([['t', INVALID_REQUEST]]);
    expect(offsets.topics[0]?.partitions.map(({ errorCode }) => errorCode)).toEqual([INVALID_REQUEST]);
    expect(deleted.responses.map(({ name, errorCode }) => [name, errorCode])).toEqual([
      ['t', INVALID_REQUEST],
      ['u', NONE],
    ]);
    expect([...node.metadata.image().topicIds.keys()]).toEqual(['t']);
    await node.stop();
  });

  test('a delete request with the name and the id of two topics deletes neither', async () => {
    const { node, ask } = await start('t', 'u');
    const topicId = node.metadata.image().topicIds.get('u');

    const request = { topics: [{ name: 't', topicId }], timeoutMs };
    const { responses } = await ask<DeleteTopicsResponse>(ApiKey.DeleteTopics, 6, request);

    expect(responses[0]?.errorCode).toBe(INVALID_REQUEST);
    expect(node.metadata.image().topics.size).toBe(2);
    await node.stop();
  });
});

describe('metadata', () => {
  test('has an error for an invalid name, and each topic once', async () => {
    const { node, ask } = await start('t');
    const topics = ['a b', 't', 'x', 't'].map((name) => ({ name, topicId: noId }));

    const response = await ask<MetadataResponse>(ApiKey.Metadata, 12, { topics, allowAutoTopicCreation: false });

    expect(response.topics.map(({ name, errorCode }) => [name, errorCode])).toEqual([
      ['a b', INVALID_TOPIC_EXCEPTION],
      ['t', NONE],
      ['x', UNKNOWN_TOPIC_OR_PARTITION],
    ]);
    await node.stop();
  });

  test('can be requested by topic id from version 12 on', async () => {
    const { node, ask } = await start('t', 'u');
    const topicId = node.metadata.image().topicIds.get('u');
    const request = { topics: [{ name: 't', topicId }], allowAutoTopicCreation: false };

    const older = await ask<MetadataResponse>(ApiKey.Metadata, 11, request);
    const newer = await ask<MetadataResponse>(ApiKey.Metadata, 12, request);

    expect(older.topics.map(({ errorCode }) => errorCode)).toEqual([INVALID_REQUEST]);
    expect(newer.topics.map(({ name, errorCode }) => [name, errorCode])).toEqual([['u', NONE]]);
    await node.stop();
  });

  test('has the authorized operations on request', async () => {
    const { node, ask } = await start('t');
    const include = { includeClusterAuthorizedOperations: true, includeTopicAuthorizedOperations: true };
    const topics = [{ name: 't', topicId: noId }];

    const metadata = await ask<MetadataResponse>(ApiKey.Metadata, 10, { topics, ...include });
    const silent = await ask<MetadataResponse>(ApiKey.Metadata, 10, { topics });
    const cluster = await ask<DescribeClusterResponse>(ApiKey.DescribeCluster, 1, { ...include, endpointType: 1 });

    expect([metadata.topics[0]?.topicAuthorizedOperations, metadata.clusterAuthorizedOperations]).toEqual([3576, 8096]);
    expect(silent.topics[0]?.topicAuthorizedOperations).toBe(-(2 ** 31));
    expect(cluster.clusterAuthorizedOperations).toBe(8096);
    await node.stop();
  });

  test('endpoints of controllers do not exist, and other types are refused', async () => {
    const { node, ask } = await start();
    const codes: number[] = [];
    for (const endpointType of [1, 2, 3])
      codes.push((await ask<DescribeClusterResponse>(ApiKey.DescribeCluster, 1, { endpointType })).errorCode);

    expect(codes).toEqual([NONE, ErrorCode.MISMATCHED_ENDPOINT_TYPE, ErrorCode.UNSUPPORTED_ENDPOINT_TYPE]);
    await node.stop();
  });
});

describe('configs', () => {
  test('an empty list of names returns all configs, and a default has the name of its broker config', async () => {
    const { node, ask } = await start('t');
    const resources = [{ resourceType: 2, resourceName: 't', configurationKeys: [] }];

    const request = { resources, includeSynonyms: true };
    const { results } = await ask<DescribeConfigsResponse>(ApiKey.DescribeConfigs, 4, request);
    const synonymsOf = (name: string) => results[0]?.configs.find((config) => config.name === name)?.synonyms;

    expect(synonymsOf('cleanup.policy')).toEqual([{ name: 'log.cleanup.policy', value: 'delete', source: 5 }]);
    expect(synonymsOf('retention.ms')).toEqual([]);
    expect(synonymsOf('remote.storage.enable')).toEqual([]);
    await node.stop();
  });

  test('the response to a new topic has its effective configs, also if it is only validated', async () => {
    const { node, ask } = await start();
    const topic = { name: 't', numPartitions: 1, replicationFactor: 1, assignments: [] };
    const topics = [{ ...topic, configs: [{ name: 'retention.ms', value: '5' }] }];

    for (const validateOnly of [true, false]) {
      const request = { topics, timeoutMs, validateOnly };
      const { topics: created } = await ask<CreateTopicsResponse>(ApiKey.CreateTopics, 5, request);
      const configs = new Map(created[0]?.configs?.map((config) => [config.name, config]));
      expect(configs.get('retention.ms')).toMatchObject({ value: '5', configSource: 1 });
      expect(configs.get('cleanup.policy')).toMatchObject({ value: 'delete', configSource: 5 });
    }
    await node.stop();
  });

  test('the topic of the metadata log cannot be created', async () => {
    const { node, ask } = await start();
    const topic = { name: '__cluster_metadata', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };

    const { topics } = await ask<CreateTopicsResponse>(ApiKey.CreateTopics, 5, { topics: [topic], timeoutMs });

    expect(topics[0]?.errorCode).toBe(INVALID_REQUEST);
    await node.stop();
  });

  test('resources with configs are listed by type', async () => {
    const { node, ask } = await start('t');
    const list = async (version: number, resourceTypes: readonly number[]) => {
      const response = await ask<ListConfigResourcesResponse>(ApiKey.ListConfigResources, version, { resourceTypes });
      return [response.errorCode, ...response.configResources.map((one) => `${one.resourceType}:${one.resourceName}`)];
    };

    expect(await list(1, [])).toEqual([NONE, '4:1', '2:t']);
    expect(await list(1, [2])).toEqual([NONE, '2:t']);
    expect(await list(1, [3])).toEqual([ErrorCode.UNSUPPORTED_VERSION]);
    expect(await list(0, [])).toEqual([NONE]);
    await node.stop();
  });
});

describe('logs', () => {
  test('records are deleted on request only if the cleanup policy allows it', async () => {
    const { node, client, ask } = await start('t', '__consumer_offsets');
    await node.createTopic('compacted', 1, { 'cleanup.policy': 'compact' });
    await node.settle(client.produce('compacted', batchOf({ values: ['a', 'b'], key: 'k' })));
    await node.settle(client.produce('t', batchOf(['a', 'b'])));
    const codes: [string, number][] = [];
    for (const name of ['t', 'compacted', '__consumer_offsets']) {
      const topics = [{ name, partitions: [{ partitionIndex: 0, offset: -1 }] }];
      const response = await ask<DeleteRecordsResponse>(ApiKey.DeleteRecords, 2, { topics, timeoutMs });
      codes.push([name, response.topics[0]!.partitions[0]!.errorCode]);
    }

    expect(codes).toEqual([
      ['t', NONE],
      ['compacted', POLICY_VIOLATION],
      ['__consumer_offsets', INVALID_TOPIC_EXCEPTION],
    ]);
    expect([...node.logManager.logs.values()].map(({ startOffset }) => startOffset).sort()).toEqual([0, 0, 2]);
    await node.stop();
  });

  test('the size of the volume is returned, and a failed fetch has no offsets', async () => {
    const { node, client, ask } = await start('t');
    await node.settle(client.produce('t', batchOf(['a'])));

    const sizes = await ask<DescribeLogDirsResponse>(ApiKey.DescribeLogDirs, 4, { topics: null });
    const fetched = await node.settle(client.fetch([{ topic: 't', offset: 9 }]));

    expect(sizes.results[0]).toMatchObject({ totalBytes: 2_999_999, usableBytes: 1_000_000 });
    const failed = { highWatermark: -1, lastStableOffset: -1, logStartOffset: -1 };
    expect(fetched.responses[0]?.partitions[0]).toMatchObject({ errorCode: ErrorCode.OFFSET_OUT_OF_RANGE, ...failed });
    await node.stop();
  });
});

describe('pages of topics', () => {
  test('continue only from a valid cursor', async () => {
    const { node, ask } = await start('t', 'u');
    const from = async (topicName: string, partitionIndex: number) => {
      const request = { topics: [{ name: 't' }], responsePartitionLimit: 9, cursor: { topicName, partitionIndex } };
      const response = await ask<DescribeTopicPartitionsResponse>(ApiKey.DescribeTopicPartitions, 0, request);
      return response.topics.map(({ errorCode }) => errorCode);
    };

    expect([await from('t', 0), await from('t', -1), await from('u', 0)]).toEqual([
      [NONE],
      [INVALID_REQUEST],
      [INVALID_REQUEST],
    ]);
    await node.stop();
  });
});

describe('the cluster', () => {
  test('an election is not needed if the preferred leader already leads', async () => {
    const { node, ask } = await start('t');
    const elect = async (topicPartitions: unknown) => {
      const request = { electionType: 0, topicPartitions, timeoutMs };
      const response = await ask<ElectLeadersResponse>(ApiKey.ElectLeaders, 2, request);
      return response.replicaElectionResults.flatMap((topic) =>
        topic.partitionResult.map(({ errorCode }) => errorCode),
      );
    };

    expect(await elect([{ topic: 't', partitions: [0, 7] }])).toEqual([
      ErrorCode.ELECTION_NOT_NEEDED,
      UNKNOWN_TOPIC_OR_PARTITION,
    ]);
    expect(await elect(null)).toEqual([]);
    await node.stop();
  });

  test('the feature levels are returned', async () => {
    const { node, ask } = await start();

    const response = await ask<ApiVersionsResponse>(ApiKey.ApiVersions, 3, {
      ...{ clientSoftwareName: 'a', clientSoftwareVersion: '1' },
    });

    expect(response.supportedFeatures[0]).toMatchObject({ name: 'ottla.metadata.version', minVersion: 1 });
    expect(response.finalizedFeatures[0]).toMatchObject({ name: 'ottla.metadata.version' });
    expect(response.finalizedFeaturesEpoch).toBeGreaterThan(0);
    await node.stop();
  });

  test('quota entities have the client id before the user, and there are none for addresses', async () => {
    const { node, ask } = await start();
    const entity = [
      { entityType: 'user', entityName: 'u' },
      { entityType: 'client-id', entityName: 'c' },
    ];
    const ops = [{ key: 'producer_byte_rate', value: 5, remove: false }];
    await ask(ApiKey.AlterClientQuotas, 1, { entries: [{ entity, ops }], validateOnly: false });
    const describeQuotas = (components: unknown) =>
      ask<DescribeClientQuotasResponse>(ApiKey.DescribeClientQuotas, 1, { components, strict: false });

    const all = await describeQuotas([]);
    const addresses = await describeQuotas([{ entityType: 'ip', matchType: 2, match: null }]);

    const gone = [{ key: 'controller_mutation_rate', value: 0, remove: true }];
    const request = { entries: [{ entity, ops: gone }], validateOnly: false };
    const taken = await ask<AlterClientQuotasResponse>(ApiKey.AlterClientQuotas, 1, request);

    expect(taken.entries[0]?.errorCode).toBe(NONE);
    expect(all.entries?.[0]?.entity.map(({ entityType }) => entityType)).toEqual(['client-id', 'user']);
    expect([addresses.errorCode, addresses.entries]).toEqual([NONE, []]);
    await node.stop();
  });
});
