/** The Kafka requests of transactions, with and without the epoch bump of KIP-890. */
import * as kafka from '@ottla/kafka-protocol';
import { indexOf, topicOf } from '../history/history.ts';
import type { PartitionKey } from '../history/operations.ts';
import { transactionTimeoutMs } from '../limits.ts';
import { call } from '../workload/group-calls.ts';
import type { Call } from '../workload/kafka-client.ts';
import { keysOf, ledgerTopic } from './topics.ts';

const { ApiKey } = kafka;

export interface Identity {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** A producer. `raisesEpoch`: it has an epoch for each transaction, and adds no partitions itself (KIP-890). */
export interface Session {
  readonly identity: Identity;
  readonly raisesEpoch: boolean;
}

/** All responses are reduced to one error code, and what else the client needs. */
export interface Reply {
  readonly errorCode: number;
}

export interface IdentityReply extends Reply {
  readonly producerId: number;
  readonly producerEpoch: number;
}

function reduced<Response, Reduced>(whole: Call<Response>, reduce: (response: Response) => Reduced): Call<Reduced> {
  return { ...whole, read: (body) => reduce(whole.read(body)) };
}

const replyOf = (errorCode = -1): Reply => ({ errorCode });

export function coordinatorCall(kind: 'group' | 'transaction', key: string): Call<kafka.FindCoordinatorResponse> {
  const codec = { encode: kafka.encodeFindCoordinatorRequest, decode: kafka.decodeFindCoordinatorResponse };
  return call(ApiKey.FindCoordinator, 2, codec, { key, keyType: kind === 'group' ? 0 : 1 });
}

export function initCall(identity: Identity): Call<IdentityReply> {
  const codec = { encode: kafka.encodeInitProducerIdRequest, decode: kafka.decodeInitProducerIdResponse };
  return call(ApiKey.InitProducerId, 4, codec, { ...identity, transactionTimeoutMs });
}

export function addPartitionCall({ identity }: Session, key: PartitionKey): Call<Reply> {
  const codec = { encode: kafka.encodeAddPartitionsToTxnRequest, decode: kafka.decodeAddPartitionsToTxnResponse };
  const whole = call(ApiKey.AddPartitionsToTxn, 3, codec, {
    v3AndBelowTransactionalId: identity.transactionalId,
    v3AndBelowProducerId: identity.producerId,
    v3AndBelowProducerEpoch: identity.producerEpoch,
    v3AndBelowTopics: [{ name: topicOf(key), partitions: [indexOf(key)] }],
  });
  return reduced(whole, ({ resultsByTopicV3AndBelow: [topic] }) =>
    replyOf(topic?.resultsByPartition[0]?.partitionErrorCode),
  );
}

export function writeCall({ identity, raisesEpoch }: Session, key: PartitionKey, records: Uint8Array): Call<Reply> {
  const codec = { encode: kafka.encodeProduceRequest, decode: kafka.decodeProduceResponse };
  const whole = call(ApiKey.Produce, raisesEpoch ? 12 : 9, codec, {
    transactionalId: identity.transactionalId,
    acks: -1,
    timeoutMs: 2000,
    topicData: [{ name: topicOf(key), partitionData: [{ index: indexOf(key), records }] }],
  });
  return reduced(whole, ({ responses }) => replyOf(responses[0]?.partitionResponses[0]?.errorCode));
}

export function addOffsetsCall({ identity }: Session, groupId: string): Call<Reply> {
  const codec = { encode: kafka.encodeAddOffsetsToTxnRequest, decode: kafka.decodeAddOffsetsToTxnResponse };
  return call(ApiKey.AddOffsetsToTxn, 3, codec, { ...identity, groupId });
}

/** Commits an offset for the first partition of the `ledger` topic. */
export function offsetCall({ identity, raisesEpoch }: Session, groupId: string, committedOffset: number): Call<Reply> {
  const codec = { encode: kafka.encodeTxnOffsetCommitRequest, decode: kafka.decodeTxnOffsetCommitResponse };
  const topics = [{ name: ledgerTopic, partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: null }] }];
  const whole = call(ApiKey.TxnOffsetCommit, raisesEpoch ? 5 : 3, codec, { ...identity, groupId, topics });
  return reduced(whole, (response) => replyOf(response.topics[0]?.partitions[0]?.errorCode));
}

export function endCall({ identity, raisesEpoch }: Session, committed: boolean): Call<IdentityReply> {
  const codec = { encode: kafka.encodeEndTxnRequest, decode: kafka.decodeEndTxnResponse };
  return call(ApiKey.EndTxn, raisesEpoch ? 5 : 3, codec, { ...identity, committed });
}

/** The offsets of a group for all partitions of the `ledger` topic. Fails while a transaction has pending ones. */
export function stableOffsetsCall(groupId: string): Call<Reply & { readonly offsets: readonly number[] }> {
  const codec = { encode: kafka.encodeOffsetFetchRequest, decode: kafka.decodeOffsetFetchResponse };
  const topics = [{ name: ledgerTopic, partitionIndexes: keysOf(ledgerTopic).map(indexOf) }];
  return reduced(call(ApiKey.OffsetFetch, 7, codec, { groupId, topics, requireStable: true }), (response) => {
    const partitions = response.topics[0]?.partitions ?? [];
    const errorCode = [response, ...partitions].find((one) => one.errorCode !== 0)?.errorCode ?? 0;
    return { errorCode, offsets: partitions.map(({ committedOffset }) => committedOffset) };
  });
}

/** A fetch with `read_committed`. */
export function readCall(
  key: PartitionKey,
  fetchOffset: number,
  maxBytes: number,
): Call<Reply & Partial<kafka.FetchResponsePartitionData>> {
  const codec = { encode: kafka.encodeFetchRequest, decode: kafka.decodeFetchResponse };
  const partitions = [{ partition: indexOf(key), fetchOffset, partitionMaxBytes: maxBytes }];
  const request = {
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes,
    isolationLevel: 1,
    topics: [{ topic: topicOf(key), partitions }],
  };
  return reduced(call(ApiKey.Fetch, 12, codec, request), ({ responses }) => responses[0]?.partitions[0] ?? replyOf());
}
