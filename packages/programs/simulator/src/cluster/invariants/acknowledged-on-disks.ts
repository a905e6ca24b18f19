/** A record that was acknowledged with acks=all is on the disks of `min.insync.replicas` hosts (FAULT-52, INV-HOST-2). */
import type { BrokerId } from '@ottla/base';
import { ConfigResourceType, configOf, replicaCountOf } from '@ottla/metadata-core';
import { isPromised } from '../../checkers/known-records.ts';
import { topicOf } from '../../history/history.ts';
import type { SendOperation } from '../../history/operations.ts';
import type { Member } from '../cluster.ts';
import { logOn } from '../replicas.ts';
import type { ClusterInvariant, ClusterView } from './cluster-invariant.ts';

/** A send without an outcome yet. */
interface PendingSend {
  readonly send: SendOperation;
  /** The machines that were down when it began, with their numbers of starts. */
  readonly down: ReadonlyMap<Member, number>;
  /** The numbers of starts of all machines when it began. */
  readonly starts: readonly number[];
  /** The replicas when it began. */
  readonly replicas: readonly BrokerId[];
  /** Their number, without those that a move was adding. */
  readonly replicaCount: number;
}

export class AcknowledgedOnDisks implements ClusterInvariant {
  /** The number of sends that were seen. */
  #seenSends = 0;
  #pendingSends: PendingSend[] = [];
  /** The machines that were down at the last inspection. */
  #down: ReadonlyMap<Member, number> = new Map();

  inspect(view: ClusterView): void {
    const { sends } = view.history;
    const down = this.#down;
    for (const send of sends.slice(this.#seenSends)) {
      const state = view.states.of(send.key);
      this.#pendingSends.push({
        send,
        down,
        starts: view.members.map(({ machine }) => machine.starts),
        replicas: state?.replicas ?? [],
        replicaCount: state === undefined ? Infinity : replicaCountOf(state),
      });
    }
    this.#seenSends = sends.length;
    this.#down = new Map(
      view.members.filter(({ machine }) => machine.isDown).map((member) => [member, member.machine.starts]),
    );
    const settled = this.#pendingSends.filter(({ send }) => send.outcome !== 'unknown');
    if (settled.length === 0) return;
    this.#pendingSends = this.#pendingSends.filter(({ send }) => send.outcome === 'unknown');
    for (const one of settled) check(one, view);
  }
}

/** Counts the hosts that have an acknowledged send on disk, and reports too few. Skips sends for which that cannot be known. */
function check(
  { send, down, starts, replicas: before, replicaCount }: PendingSend,
  { members, states, history, report }: ClusterView,
): void {
  const { key, baseOffset, values } = send;
  if (send.acks !== 'all' || baseOffset === undefined || !isPromised(history, send) || !history.isAlive(key)) return;
  const replicas = states.of(key)?.replicas ?? [];
  // Skip the send if a replica has left since, for example by a cancelled reassignment: its copy can no longer be counted.
  if (before.some((id) => !replicas.includes(id))) return;
  const endOffset = baseOffset + values.length;
  const holders = members.filter(({ id }) => replicas.some((replica) => replica === id));
  const durableEnds = holders.map((member) =>
    isStillDown(member, down) ? 'down' : logOn(member, key)?.durableEndOffset,
  );
  // The disk of a machine that has crashed since then cannot be read.
  if (durableEnds.length === 0 || durableEnds.includes(undefined)) return;
  // A paused leader may respond after its followers have lost their unsynced copies.
  const mayHaveLost = (member: Member): boolean =>
    logOn(member, key)?.settings.flushPolicy === 'os' && member.machine.starts !== starts[members.indexOf(member)];
  const hosts = holders.flatMap((member, index) => {
    const end = durableEnds[index];
    return typeof end === 'number' && (end >= endOffset || mayHaveLost(member)) ? [member.hostId] : [];
  });
  const copies = new Set(hosts).size;
  // A topic that grows from one replica keeps accepting writes until its copies are complete (docs/operations/durability.md).
  if (copies >= Math.min(replicaCount, minInsyncReplicasOf(members, topicOf(key)))) return;
  report(
    'acknowledged-on-disks',
    `${values[0]} was acknowledged at ${key}@${baseOffset}, and the replicas end at ${durableEnds.join(', ')}`,
  );
}

/** The value of the topic, or else that of the nodes. */
function minInsyncReplicasOf(members: readonly Member[], name: string): number {
  const image = members.find(({ machine }) => machine.node !== undefined)?.machine.node?.metadata.image();
  if (image === undefined) return 1;
  const ofNodes = members[0]?.machine.settings.get('min.insync.replicas');
  return Number(configOf(image, { type: ConfigResourceType.topic, name }).get('min.insync.replicas') ?? ofNodes ?? 1);
}

/** Whether the machine was down during the whole send, so that it cannot have the records. */
function isStillDown(member: Member, down: ReadonlyMap<Member, number>): boolean {
  return member.machine.isDown && down.get(member) === member.machine.starts;
}
