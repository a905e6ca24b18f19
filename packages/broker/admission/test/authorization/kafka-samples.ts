/** The requests for each row of `kafkaRules`, in every served version. */

import { batchOf, sampleRequests } from '@ottla/broker/testing';
import { handlersByKey } from '@ottla/kafka-listener';
import { ApiKey, findApi, noUuid } from '@ottla/kafka-protocol';

export interface KafkaSample {
  readonly name: string;
  readonly key: number;
  readonly version: number;
  readonly request: unknown;
}

type Fields = (version: number) => object;

const configs =
  (fields: object): Fields =>
  () => ({ resources: [{ resourceType: 2, resourceName: 't', ...fields }], validateOnly: false });
const retention = { configs: [{ name: 'retention.ms', configOperation: 0, value: '9999999' }] };
const keys =
  (key: string, keyType: number): Fields =>
  (version) => ({
    ...(version >= 4 ? { coordinatorKeys: [key] } : { key }),
    keyType,
  });
const producer = { producerId: 0, producerEpoch: 0 };

/** These fields replace those of the common samples, so that each request would have an effect. */
const replaced: ReadonlyMap<number, Fields> = new Map<number, Fields>([
  [ApiKey.ListOffsets, () => ({ topics: [{ name: 't', partitions: [{ partitionIndex: 0, timestamp: -1 }] }] })],
  [ApiKey.FindCoordinator, keys('g', 0)],
  [ApiKey.DescribeConfigs, configs({ configurationKeys: null })],
  [ApiKey.AlterConfigs, configs(retention)],
  [ApiKey.IncrementalAlterConfigs, configs(retention)],
  [ApiKey.AlterClientQuotas, () => ({ validateOnly: false })],
  [ApiKey.ElectLeaders, () => ({ topicPartitions: [{ topic: 't', partitions: [0] }] })],
  [ApiKey.CreatePartitions, () => ({ topics: [{ name: 't', count: 2, assignments: null }] })],
  [
    ApiKey.DeleteTopics,
    (version) => (version >= 6 ? { topics: [{ name: 't', topicId: noUuid }] } : { topicNames: ['t'] }),
  ],
  [ApiKey.EndTxn, () => producer],
  [ApiKey.AddOffsetsToTxn, () => producer],
  [ApiKey.TxnOffsetCommit, () => producer],
  [ApiKey.ListTransactions, () => ({ producerIdFilters: [] })],
]);

/** Requests that end what others need come last. */
const last: readonly number[] = [ApiKey.EndTxn, ApiKey.WriteTxnMarkers, ApiKey.DeleteGroups, ApiKey.DeleteTopics];

export function kafkaSamples(topicId: string): readonly KafkaSample[] {
  const handlers = [...handlersByKey.values()].sort((a, b) => last.indexOf(a.key) - last.indexOf(b.key));
  const common = handlers.flatMap(({ key, minVersion, maxVersion }) =>
    Array.from({ length: maxVersion - minVersion + 1 }, (_, index) => {
      const version = minVersion + index;
      const request = {
        ...(sampleRequests.get(key)!(version, { name: 't', id: topicId }) as object),
        ...replaced.get(key)?.(version),
      };
      return { name: findApi(key)!.name, key, version, request };
    }),
  );
  const records = batchOf({ values: ['x'], transactional: true, producer: { id: 0, epoch: 0, sequence: 1 } });
  const produce = {
    acks: -1,
    timeoutMs: 100,
    transactionalId: 'id',
    topicData: [{ name: 't', partitionData: [{ index: 0, records }] }],
  };
  const init = { transactionalId: 'id', transactionTimeoutMs: 1000 };
  return [
    { name: 'Produce: in a transaction', key: ApiKey.Produce, version: 12, request: produce },
    { name: 'Metadata: all topics', key: ApiKey.Metadata, version: 12, request: { topics: null } },
    {
      name: 'FindCoordinator: of a transactional id',
      key: ApiKey.FindCoordinator,
      version: 4,
      request: keys('id', 1)(4),
    },
    ...common,
    { name: 'InitProducerId: with a transactional id', key: ApiKey.InitProducerId, version: 4, request: init },
  ];
}
