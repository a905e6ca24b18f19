/**
 * Plans the periodic balance of leaders. One plan does both of its jobs, so that neither undoes the other:
 *
 * 1. Partitions return to their preferred leaders, unless that overloads a broker which stands in for another one.
 * 2. While a preferred leader is out of service, overloaded brokers pass partitions on. If broker 1 shares its partitions only with
 *    brokers 2 and 3, a failover can use only these two. They then pass some of their own to brokers 4 and 5.
 *
 * Step 2 lowers the load above the limit, and step 1 never raises it. So repeated plans come to rest.
 */
import type { BrokerId } from '@ottla/base';
import { clusterConfigDeclarations } from '../configs/broker-configs.ts';
import { brokerConfigValue } from '../configs/effective-config.ts';
import { hasCapability } from '../features/levels.ts';
import type { MetadataImage } from '../image.ts';
import { electionsPerBalanceMax } from '../limits.ts';
import type { Plan, PlanContext } from '../plan-context.ts';
import { noBroker } from '../state/broker.ts';
import { isExtraReplica, type PartitionState } from '../state/partition.ts';
import type { TopicState } from '../state/topic.ts';
import type { BalanceLeaders, BalanceLeadersReply } from './election-commands.ts';
import { ElectionRules } from './election-rules.ts';
import {
  candidatesOf,
  expectedLeader,
  type LeaderChoice,
  LeaderCounts,
  levelLeaders,
  moveLeader,
} from './leader-loads.ts';
import { nextState } from './next-state.ts';
import { partitionRecord } from './partition-records.ts';

interface PartitionChoice extends LeaderChoice {
  readonly topic: TopicState;
  readonly index: number;
}

interface Survey {
  /** The partitions whose leader is in service and is not handing over. */
  readonly choices: readonly PartitionChoice[];
  readonly totals: LeaderCounts;
  /** The partitions that prefer each broker. */
  readonly preferences: LeaderCounts;
  /** The most partitions that a broker should lead. */
  readonly limit: number;
  /** Whether a broker leads instead of one that is out of service. */
  readonly hasOutage: boolean;
}

export function planBalanceLeaders(
  image: MetadataImage,
  _: BalanceLeaders,
  context: PlanContext,
): Plan<BalanceLeadersReply> {
  if (!hasOtherLeaders(image)) return { records: [], reply: { elected: 0 } };
  const rules = new ElectionRules(image, context);
  const survey = surveyLeaders(image, rules.brokersInService());
  const { choices, totals, limit, hasOutage } = survey;
  const percentage = brokerConfigValue(image, context.node, clusterConfigDeclarations.leaderImbalancePercentage);
  if (isOutOfBalance(survey, percentage / 100)) returnToPreferred(survey);
  if (hasOutage && hasCapability(image, 'leaderSuccessors')) {
    const movesMax = electionsPerBalanceMax - choices.filter(isChanged).length;
    levelLeaders(choices.filter(isMovable), totals, { limit, movesMax });
  }
  const records = choices.filter(isChanged).map(({ topic, index, state, leader }) => {
    const wanted = leader === preferredOf(state) ? ({ election: 'preferred' } as const) : { successor: leader };
    return partitionRecord(topic.id, index, nextState(state, wanted, rules.of(topic.name)));
  });
  return { records, reply: { elected: records.length } };
}

/** In a healthy cluster the preferred replicas lead, and the plan ends with this check. */
function hasOtherLeaders({ topics }: MetadataImage): boolean {
  const isLedByOther = (state: PartitionState): boolean => state.leader !== preferredOf(state);
  for (const { partitions } of topics.values()) if (partitions.some(isLedByOther)) return true;
  return false;
}

function surveyLeaders(image: MetadataImage, inService: ReadonlySet<BrokerId>): Survey {
  const choices: PartitionChoice[] = [];
  const totals = new LeaderCounts();
  const preferences = new LeaderCounts();
  let hasOutage = false;
  for (const topic of image.topics.values()) {
    const topicCounts = new LeaderCounts(totals);
    for (const [index, state] of topic.partitions.entries()) {
      preferences.add(preferredOf(state), 1);
      const leader = expectedLeader(state, inService);
      if (leader === undefined) continue;
      topicCounts.add(leader, 1);
      hasOutage ||= !inService.has(preferredOf(state));
      if (leader !== state.leader) continue;
      choices.push({ topic, index, state, candidates: candidatesOf(state, inService), topicCounts, leader });
    }
  }
  return { choices, totals, preferences, limit: totals.limitFor(inService.size), hasOutage };
}

/**
 * Whether others lead more than `shareMax` of the partitions that prefer a broker, and it can take some back. All brokers then get
 * theirs back. Otherwise the few partitions that step 2 took from each would stay away after the outage.
 */
function isOutOfBalance({ choices, preferences }: Survey, shareMax: number): boolean {
  const ledByOthers = new LeaderCounts();
  for (const { state } of choices) if (state.leader !== preferredOf(state)) ledByOthers.add(preferredOf(state), 1);
  const isShort = (id: BrokerId): boolean => ledByOthers.of(id) / preferences.of(id) > shareMax;
  return choices.some((choice) => canReturn(choice) && isShort(preferredOf(choice.state)));
}

/**
 * Returns all partitions, and then cancels the returns that overload a broker. One at a time, two brokers at the limit could never
 * exchange their partitions.
 */
function returnToPreferred({ choices, totals, preferences, limit, hasOutage }: Survey): void {
  const returns = choices.filter(canReturn);
  const hasStandIns = choices.some(({ state, candidates }) => !candidates.includes(preferredOf(state)));
  const targets = new Map<BrokerId, { readonly countMax: number; readonly cancellable: PartitionChoice[] }>();
  for (const choice of hasStandIns ? returns : []) {
    const id = preferredOf(choice.state);
    // Without an outage, a broker may lead all that prefer it, however many.
    // Its returns wait only while it also leads for a broker that is out of sync.
    const countMax = Math.max(limit, totals.of(id), hasOutage ? 0 : preferences.of(id));
    const target = targets.getOrInsert(id, { countMax, cancellable: [] });
    if (choice.state.placedByHand !== true) target.cancellable.push(choice);
  }
  for (const choice of returns) moveLeader(choice, preferredOf(choice.state));

  let count = returns.length;
  /** A cancelled return stays with its leader, which may be overloaded in turn. */
  const cancel = (choice: PartitionChoice): BrokerId => {
    if (isChanged(choice)) count -= 1;
    moveLeader(choice, choice.state.leader);
    return choice.leader;
  };
  const relieve = (pending: BrokerId[]): void => {
    for (const id of pending) {
      const target = targets.get(id);
      const choice = target !== undefined && totals.of(id) > target.countMax ? target.cancellable.pop() : undefined;
      if (choice !== undefined) pending.push(cancel(choice), id);
    }
  };
  relieve([...targets.keys()]);
  for (const choice of returns.toReversed()) if (count > electionsPerBalanceMax) relieve([cancel(choice)]);
}

function canReturn({ state, candidates }: LeaderChoice): boolean {
  const preferred = preferredOf(state);
  return state.leader !== preferred && candidates.includes(preferred) && !isExtraReplica(state, preferred);
}

/** Whether step 2 may choose the leader. It may not during a reassignment, or if an operator's preferred replica can lead. */
function isMovable({ state, candidates }: LeaderChoice): boolean {
  if (state.reassignment !== undefined) return false;
  return state.placedByHand !== true || !candidates.includes(preferredOf(state));
}

function isChanged({ state, leader }: LeaderChoice): boolean {
  return leader !== state.leader;
}

function preferredOf({ replicas }: PartitionState): BrokerId {
  return replicas[0] ?? noBroker;
}
