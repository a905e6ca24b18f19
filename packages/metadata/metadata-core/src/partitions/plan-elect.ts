/** Plans elections on request. */
import { ErrorCode, outcome, type ProtocolOutcome, success } from '@ottla/base';
import { type MetadataImage, topicByName } from '../image.ts';
import type { Plan, PlanContext } from '../plan-context.ts';
import type { MetadataRecord } from '../record.ts';
import { noBroker } from '../state/broker.ts';
import type { PartitionState } from '../state/partition.ts';
import type { ElectLeaders, ElectLeadersReply, PartitionName } from './election-commands.ts';
import { ElectionRules } from './election-rules.ts';
import { nextState } from './next-state.ts';
import { partitionRecord } from './partition-records.ts';

/** Elects the preferred or an unclean leader for the given partitions. Without a list it tries all, and reports those that needed it. */
export function planElectLeaders(
  image: MetadataImage,
  command: ElectLeaders,
  context: PlanContext,
): Plan<ElectLeadersReply> {
  const rules = new ElectionRules(image, context);
  const records: MetadataRecord[] = [];
  const partitions = [...(command.partitions ?? everyPartition(image))].map(({ topic, partition }) => {
    const found = topicByName(image, topic);
    const state = found?.partitions[partition];
    if (found === undefined || state === undefined)
      return { topic, partition, outcome: outcome(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) };
    const next = hasWantedLeader(state, command.election)
      ? state
      : nextState(state, { election: command.election }, rules.of(topic));
    if (next !== state) records.push(partitionRecord(found.id, partition, next));
    return { topic, partition, outcome: resultOf(state, next, command.election) };
  });
  const isNeeded = (result: ProtocolOutcome): boolean => result.code !== ErrorCode.ELECTION_NOT_NEEDED;
  const reported = command.partitions === undefined ? partitions.filter((one) => isNeeded(one.outcome)) : partitions;
  return { records, reply: { partitions: reported } };
}

function* everyPartition(image: MetadataImage): IterableIterator<PartitionName> {
  for (const { name, partitions } of image.topics.values())
    for (const partition of partitions.keys()) yield { topic: name, partition };
}

function hasWantedLeader({ leader, replicas }: PartitionState, election: ElectLeaders['election']): boolean {
  return leader !== noBroker && (election === 'unclean' || leader === replicas[0]);
}

function resultOf(state: PartitionState, next: PartitionState, election: ElectLeaders['election']): ProtocolOutcome {
  if (next.leader !== state.leader || (election === 'preferred' && next.electsPreferred === true)) return success;
  if (hasWantedLeader(state, election)) return outcome(ErrorCode.ELECTION_NOT_NEEDED);
  return outcome(
    election === 'preferred' ? ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE : ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
  );
}
