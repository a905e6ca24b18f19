/**
 * A partition with simulated logs on four brokers, as a model for the elections of the metadata. A record is a number. A
 * record is committed when all members of the ISR have it, and the ISR has `min.insync.replicas` members.
 */
import type { BrokerEpoch, BrokerId, PartitionIndex } from '@ottla/base';
import {
  type ChangePartition,
  configOf,
  type MetadataCommand,
  type MetadataImage,
  type PartitionState,
  type ReplyTo,
  replicaCountOf,
  topicByName,
} from '../../src/index.ts';
import { clusterOf, context, createTopics, incarnation, newTopic, run } from '../cluster-of-tests.ts';

export interface ModelOptions {
  readonly minInsyncReplicas: number;
  readonly flushPolicy: 'group' | 'os';
}

const topicResource = { type: 2, name: 't' } as const;

export class ReplicatedModel {
  image: MetadataImage;
  /** The records that no election may lose. */
  committed: readonly number[] = [];
  /** Whether records may be lost now: by an unclean election, or because every complete replica has crashed. */
  isExcused = false;
  readonly #options: ModelOptions;
  readonly #logs = new Map<BrokerId, number[]>();
  readonly #stopped = new Map<BrokerId, 'cleanly' | 'killed'>();
  #next = 1;
  #silent: BrokerId | undefined;

  constructor(options: ModelOptions) {
    this.#options = options;
    const assignments = [{ partition: 0 as PartitionIndex, replicas: [1, 2, 3] as BrokerId[] }];
    const configs = new Map([
      ['min.insync.replicas', String(options.minInsyncReplicas)],
      ['flush.policy', options.flushPolicy],
    ]);
    const topic = newTopic('t', { partitions: -1, replicationFactor: -1, assignments, configs });
    this.image = run(clusterOf([undefined, undefined, undefined, undefined]), createTopics(topic)).image;
  }

  get state(): PartitionState {
    const state = topicByName(this.image, 't')?.partitions[0];
    if (state === undefined) throw new Error('the partition exists');
    return state;
  }

  logOf(id: BrokerId): readonly number[] {
    return this.#logs.get(id) ?? [];
  }

  isRunning(id: BrokerId): boolean {
    return this.image.brokers.has(id) && !this.#stopped.has(id);
  }

  do<Command extends MetadataCommand>(command: Command): ReplyTo<Command> {
    const { image, reply } = run(this.image, command, { ...context(), isSilent: (id) => id === this.#silent });
    this.image = image;
    return reply;
  }

  write(): void {
    const { leader } = this.state;
    if (this.isRunning(leader)) this.#logs.set(leader, [...this.logOf(leader), this.#next++]);
    this.#commit();
  }

  /** The follower copies the log of the leader, without its own diverging records. */
  replicate(id: BrokerId): void {
    const { leader, replicas } = this.state;
    if (!this.isRunning(leader) || !this.isRunning(id) || !replicas.includes(id)) return;
    this.#logs.set(id, [...this.logOf(leader)]);
    this.#commit();
  }

  /** The leader adds a follower with its complete log to the ISR. */
  expand(id: BrokerId): void {
    const { leader, isr } = this.state;
    const isComplete = this.isRunning(id) && this.logOf(id).join() === this.logOf(leader).join();
    if (isComplete && !isr.includes(id)) this.#changeIsr([...isr, id]);
  }

  shrink(id: BrokerId): void {
    const { leader, isr } = this.state;
    if (id !== leader && isr.includes(id)) this.#changeIsr(isr.filter((member) => member !== id));
  }

  setBroker(id: BrokerId, more: { readonly fenced: boolean; readonly shuttingDown: boolean }): void {
    const broker = this.image.brokers.get(id);
    if (broker === undefined || (!more.fenced && !this.isRunning(id))) return;
    this.do({ kind: 'setBrokerState', brokerId: id, brokerEpoch: broker.epoch, ...more });
  }

  /** The node of this broker does not respond to the metadata leader. It may still run, and reach the other brokers. */
  silence(id: BrokerId | undefined): void {
    this.#silent = id;
    this.do({ kind: 'continueElections', leaving: id === undefined ? [] : [id] });
    this.#commit();
  }

  stop(id: BrokerId): void {
    if (this.isRunning(id)) this.#stopped.set(id, 'cleanly');
  }

  /** With `flush.policy=os`, the end of the log is lost. */
  kill(id: BrokerId, recordsKept: number): void {
    if (!this.isRunning(id)) return;
    this.#stopped.set(id, 'killed');
    if (this.#options.flushPolicy === 'os') this.#logs.set(id, this.logOf(id).slice(0, recordsKept));
  }

  restart(id: BrokerId, fenced: boolean): void {
    const how = this.#stopped.get(id);
    if (how === undefined && this.image.brokers.has(id)) return;
    const complete = [...this.state.isr, ...this.state.eligibleLeaders];
    if (how === 'killed' && this.#options.flushPolicy === 'os' && complete.length === 1 && complete[0] === id)
      this.isExcused = true;
    this.#stopped.delete(id);
    this.do({
      kind: 'registerBroker',
      brokerId: id,
      incarnationId: incarnation(1_000 + this.#next++),
      endpoints: [],
      rack: undefined,
      fenced,
      stoppedCleanly: how === 'cleanly',
    });
  }

  electUncleanly(): void {
    const { leader, isr, eligibleLeaders } = this.state;
    if (leader !== -1) return;
    this.do({ kind: 'electLeaders', election: 'unclean', partitions: undefined });
    const elected = this.state.leader;
    if (elected !== -1 && ![...isr, ...eligibleLeaders].includes(elected)) this.isExcused = true;
  }

  setMinInsyncReplicas(count: number): void {
    const changes = [{ name: 'min.insync.replicas', operation: 'set', value: String(count) } as const];
    this.do({
      kind: 'incrementalAlterConfigs',
      resources: [{ ...topicResource, changes }],
      validateOnly: false,
    });
    this.#commit();
  }

  /** Undefined cancels a reassignment. */
  reassign(replicas: readonly BrokerId[] | undefined): void {
    const partitions = [{ topic: 't', partition: 0, replicas }];
    this.do({ kind: 'reassignPartitions', partitions, allowReplicationFactorChange: true });
  }

  /** After an excused loss, the log of the next leader counts. */
  accept(): void {
    const { leader } = this.state;
    if (!this.isExcused || !this.isRunning(leader)) return;
    this.committed = commonStart(this.committed, this.logOf(leader));
    this.isExcused = false;
  }

  #changeIsr(isr: readonly BrokerId[]): void {
    const { leader, leaderEpoch, partitionEpoch } = this.state;
    const topic = topicByName(this.image, 't');
    const broker = this.image.brokers.get(leader);
    if (topic === undefined || broker === undefined || !this.isRunning(leader)) return;
    const command: ChangePartition = {
      kind: 'changePartition',
      topicId: topic.id,
      partition: 0 as PartitionIndex,
      brokerId: leader,
      brokerEpoch: broker.epoch,
      leaderEpoch,
      partitionEpoch,
      isr: isr.map((brokerId) => ({
        brokerId,
        brokerEpoch: this.image.brokers.get(brokerId)?.epoch ?? (-1 as BrokerEpoch),
      })),
      recovering: false,
      isHandedOver: true,
    };
    this.do(command);
    this.#commit();
  }

  #commit(): void {
    const { leader, isr } = this.state;
    const min = Number(configOf(this.image, topicResource).get('min.insync.replicas') ?? 1);
    const enough = Math.min(min, replicaCountOf(this.state));
    if (!this.isRunning(leader) || isr.length < enough) return;
    const common = isr.reduce((start, id) => commonStart(start, this.logOf(id)), this.logOf(leader));
    if (common.length > this.committed.length) this.committed = common;
  }
}

function commonStart(one: readonly number[], other: readonly number[]): readonly number[] {
  const end = one.findIndex((record, index) => record !== other[index]);
  return end < 0 ? one : one.slice(0, end);
}
