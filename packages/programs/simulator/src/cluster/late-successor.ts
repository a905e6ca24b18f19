/**
 * The leadership moves to a replica that knows an old high watermark, while another replica returns from a restart. The new leader must
 * not add that replica to the ISR before it has everything that the earlier leader has committed (KIP-497).
 *
 *     leader ──slow link──▶ successor        third replica: killed, its ISR membership ends, registered again
 *        `── records are committed without the third ──'         `──▶ election of the successor
 */
import type { BrokerId } from '@ottla/base';
import { isActive, type PartitionState } from '@ottla/metadata-core';
import { indexOf, topicOf } from '../history/history.ts';
import type { PartitionKey } from '../history/operations.ts';
import type { Member } from './cluster.ts';
import type { MembershipOptions } from './membership.ts';

/** The successor learns everything this much later than it happens. */
const behindMs = 500;
const checksMax = 200;
const checkMs = 20;

/** Causes the sequence above in one partition. Does nothing if it has fewer than three in-sync replicas. */
export async function changeToLateSuccessor(
  options: MembershipOptions,
  key: PartitionKey,
  { leader: leaderId, isr, replicas }: PartitionState,
): Promise<void> {
  const { cluster, crashes, chance, pause } = options;
  const memberOf = (id: number): Member | undefined => cluster.members.find((member) => member.id === id);
  const leader = memberOf(leaderId);
  const others = isr.filter((id) => id !== leaderId).flatMap((id) => memberOf(id) ?? []);
  const successor = others.length < 2 ? undefined : chance.pick(others);
  const third = others.find((other) => other !== successor);
  if (leader === undefined || successor === undefined || third === undefined) return;
  // Make the successor the metadata leader, so that the slow link delays only the high watermark and not the news of its election.
  void successor.machine.node?.metadata.quorum.transferLeadership(successor.id);
  const order = [successor.id as BrokerId, ...replicas.filter((id) => id !== successor.id)];
  const partition = { topic: topicOf(key), partition: indexOf(key) };
  void successor.machine.node?.metadata.submit({
    kind: 'reassignPartitions',
    partitions: [{ ...partition, replicas: order }],
    allowReplicationFactorChange: false,
  });
  await pause(behindMs);
  const endSlowdowns = [third, successor].map(({ host }) => cluster.slow([leader.host, host], behindMs));
  await pause(2 * behindMs);
  const epoch = registrationOf(successor, third)?.epoch;
  crashes.kill(third, 5);
  for (let check = 0; check < checksMax; check += 1) {
    const registered = registrationOf(successor, third);
    if (registered?.epoch !== epoch && isActive(registered)) break;
    await pause(checkMs);
  }
  void successor.machine.node?.metadata.submit({
    kind: 'electLeaders',
    election: 'preferred',
    partitions: [partition],
  });
  await pause(behindMs);
  for (const end of endSlowdowns) end();
}

/** The registration of `other` in the metadata of `member`. */
function registrationOf({ machine }: Member, { id }: Member) {
  return machine.node?.metadata.image().brokers.get(id as BrokerId);
}
