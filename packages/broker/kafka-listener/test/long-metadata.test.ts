import { noTopicId, type TopicId } from '@ottla/base';
import { encodeMetadataResponse, Writer } from '@ottla/kafka-protocol';
import { expect, test } from 'vitest';
import { encodeLongMetadata, encodeTopics } from '../src/handlers/long-metadata.ts';

const versions = Array.from({ length: 14 }, (_, version) => version);

test.each(versions)('version %i: a response that is encoded in parts has the same bytes as a whole one', (version) => {
  const topics = Array.from({ length: 200 }, (_, index) => ({
    errorCode: 0,
    name: `topic-${index}`,
    topicId: version >= 10 ? ('1'.repeat(32) as TopicId) : noTopicId,
    isInternal: false,
    partitions: [
      { errorCode: 0, partitionIndex: 0, leaderId: 1, replicaNodes: [1], isrNodes: [1], offlineReplicas: [] },
    ],
  }));
  const brokers = [{ nodeId: 1, host: 'localhost', port: 9092, rack: null }];
  const parts = [topics.slice(0, 150), topics.slice(150)].map((part) => encodeTopics(part, version));
  const [whole, joined] = [new Writer(), new Writer()];

  encodeMetadataResponse(whole, { brokers, topics, clusterId: 'c', controllerId: 1 }, version);
  const response = { brokers, topics: [], clusterId: 'c', controllerId: 1, encodedTopics: parts };
  encodeLongMetadata(joined, response, version);

  expect(Buffer.concat(joined.finish()).equals(Buffer.concat(whole.finish()))).toBe(true);
});
