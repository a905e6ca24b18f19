/** The Kafka requests of the workload. */

import { describeError, type ErrorCode, type TopicId } from '@ottla/base';
import * as kafka from '@ottla/kafka-protocol';
import { type Call, callOf } from './kafka-client.ts';

const timeoutMs = 2000;

/** One batch for one partition. */
export interface ProduceInput {
  readonly topic: string;
  readonly partition: number;
  readonly acks: -1 | 0 | 1;
  readonly records: Uint8Array;
}

export function produceCall({ topic, partition, acks, records }: ProduceInput): Call<kafka.ProduceResponse> {
  const topicData = [{ name: topic, partitionData: [{ index: partition, records }] }];
  return callOf(kafka.produceApi, 9, { acks, timeoutMs, topicData });
}

/** Produce with acks=all to partition 0 of the topic with this id. From version 13 on, requests contain topic ids. */
export function produceToIdCall(topicId: TopicId, records: Uint8Array): Call<kafka.ProduceResponse> {
  const topicData = [{ topicId, partitionData: [{ index: 0, records }] }];
  return callOf(kafka.produceApi, 13, { acks: -1, timeoutMs, topicData });
}

/** Fetch in any version from 4 on. */
export function fetchCall(request: kafka.FetchRequestInput, version: number): Call<kafka.FetchResponse> {
  return callOf(kafka.fetchApi, version, request);
}

/** The first offset of a partition. */
export function firstOffsetCall(name: string, partitionIndex: number): Call<kafka.ListOffsetsResponse> {
  const earliest = -2;
  const topics = [{ name, partitions: [{ partitionIndex, timestamp: earliest }] }];
  return callOf(kafka.listOffsetsApi, 7, { replicaId: -1, isolationLevel: 0, topics });
}

/** Metadata of these topics, or of all. */
export function metadataCall(names: readonly string[] | null, autoCreate: boolean): Call<kafka.MetadataResponse> {
  const topics = names?.map((name) => ({ name })) ?? null;
  return callOf(kafka.metadataApi, 12, { topics, allowAutoTopicCreation: autoCreate });
}

/** The first request for a group creates the topic with the committed offsets. */
export function coordinatorCall(kind: 'group' | 'transaction', key: string): Call<kafka.FindCoordinatorResponse> {
  return callOf(kafka.findCoordinatorApi, 2, { key, keyType: kind === 'group' ? 0 : 1 });
}

/** A new producer id. */
export function initProducerIdCall(): Call<kafka.InitProducerIdResponse> {
  return callOf(kafka.initProducerIdApi, 4, { transactionalId: null, transactionTimeoutMs: 0 });
}

/** Creates one topic. */
export function createTopicCall(
  name: string,
  numPartitions: number,
  values: ReadonlyMap<string, string>,
  replicationFactor: number,
): Call<kafka.CreateTopicsResponse> {
  const configs = [...values].map(([config, value]) => ({ name: config, value }));
  const topics = [{ name, numPartitions, replicationFactor, assignments: [], configs }];
  return callOf(kafka.createTopicsApi, 7, { topics, timeoutMs });
}

/** Deletes a topic by name. */
export function deleteTopicCall(name: string): Call<kafka.DeleteTopicsResponse> {
  return callOf(kafka.deleteTopicsApi, 5, { topicNames: [name], timeoutMs });
}

export function deleteTopicByIdCall(topicId: TopicId): Call<kafka.DeleteTopicsResponse> {
  return callOf(kafka.deleteTopicsApi, 6, { topics: [{ name: null, topicId }], timeoutMs });
}

/** Raises the log start offset of a partition. */
export function deleteRecordsCall(name: string, partition: number, offset: number): Call<kafka.DeleteRecordsResponse> {
  const topics = [{ name, partitions: [{ partitionIndex: partition, offset }] }];
  return callOf(kafka.deleteRecordsApi, 2, { topics, timeoutMs });
}

/** Sets one config of a topic. */
export function setConfigCall(topic: string, name: string, value: string): Call<kafka.IncrementalAlterConfigsResponse> {
  const resources = [{ resourceType: 2, resourceName: topic, configs: [{ name, configOperation: 0, value }] }];
  return callOf(kafka.incrementalAlterConfigsApi, 1, { resources, validateOnly: false });
}

/** Elects the preferred leader of one partition. */
export function electPreferredCall(topic: string, partition: number): Call<kafka.ElectLeadersResponse> {
  const topicPartitions = [{ topic, partitions: [partition] }];
  return callOf(kafka.electLeadersApi, 2, { electionType: 0, topicPartitions, timeoutMs });
}

/** Moves a partition to these brokers, in order of preference. Null cancels the reassignment. */
export function reassignCall(
  name: string,
  partitionIndex: number,
  replicas: readonly number[] | null,
): Call<kafka.AlterPartitionReassignmentsResponse> {
  const topics = [{ name, partitions: [{ partitionIndex, replicas }] }];
  return callOf(kafka.alterPartitionReassignmentsApi, 1, { timeoutMs, topics, allowReplicationFactorChange: true });
}

/** The topic ids in a response, by name. */
export function topicIdsOf(metadata: kafka.MetadataResponse): ReadonlyMap<string, TopicId> {
  const ids = new Map<string, TopicId>();
  for (const { name, topicId, errorCode } of metadata.topics)
    if (name !== null && errorCode === 0) ids.set(name, topicId);
  return ids;
}

/** The name of an error code in a response. */
export function errorName(code: number): string {
  return describeError(code as ErrorCode).name;
}
