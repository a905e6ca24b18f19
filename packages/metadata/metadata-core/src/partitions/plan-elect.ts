/** Plans elections on request, and the periodic election of preferred leaders. */
import { type BrokerId, ErrorCode, outcome, type ProtocolOutcome, success } from '@ottla/base';
import { clusterConfigDeclarations } from '../configs/broker-configs.ts';
import { brokerConfigValue } from '../configs/effective-config.ts';
import { type MetadataImage, topicByName } from '../image.ts';
import { electionsPerBalanceMax } from '../limits.ts';
import type { Plan, PlanContext } from '../plan-context.ts';
import type { MetadataRecord } from '../record.ts';
import { noBroker } from '../state/broker.ts';
import type { PartitionState } from '../state/partition.ts';
import type {
  BalanceLeaders,
  BalanceLeadersReply,
  ElectLeaders,
  ElectLeadersReply,
  PartitionName,
} from './election-commands.ts';
import { ElectionRules } from './election-rules.ts';
import { nextState } from './next-state.ts';
import { changeRecords, partitionRecord } from './partition-records.ts';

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

/**
 * A broker is out of balance if others lead more than the configured share of the partitions that prefer it. Its
 * preferred leaderships return to it where it is in the ISR.
 */
export function planBalanceLeaders(
  image: MetadataImage,
  _: BalanceLeaders,
  context: PlanContext,
): Plan<BalanceLeadersReply> {
  const percentage = brokerConfigValue(image, context.node, clusterConfigDeclarations.leaderImbalancePercentage);
  const unbalanced = brokersOutOfBalance(image, percentage / 100);
  if (unbalanced.size === 0) return { records: [], reply: { elected: 0 } };
  const rules = new ElectionRules(image, context);
  const records = changeRecords(image, (state, topic) => {
    const [preferred = noBroker] = state.replicas;
    const canReturn = unbalanced.has(preferred) && state.leader !== preferred && state.isr.includes(preferred);
    return canReturn && rules.isActive(preferred) && !rules.isSilent(preferred)
      ? nextState(state, { election: 'preferred' }, rules.of(topic))
      : state;
  }).slice(0, electionsPerBalanceMax);
  return { records, reply: { elected: records.length } };
}

function brokersOutOfBalance(image: MetadataImage, shareMax: number): ReadonlySet<BrokerId> {
  const counts = new Map<BrokerId, { preferred: number; ledByOthers: number }>();
  for (const { partitions } of image.topics.values()) {
    for (const { replicas, leader } of partitions) {
      const [preferred = noBroker] = replicas;
      const count = counts.get(preferred) ?? { preferred: 0, ledByOthers: 0 };
      count.preferred += 1;
      if (leader !== preferred) count.ledByOthers += 1;
      counts.set(preferred, count);
    }
  }
  const unbalanced = [...counts].filter(([, count]) => count.ledByOthers / count.preferred > shareMax);
  return new Set(unbalanced.map(([id]) => id));
}
