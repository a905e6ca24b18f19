/** Turns a plan of the balancer into the status that operators see: its moves, its obstacles, and the load of each broker. */
import { counted } from '@ottla/base';
import { manualTopicsNamedMax, obstaclesShownMax } from '../limits.ts';
import type { BalancedBroker, BalancerMove, BalancerStatus } from './balancer-access.ts';
import type { Draft, Move } from './draft.ts';
import { type BrokerLoad, type Layout, reportedBytes, type Steps } from './layout.ts';
import type { Halt } from './restraints.ts';
import type { RunningMove } from './running-moves.ts';
import { diskPercentOf, obstacleText, timeText, whyText } from './texts.ts';

/** A complete plan. */
export interface Outline {
  readonly draft: Draft;
  readonly running: readonly RunningMove[];
  readonly halt: Halt | undefined;
  readonly delay: string | undefined;
}

export function* describe(outline: Outline): Steps<BalancerStatus> {
  const { draft, running, halt } = outline;
  const { layout, obstacles } = draft;
  const { settings, leaderId } = layout.input;
  const { brokers } = layout;
  const lostReplicas = sum(brokers.map(({ state, presentCount }) => (state === 'lost' ? presentCount : 0)));
  const replacing = running.filter(({ from, stalledBy }) => from.state === 'lost' && stalledBy === undefined).length;
  const blocked = sum(obstacles.map(({ reason, count }) => (reason === 'repair' ? count : 0)));
  const whileHalted = halt?.state === 'off' ? 0 : lostReplicas - replacing;
  const urgentFirst = obstacles.toSorted(
    (one, other) => Number(other.reason === 'repair') - Number(one.reason === 'repair'),
  );
  return {
    mode: settings.mode,
    modeChosen: settings.isModeChosen,
    paused: settings.isPaused,
    ...(halt ?? activityOf(outline)),
    leaderId,
    moves: [
      ...running.map((move) => shown(layout, move, move.stalledBy === undefined ? 'copying' : 'stalled')),
      ...draft.groups.flat().map((move) => shown(layout, move, 'planned')),
    ],
    morePlanned: draft.isFull,
    obstacles: urgentFirst.slice(0, obstaclesShownMax).map((obstacle) => obstacleText(layout, obstacle)),
    brokers: brokers.map(brokerOf),
    lostReplicas,
    blockedRepairs: halt === undefined ? blocked : whileHalted,
    ...(yield* manualPlacement(layout)),
  };
}

/** The state and summary of a balancer that is not halted. The first case that applies decides. */
function activityOf({ draft, running, delay }: Outline): Pick<BalancerStatus, 'state' | 'summary'> {
  const { layout, groups, obstacles } = draft;
  const copying = running.filter(({ stalledBy }) => stalledBy === undefined).length;
  const planned = `${draft.isFull ? 'more than ' : ''}${counted(groups.flat().length, 'move')}`;
  if (copying > 0) {
    const rest = groups.length > 0 ? `, and ${planned} will follow` : '';
    return { state: 'moving', summary: `it copies ${counted(copying, 'replica')}${rest}` };
  }
  const [first] = groups[0] ?? [];
  const isDelayed = first !== undefined && first.reason !== 'repair' && first.reason !== 'disk' && delay !== undefined;
  if (first !== undefined && !isDelayed) return { state: 'moving', summary: `it begins ${planned}` };
  const [obstacle] = obstacles;
  if (obstacle !== undefined) return { state: 'blocked', summary: obstacleText(layout, obstacle).found };
  const away = layout.brokers.find(({ state, presentCount }) => state === 'away' && presentCount > 0);
  if (away !== undefined) {
    const left = timeText(layout.input.settings.awayMs - (away.awayMs ?? 0));
    const summary = `node ${away.id} is out of service; its replicas are replaced in ${left} unless it returns`;
    return { state: 'waiting', summary };
  }
  const growing = layout.moving.filter(({ state }) => state.reassignment?.origin === 'growth').length;
  if (growing > 0)
    return {
      state: 'moving',
      summary: `it adds replicas to ${counted(growing, 'partition')}; "ottla cluster moves" shows that`,
    };
  const foreign = layout.moving.length - running.length;
  if (foreign > 0)
    return {
      state: 'waiting',
      summary: `a command moves ${counted(foreign, 'partition')}; "ottla cluster moves" shows that`,
    };
  if (isDelayed) return { state: 'waiting', summary: `it delays ${planned}, because ${delay}` };
  return { state: 'idle', summary: 'nothing needs to move' };
}

function shown(layout: Layout, move: Move, state: BalancerMove['state']): BalancerMove {
  const { partition, from, to, reason } = move;
  return {
    topic: partition.topicPlacement.topic.name,
    partition: partition.index,
    fromId: from.id,
    toId: to.id,
    reason,
    why: whyText(layout, move),
    state,
    sizeBytes: partition.bytes,
    copiedBytes: state === 'planned' ? 0 : (reportedBytes(to, partition) ?? 0),
  };
}

function brokerOf(broker: BrokerLoad): BalancedBroker {
  const { id, state, rack, presentCount: replicas, disk, awayMs } = broker;
  const wholeMs = awayMs === undefined ? undefined : Math.floor(awayMs);
  return {
    id,
    state,
    rack,
    replicas,
    logBytes: disk?.logBytes ?? 0,
    diskPercent: diskPercentOf(broker),
    awayMs: wholeMs,
  };
}

function* manualPlacement({
  topicPlacements,
}: Layout): Steps<Pick<BalancerStatus, 'manualPartitions' | 'manualTopics'>> {
  let manualPartitions = 0;
  const manualTopics: string[] = [];
  for (const { topic } of topicPlacements) {
    const count = topic.partitions.filter(({ placedByHand }) => placedByHand === true).length;
    manualPartitions += count;
    if (count > 0 && manualTopics.length < manualTopicsNamedMax) manualTopics.push(topic.name);
    yield topic.partitions.length;
  }
  return { manualPartitions, manualTopics: manualTopics.sort() };
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
