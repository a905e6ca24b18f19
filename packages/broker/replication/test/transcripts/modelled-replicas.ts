/**
 * A partition with replicas on the brokers 1, 2 and 3, step by step. The metadata service, the leaders and the comparison of
 * logs follow the real rules. A fetch is complete, so the order of the steps decides everything.
 */
import {
  type BrokerEpoch,
  type BrokerId,
  describeError,
  type Offset,
  type PartitionIndex,
  type TopicId,
} from '@ottla/base';
import {
  type ChangePartition,
  emptyImage,
  type MetadataCommand,
  type MetadataImage,
  type PartitionState,
  plan,
  type ReplyTo,
  replayAll,
  topicByName,
} from '@ottla/metadata-core';
import { findDivergence, nextIsr, noteSubscribed, replicaEndOf, truncationOffset } from '../../src/index.ts';
import { type Entry, ModelledBroker } from './modelled-broker.ts';

const ids = [1, 2, 3] as BrokerId[];
const limits = { lagMsMax: 1, absenceMsMax: 1 };

export class ModelledReplicas {
  readonly brokers: ReadonlyMap<BrokerId, ModelledBroker>;
  /** The records that were below the high watermark of a leader. */
  readonly committed: Entry[] = [];
  #image: MetadataImage = emptyImage;
  #proposal: { readonly from: ModelledBroker; readonly command: ChangePartition } | undefined;
  #incarnations = 0;

  constructor(minInsyncReplicas: number, flushPolicy: 'group' | 'os') {
    this.#do({ kind: 'initialiseCluster', clusterId: 'transcript' });
    for (const id of ids) this.#register(id, false);
    const assignments = [{ partition: 0 as PartitionIndex, replicas: ids }];
    const configs = new Map([
      ['min.insync.replicas', `${minInsyncReplicas}`],
      ['flush.policy', flushPolicy],
    ]);
    const topic = { name: 't', partitions: -1, replicationFactor: -1, assignments, configs };
    this.#do({ kind: 'createTopics', topics: [topic], validateOnly: false });
    this.brokers = new Map(
      ids.map((id) => [id, new ModelledBroker(id, this.#epochOf(id), this.state, minInsyncReplicas)]),
    );
    this.#publish();
  }

  /** The partition in the metadata. */
  get state(): PartitionState {
    const state = topicByName(this.#image, 't')?.partitions[0];
    if (state === undefined) throw new Error('the partition exists');
    return state;
  }

  broker(id: BrokerId): ModelledBroker {
    const broker = this.brokers.get(id);
    if (broker === undefined) throw new Error(`there is no broker ${id}`);
    return broker;
  }

  /** The follower subscribes to the leader that it knows, copies its records, and confirms them. Returns what happened. */
  fetch(id: BrokerId): string {
    const follower = this.broker(id);
    const leader = this.broker(follower.known.leader);
    if (!leader.isRunning || leader.leader?.leaderEpoch !== follower.known.leaderEpoch) return 'refused';
    const steps: string[] = [];
    for (;;) {
      const end = replicaEndOf(follower);
      const divergence = findDivergence(leader, end);
      if (divergence === undefined) break;
      const to = divergence.leaderEpoch < 0 ? divergence.endOffset : truncationOffset(follower, divergence);
      steps.push(
        `ends with ${end.lastEpoch}@${end.endOffset}, leader has ${divergence.leaderEpoch}@${divergence.endOffset}, truncated to ${to}`,
      );
      follower.truncate(to);
    }
    const { highWatermark } = leader;
    follower.entries = [...follower.entries, ...leader.entries.slice(follower.endOffset)];
    follower.synced = follower.endOffset;
    follower.highWatermark = Math.max(follower.highWatermark, Math.min(highWatermark, follower.endOffset)) as Offset;
    const { brokerEpoch, startOffset, endOffset } = follower;
    if (leader.isr !== undefined)
      noteSubscribed(leader.isr, { follower: id, brokerEpoch, startOffset, lacksSpace: false }, 0);
    leader.step({ kind: 'followerDurable', follower: id, leaderEpoch: leader.leader.leaderEpoch, endOffset });
    return steps.join('; ');
  }

  /** The leader asks the metadata service for the ISR that it wants. `decide` responds. */
  propose(id: BrokerId): string {
    const from = this.broker(id);
    const { leader, isr: contacts, known, brokerEpoch } = from;
    if (leader === undefined || contacts === undefined) return 'does not lead';
    const isActive = (): boolean => true;
    const isr = nextIsr(leader, contacts, { replicas: known.replicas, nowMs: 0, limits, isActive });
    const topicId = topicByName(this.#image, 't')?.id;
    if (isr === undefined || topicId === undefined) return 'no change';
    const epochOf = (member: BrokerId): BrokerEpoch =>
      member === id ? brokerEpoch : (contacts.contacts.get(member)?.brokerEpoch ?? (-1 as BrokerEpoch));
    const { leaderEpoch, partitionEpoch } = known;
    const members = isr.map((member) => ({ brokerId: member, brokerEpoch: epochOf(member) }));
    const topicPartition = { topicId, partition: 0 as PartitionIndex };
    const sender = { brokerId: id, brokerEpoch, leaderEpoch, partitionEpoch, recovering: false };
    this.#proposal = { from, command: { kind: 'changePartition', ...topicPartition, ...sender, isr: members } };
    from.step({ kind: 'isrProposed', isr: new Set(isr) });
    return `wants isr ${isr.join(' ')}`;
  }

  decide(): string {
    const proposal = this.#proposal;
    this.#proposal = undefined;
    if (proposal === undefined) return 'nothing was proposed';
    const { code } = this.#do(proposal.command).outcome;
    this.#publish();
    if (code !== 0 && proposal.from.leader?.proposedIsr !== undefined) proposal.from.step({ kind: 'isrRefused' });
    return code === 0 ? '' : describeError(code).name;
  }

  setFenced(id: BrokerId, fenced: boolean): void {
    const brokerEpoch = this.#epochOf(id);
    this.#do({ kind: 'setBrokerState', brokerId: id, brokerEpoch, fenced, shuttingDown: false });
    this.#publish();
  }

  restart(id: BrokerId): void {
    this.#register(id, true);
    const broker = this.broker(id);
    broker.isRunning = true;
    broker.brokerEpoch = this.#epochOf(id);
    this.#publish();
  }

  /** An unclean election may lose committed records. The log of the new leader counts from then on. */
  elect(): void {
    this.#do({ kind: 'electLeaders', election: 'unclean', partitions: undefined });
    this.#publish();
    const { entries } = this.broker(this.state.leader);
    const lost = this.committed.findIndex(({ value }, at) => entries[at]?.value !== value);
    if (lost >= 0) this.committed.length = lost;
  }

  listen(id: BrokerId): void {
    this.broker(id).isDeaf = false;
    this.#publish();
  }

  /** Notes what is committed now. Throws if a leader lacks such a record, or has another one at its offset. */
  check(): void {
    const leader = this.brokers.get(this.state.leader);
    if (leader?.leader === undefined || leader.isDeaf) return;
    for (let at = this.committed.length; at < leader.highWatermark; at += 1)
      this.committed.push(leader.entries[at] as Entry);
    for (const [at, { epoch, value }] of this.committed.entries())
      if (leader.entries[at]?.value !== value || leader.entries[at].epoch !== epoch)
        throw new Error(`leader ${leader.id} has lost the committed record ${value}`);
  }

  #publish(): void {
    for (const broker of this.brokers.values()) if (broker.isRunning && !broker.isDeaf) broker.tell(this.state);
  }

  #register(id: BrokerId, fenced: boolean): void {
    this.#incarnations += 1;
    const incarnationId = this.#incarnations.toString(16).padStart(32, '0');
    const registration = { brokerId: id, incarnationId, endpoints: [], rack: undefined, fenced };
    this.#do({ kind: 'registerBroker', ...registration, stoppedCleanly: false });
  }

  #epochOf(id: BrokerId): BrokerEpoch {
    return this.#image.brokers.get(id)?.epoch ?? (-1 as BrokerEpoch);
  }

  #do<Command extends MetadataCommand>(command: Command): ReplyTo<Command> {
    const { records, reply } = plan(this.#image, command, {
      randomTopicId: () => '1'.repeat(32) as TopicId,
      placementStart: () => 0,
      node: { brokerId: 1 as BrokerId, texts: new Map() },
    });
    this.#image = replayAll(this.#image, records);
    return reply;
  }
}
