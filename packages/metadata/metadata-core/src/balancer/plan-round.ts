/**
 * The planner of the balancer: a pure function from the metadata and the observations to a few reassignments. It remembers nothing
 * between rounds, so it repairs from the state of the cluster and not from events.
 *
 *     layout ─▶ running moves ─▶ lost replicas ─▶ full disks ─▶ racks ─▶ shares of topics ─▶ shares of bytes ─▶ the first moves begin
 *
 * INV-BALANCE-1: a move exchanges one replica for one, and the old one stays until the new one is in sync. So it never makes an ISR smaller.
 * INV-BALANCE-2: a goal never undoes an earlier one, and each move brings its own nearer. So a cluster that does not change comes to rest.
 */
import type { ReassignedPartition } from '../partitions/reassignment-commands.ts';
import type { BalancerStatus } from './balancer-access.ts';
import { describe, type Outline } from './describe.ts';
import { Draft, type Move } from './draft.ts';
import { evenBytes } from './even-bytes.ts';
import { evenTopics } from './even-topics.ts';
import { type BalancerInput, Layout, reportedBytes, type Steps } from './layout.ts';
import type { Copy } from './observations.ts';
import { relieveDisks } from './relieve-disks.ts';
import { replaceLost } from './replace-lost.ts';
import { delayOf, haltOf } from './restraints.ts';
import { type RunningMove, runningMoves } from './running-moves.ts';
import { spreadRacks } from './spread-racks.ts';

export interface Round {
  readonly status: BalancerStatus;
  /** The moves to begin and to cancel now. */
  readonly changes: readonly ReassignedPartition[];
  /** For `Observations.copiesSeen`. */
  readonly copies: readonly Copy[];
}

export type BalancerPlanner = (input: BalancerInput) => Steps<Round>;

/** Also plans while the balancer is off or paused, so that operators see what it would do. */
export function* planRound(input: BalancerInput): Steps<Round> {
  const layout = new Layout(input);
  yield* layout.addTopics();
  const draft = new Draft(layout);
  const running = yield* runningMoves(draft);
  yield* replaceLost(draft);
  yield* relieveDisks(draft);
  yield* spreadRacks(draft);
  if (input.settings.mode !== 'repair') {
    yield* evenTopics(draft);
    yield* evenBytes(draft);
  }
  const outline = { draft, running, halt: haltOf(layout), delay: delayOf(layout) };
  const cancelled = running.filter(({ isFutile }) => isFutile).map((move) => changeOf(move, undefined));
  const begun = movesToBegin(outline).map((move) =>
    changeOf(
      move,
      move.partition.brokers.map(({ id }) => id),
    ),
  );
  const changes = outline.halt === undefined ? [...cancelled, ...begun] : [];
  return { status: yield* describe(outline), changes, copies: running.filter(isCopy).map(copyOf) };
}

function isCopy({ stalledBy }: RunningMove): boolean {
  return stalledBy === undefined || stalledBy === 'stuck';
}

function copyOf({ partition, to, stalledBy }: RunningMove): Copy {
  const name = { topic: partition.topicPlacement.topic.name, partition: partition.index, toId: to.id };
  return { ...name, copiedBytes: reportedBytes(to, partition) ?? 0, isStuck: stalledBy === 'stuck' };
}

/**
 * The first moves of the plan, because later ones rely on them. A move that waits for a broker copies nothing and does not count.
 * Half of the moves are kept for repairs, so that a repair need not wait for large partitions that move for a lesser reason.
 */
function movesToBegin({ draft, running, delay }: Outline): readonly Move[] {
  const { movesMax } = draft.layout.input.settings;
  const busy: Move[] = running.filter(isCopy);
  const before = busy.length;
  for (const group of draft.groups) {
    const all = [...busy, ...group];
    const lesser = all.filter(({ reason }) => reason !== 'repair').length;
    const isRepair = group.every(({ reason }) => reason === 'repair');
    const isDelayed = delay !== undefined && group.every(({ reason }) => reason !== 'disk');
    if (all.length > movesMax || (!isRepair && (isDelayed || lesser > Math.ceil(movesMax / 2)))) break;
    busy.push(...group);
  }
  return busy.slice(before);
}

function changeOf({ partition, reason }: Move, replicas: ReassignedPartition['replicas']): ReassignedPartition {
  const { topicPlacement, index, state } = partition;
  const basedOn = { topicId: topicPlacement.topic.id, partitionEpoch: state.partitionEpoch };
  return { topic: topicPlacement.topic.name, partition: index, replicas, reason, basedOn };
}
