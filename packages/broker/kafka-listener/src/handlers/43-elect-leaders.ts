/**
 * ElectLeaders (43), versions 0 to 2: elects the preferred leaders (type 0), or any leader for partitions without one
 * (type 1).
 */
import { ErrorCode } from '@ottla/base';
import { type ElectLeadersResponseInput, electLeadersApi } from '@ottla/kafka-protocol';
import type { ElectLeaders } from '@ottla/metadata-core';
import type { PartitionResults } from '@ottla/services';
import { type ApiHandler, defineHandler, errorFields } from './handler.ts';
import { byTopic } from './partition-topics.ts';

export const electLeadersHandler: ApiHandler = defineHandler(electLeadersApi, {
  versions: [0, 2],
  exclusive: true,
  async respond(call, request) {
    const election = elections.get(call.version === 0 ? 0 : request.electionType);
    if (election === undefined) return responseOf(call.version, ErrorCode.INVALID_REQUEST, []);
    const partitions = request.topicPartitions?.flatMap(({ topic, partitions: all }) =>
      all.map((partition) => ({ topic, partition })),
    );
    const elected = await call.listener.services.replicas.electLeaders(call.caller, { election, partitions });
    if (!elected.ok) {
      // Version 0 has no error of the whole response.
      const refused = (partitions ?? []).map((partition) => ({ ...partition, outcome: elected.outcome }));
      return responseOf(call.version, elected.outcome.code, refused);
    }
    return responseOf(call.version, ErrorCode.NONE, elected.reply);
  },
});

const elections: ReadonlyMap<number, ElectLeaders['election']> = new Map([
  [0, 'preferred'],
  [1, 'unclean'],
]);

function responseOf(version: number, errorCode: ErrorCode, results: PartitionResults): ElectLeadersResponseInput {
  const replicaElectionResults = byTopic(results).map(([topic, partitions]) => ({
    topic,
    partitionResult: partitions.map(({ partition: partitionId, outcome }) => ({
      partitionId,
      ...errorFields(outcome),
    })),
  }));
  return version === 0 ? { replicaElectionResults } : { replicaElectionResults, errorCode };
}
