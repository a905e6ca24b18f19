import { ErrorCode } from '@ottla/base';
import type { RequestId, TransactionEnd } from '@ottla/coordinators';
import {
  type Cancel,
  findPartition,
  nothingToCancel,
  type Partition,
  topicNamed,
  type WriteOutcome,
} from '@ottla/partitions';
import { coordinatorLoadWaitMsMax } from '../limits.ts';
import type { ServiceContext } from '../service-context.ts';
import type { ReplyReceiver } from './active-coordinator.ts';
import { type CoordinatorContext, CoordinatorPartition } from './coordinator-partition.ts';
import { LoadWaiters } from './load-waiters.ts';

export interface RuntimeContext<Input, Reply, Message = never>
  extends CoordinatorContext<Input, Reply, Message>,
    ServiceContext<'metadata' | 'partitions'> {
  /** The internal topic with the state of the coordinators. */
  readonly topic: string;
  readonly nodeId: number;
}

/**
 * Runs one coordinator for each partition of an internal topic that this node stores. It does not know what the
 * coordinators do.
 */
export class CoordinatorRuntime<Input, Reply, Message = never> {
  readonly #context: RuntimeContext<Input, Reply, Message>;
  readonly #coordinators = new WeakMap<Partition, CoordinatorPartition<Input, Reply, Message>>();
  readonly #waiters: LoadWaiters;

  constructor(context: RuntimeContext<Input, Reply, Message>) {
    this.#waiters = new LoadWaiters(context, coordinatorLoadWaitMsMax);
    this.#context = { ...context, loadEnded: (index) => this.#waiters.loadEnded(index) };
  }

  /** Partitions of a topic were opened: starts their coordinators. Another node may have become the leader meanwhile. */
  partitionsOpened(): void {
    // Iterating creates the coordinators that are missing.
    for (const _ of this.#all());
    for (const index of this.#waiters.partitions) if (!this.#isLoading(index)) this.#waiters.loadEnded(index);
  }

  /** Sends a request to the coordinator of a partition. */
  ask(index: number, input: (to: RequestId) => Input, receiver: ReplyReceiver<Reply>): Cancel {
    const { nodeId, topic } = this.#context;
    const { partition, currentLeader } = findPartition(this.#context, topicNamed(topic), index);
    if (partition !== undefined) return this.#coordinatorOf(partition).ask(input, receiver);
    // This node leads the partition, and is still opening its log.
    const isOpening = currentLeader?.leaderId === nodeId;
    receiver.failed(isOpening ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS : ErrorCode.NOT_COORDINATOR);
    return nothingToCancel;
  }

  /** Like `ask`, but while the coordinator loads its log, the request waits for some seconds before it fails. */
  askLoaded(index: number, input: (to: RequestId) => Input, receiver: ReplyReceiver<Reply>): Cancel {
    if (!this.#isLoading(index)) return this.ask(index, input, receiver);
    let cancel = nothingToCancel;
    const cancelWait = this.#waiters.add(index, () => {
      cancel = this.ask(index, input, receiver);
    });
    return () => {
      cancelWait();
      cancel();
    };
  }

  /** Appends a marker through the coordinator of a partition. Undefined unless that is loaded on this node. */
  appendMarker(index: number, batch: Uint8Array, end: TransactionEnd): WriteOutcome | undefined {
    const { partition } = findPartition(this.#context, topicNamed(this.#context.topic), index);
    return partition && this.#coordinatorOf(partition).appendMarker(batch, end);
  }

  #isLoading(index: number): boolean {
    const { nodeId, topic } = this.#context;
    const { partition, currentLeader } = findPartition(this.#context, topicNamed(topic), index);
    return partition === undefined ? currentLeader?.leaderId === nodeId : this.#coordinatorOf(partition).isLoading;
  }

  /** Tells an event of the cluster to all coordinators on this node. */
  notify(input: Input): void {
    for (const coordinator of this.#all()) coordinator.notify(input);
  }

  /** The broker is stopping: requests that wait for other members or for a load fail. */
  endWaits(): void {
    this.#waiters.endAll();
    for (const coordinator of this.#all()) coordinator.endWaits();
  }

  *#all(): Generator<CoordinatorPartition<Input, Reply, Message>> {
    const { partitions, topic } = this.#context;
    for (const partition of partitions.topicNamed(topic)?.partitions ?? [])
      if (partition !== undefined) yield this.#coordinatorOf(partition);
  }

  #coordinatorOf(partition: Partition): CoordinatorPartition<Input, Reply, Message> {
    return this.#coordinators.getOrInsertComputed(partition, () => new CoordinatorPartition(partition, this.#context));
  }
}
