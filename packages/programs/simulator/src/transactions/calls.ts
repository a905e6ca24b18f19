/** The Kafka requests of transactions, with and without the epoch bump of KIP-890. */

import * as kafka from '@ottla/kafka-protocol';
import { indexOf, topicOf } from '../history/history.ts';
import type { PartitionKey } from '../history/operations.ts';
import { transactionTimeoutMs } from '../limits.ts';
import { type Call, callOf } from '../workload/kafka-client.ts';
import { keysOf, ledgerTopic } from './topics.ts';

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

export function initCall(identity: Identity): Call<IdentityReply> {
  return callOf(kafka.initProducerIdApi, 4, { ...identity, transactionTimeoutMs });
}

export function addPartitionCall({ identity }: Session, key: PartitionKey): Call<Reply> {
  const whole = callOf(kafka.addPartitionsToTxnApi, 3, {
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
  const whole = callOf(kafka.produceApi, raisesEpoch ? 12 : 9, {
    transactionalId: identity.transactionalId,
    acks: -1,
    timeoutMs: 2000,
    topicData: [{ name: topicOf(key), partitionData: [{ index: indexOf(key), records }] }],
  });
  return reduced(whole, ({ responses }) => replyOf(responses[0]?.partitionResponses[0]?.errorCode));
}

export function addOffsetsCall({ identity }: Session, groupId: string): Call<Reply> {
  return callOf(kafka.addOffsetsToTxnApi, 3, { ...identity, groupId });
}

/** Commits an offset for the first partition of the `ledger` topic. */
export function offsetCall({ identity, raisesEpoch }: Session, groupId: string, committedOffset: number): Call<Reply> {
  const topics = [{ name: ledgerTopic, partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: null }] }];
  const whole = callOf(kafka.txnOffsetCommitApi, raisesEpoch ? 5 : 3, { ...identity, groupId, topics });
  return reduced(whole, (response) => replyOf(response.topics[0]?.partitions[0]?.errorCode));
}

export function endCall({ identity, raisesEpoch }: Session, committed: boolean): Call<IdentityReply> {
  return callOf(kafka.endTxnApi, raisesEpoch ? 5 : 3, { ...identity, committed });
}

/** The offsets of a group for all partitions of the `ledger` topic. Fails while a transaction has pending ones. */
export function stableOffsetsCall(groupId: string): Call<Reply & { readonly offsets: readonly number[] }> {
  const topics = [{ name: ledgerTopic, partitionIndexes: keysOf(ledgerTopic).map(indexOf) }];
  return reduced(callOf(kafka.offsetFetchApi, 7, { groupId, topics, requireStable: true }), (response) => {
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
  const partitions = [{ partition: indexOf(key), fetchOffset, partitionMaxBytes: maxBytes }];
  const topics = [{ topic: topicOf(key), partitions }];
  const whole = callOf(kafka.fetchApi, 12, { maxWaitMs: 0, minBytes: 0, maxBytes, isolationLevel: 1, topics });
  return reduced(whole, ({ responses }) => responses[0]?.partitions[0] ?? replyOf());
}
