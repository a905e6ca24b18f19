import { ErrorCode, type LeaderEpoch, type Logger } from '@ottla/base';
import type { CoordinatorMachine, RequestId, TransactionEnd } from '@ottla/coordinators';
import { type Cancel, nothingToCancel, type Partition, type ReadWaiter, type WriteOutcome } from '@ottla/partitions';
import { coordinatorReloadMs } from '../limits.ts';
import { type ActiveContext, ActiveCoordinator, type ReplyReceiver, type SendMessage } from './active-coordinator.ts';
import type { LoadQueue } from './load-queue.ts';
import { replayLog } from './replay-log.ts';

export interface CoordinatorContext<Input, Reply, Message = never> extends ActiveContext {
  readonly logger: Logger;
  /** Creates a coordinator without records. */
  readonly create: () => CoordinatorMachine<Input, Reply, Message>;
  /** Only for coordinators that send messages. */
  readonly send?: SendMessage<Input, Message>;
  /** Shared by all coordinators of the node. */
  readonly loads: LoadQueue;
  /** Called when the coordinator of a partition has loaded its log, or need not do so any more. */
  readonly loadEnded?: (partition: number) => void;
}

/**
 * The coordinator of one partition, as long as this node stores the partition. It follows the role of the partition: a
 * new leader epoch loads the log, and the end of the leadership drops the state.
 *
 *   following ── leads ──▶ loading ── end of the log ──▶ active
 *       ▲                    │ ▲                           │
 *       └── leads no longer ─┘ └── append failed, epoch ───┘
 */
export class CoordinatorPartition<Input, Reply, Message = never> implements ReadWaiter {
  readonly #partition: Partition;
  readonly #context: CoordinatorContext<Input, Reply, Message>;
  /** The epoch of the current leadership; undefined if another node leads. */
  #epoch: LeaderEpoch | undefined;
  #active: ActiveCoordinator<Input, Reply, Message> | undefined;
  /** Counts loads, so that an outdated one has no effect. */
  #loads = 0;
  /** Events that arrived during the load. */
  #inputsDuringLoad: Input[] = [];

  constructor(partition: Partition, context: CoordinatorContext<Input, Reply, Message>) {
    this.#partition = partition;
    this.#context = context;
    partition.watch(this);
    this.changed();
  }

  /** Whether this node leads the partition, and cannot serve requests yet. */
  get isLoading(): boolean {
    return this.#epoch !== undefined && this.#active === undefined;
  }

  ask(input: (to: RequestId) => Input, receiver: ReplyReceiver<Reply>): Cancel {
    if (this.#active !== undefined) return this.#active.ask(input, receiver);
    receiver.failed(this.#epoch === undefined ? ErrorCode.NOT_COORDINATOR : ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    return nothingToCancel;
  }

  /** Appends a marker. Undefined unless the coordinator is loaded: a load would miss it. */
  appendMarker(batch: Uint8Array, end: TransactionEnd): WriteOutcome | undefined {
    return this.#active?.appendMarker(batch, end);
  }

  /** An event of the cluster. Only the coordinator of the partition handles it. */
  notify(input: Input): void {
    if (this.#active !== undefined) this.#active.notify(input);
    else if (this.#epoch !== undefined) this.#inputsDuringLoad.push(input);
  }

  /** The broker is stopping: requests that wait for other members fail. Others are still served. */
  endWaits(): void {
    this.#active?.endWaits();
  }

  moreBytes(): void {
    // Records of this partition come from the coordinator itself.
  }

  changed(): void {
    const { isLeader, leaderEpoch, mode } = this.#partition;
    const epoch = isLeader && mode.kind !== 'standby' ? leaderEpoch : undefined;
    if (epoch === this.#epoch) return;
    this.#epoch = epoch;
    this.#inputsDuringLoad = [];
    this.#drop();
    if (epoch !== undefined) void this.#load();
    else this.#context.loadEnded?.(this.#partition.index);
  }

  #drop(): void {
    this.#loads += 1;
    const active = this.#active;
    this.#active = undefined;
    // Clients look up the coordinator again after this error, whatever request they sent.
    active?.close(ErrorCode.NOT_COORDINATOR);
  }

  /** Replays the log into a new state machine, and starts the coordinator. A failed load is retried, and a superseded one is dropped. */
  async #load(): Promise<void> {
    this.#loads += 1;
    const load = this.#loads;
    const isWanted = (): boolean => load === this.#loads;
    const { create, logger, clock, timers } = this.#context;
    const { topicName: topic, index: partition, log } = this.#partition;
    const machine = create();
    let beganMs = 0;
    const { records, skipped, problem } = await this.#context.loads.run(() => {
      beganMs = clock.monotonicMs();
      return replayLog(log, machine, { ...this.#context, isWanted });
    });
    if (!isWanted() || problem !== undefined) machine.closed?.();
    if (!isWanted()) return;
    if (problem !== undefined) {
      logger.error('coordinator.load.failed', { topic, partition, reason: problem, retryMs: coordinatorReloadMs });
      timers.after(coordinatorReloadMs, () => void (isWanted() && this.#load()));
      return;
    }
    const ms = Math.round(clock.monotonicMs() - beganMs);
    if (records > 0) logger.debug('coordinator.loaded', { topic, partition, records, ms });
    if (skipped > 0) logger.warn('coordinator.records.skipped', { topic, partition, skipped });
    const active = new ActiveCoordinator(machine, this.#partition, this.#context, (code) => this.#failed(code));
    this.#active = active;
    active.start();
    for (const input of this.#inputsDuringLoad.splice(0)) active.notify(input);
    this.#context.loadEnded?.(partition);
  }

  /** The state is ahead of the log, so it is loaded again after a pause. */
  #failed(code: ErrorCode): void {
    if (this.#active === undefined) return;
    const { logger, timers } = this.#context;
    const { topicName: topic, index: partition, isLeader } = this.#partition;
    this.#drop();
    if (!isLeader) return;
    logger.warn('coordinator.append.failed', { topic, partition, code, retryMs: coordinatorReloadMs });
    const load = this.#loads;
    timers.after(coordinatorReloadMs, () => void (load === this.#loads && this.#load()));
  }
}
