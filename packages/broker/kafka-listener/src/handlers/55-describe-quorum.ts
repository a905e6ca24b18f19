/**
 * DescribeQuorum (55), versions 0 to 2: the voters and learners of the metadata log, under Kafka's name for it. Kafka's
 * offsets are exclusive, so they are one higher than our log positions. Every node forwards the question to the leader.
 */
import { ErrorCode, noTopicId } from '@ottla/base';
import { type DescribeQuorumRequest, type DescribeQuorumResponseInput, describeQuorumApi } from '@ottla/kafka-protocol';
import type { QuorumDescription, QuorumMember } from '@ottla/metadata-core';
import type { ClusterHealth } from '@ottla/services';
import { type ApiHandler, defineHandler, type KafkaCall } from './handler.ts';

export const describeQuorumHandler: ApiHandler = defineHandler(describeQuorumApi, {
  versions: [0, 2],
  async respond(call, request) {
    const health = await call.listener.services.quorum.describe(call.caller);
    return health.ok ? responseOf(call, request, health.reply) : refusal(call, health.outcome);
  },
});

type TopicResponse = DescribeQuorumResponseInput['topics'][number];
type PartitionResponse = TopicResponse['partitions'][number];
type ReplicaResponse = PartitionResponse['currentVoters'][number];

/** Kafka's name of the metadata log. */
const metadataTopic = '__cluster_metadata';
/** Kafka's leader epochs have 31 bits. */
const epochMax = 2 ** 31 - 1;
const listenerName = 'PEER';

function refusal(
  { version }: KafkaCall,
  { code, message }: { readonly code: number; readonly message: string },
): DescribeQuorumResponseInput {
  const errorMessage = version >= 2 ? { errorMessage: message, nodes: [] } : {};
  return { errorCode: code, topics: [], ...errorMessage };
}

function responseOf(
  call: KafkaCall,
  request: DescribeQuorumRequest,
  { quorum }: ClusterHealth,
): DescribeQuorumResponseInput {
  if (!quorum.ok) return refusal(call, quorum.outcome);
  const isKnown = asksForMetadata(request);
  const topics = request.topics.map(({ topicName, partitions }) => ({
    topicName,
    partitions: partitions.map(({ partitionIndex }) =>
      isKnown ? described(call, quorum.reply) : unknown(call.version, partitionIndex),
    ),
  }));
  const nodes = call.version >= 2 ? { nodes: isKnown ? quorum.reply.members.flatMap(nodeOf) : [] } : {};
  return { errorCode: ErrorCode.NONE, topics, ...nodes };
}

/** Whether the request asks for the metadata partition and nothing else. */
function asksForMetadata({ topics }: DescribeQuorumRequest): boolean {
  const [topic] = topics;
  if (topics.length !== 1 || topic?.topicName !== metadataTopic) return false;
  return topic.partitions.length === 1 && topic.partitions[0]?.partitionIndex === 0;
}

function described({ version, listener }: KafkaCall, quorum: QuorumDescription): PartitionResponse {
  const nowMs = listener.wallMs();
  const of = (wanted: (role: QuorumMember['role']) => boolean): ReplicaResponse[] =>
    quorum.members.filter(({ role }) => wanted(role)).map((member) => replicaOf(version, member, { quorum, nowMs }));
  return {
    partitionIndex: 0,
    errorCode: ErrorCode.NONE,
    leaderId: quorum.leaderId,
    leaderEpoch: Math.min(quorum.term, epochMax),
    highWatermark: quorum.commit + 1,
    currentVoters: of((role) => role !== 'learner'),
    observers: of((role) => role === 'learner'),
  };
}

function unknown(version: number, partitionIndex: number): PartitionResponse {
  const errorMessage =
    version >= 2 ? { errorMessage: `The only partition that a quorum keeps is ${metadataTopic}-0.` } : {};
  return {
    partitionIndex,
    errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
    leaderId: 0,
    leaderEpoch: 0,
    highWatermark: 0,
    currentVoters: [],
    observers: [],
    ...errorMessage,
  };
}

/** A member in Kafka's form. The leader is always caught up. For the others, the last heartbeat response counts as their last fetch. */
function replicaOf(
  version: number,
  { id, lastPosition, silentMs }: QuorumMember,
  { quorum, nowMs }: { readonly quorum: QuorumDescription; readonly nowMs: number },
): ReplicaResponse {
  const isLeader = id === quorum.leaderId;
  const heardMs = silentMs === undefined ? -1 : Math.round(nowMs - silentMs);
  const isCaughtUp = lastPosition !== undefined && lastPosition >= quorum.commit;
  const logEndOffset = lastPosition === undefined ? -1 : lastPosition + 1;
  const directory = version >= 2 ? { replicaDirectoryId: noTopicId } : {};
  if (version === 0) return { replicaId: id, logEndOffset };
  return {
    replicaId: id,
    ...directory,
    logEndOffset,
    lastFetchTimestamp: isLeader ? nowMs : heardMs,
    lastCaughtUpTimestamp: isLeader ? nowMs : isCaughtUp ? heardMs : -1,
  };
}

function nodeOf({ id, address }: QuorumMember): NonNullable<DescribeQuorumResponseInput['nodes']>[number] | never[] {
  const found = /^\[?(.+?)\]?:(\d+)$/.exec(address ?? '');
  if (found === null) return [];
  const [, host = '', port = '0'] = found;
  return { nodeId: id, listeners: [{ name: listenerName, host, port: Number(port) }] };
}
