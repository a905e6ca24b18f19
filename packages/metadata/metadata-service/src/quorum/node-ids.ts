/**
 * Chooses the ids of machines that join, on the leader. Reservations are only in its memory, so the next leader may assign an id again.
 * The admission then rejects the second machine, because the id runs at another address.
 */
import { hostAndPort, setNewest } from '@ottla/base';
import type { MetadataImage } from '@ottla/metadata-core';
import { type Membership, membersOf } from '@ottla/raft-core';
import { assignedIdEnd, reservedIdsMax } from '../limits.ts';

export class NodeIds {
  /** By peer address, the oldest first. */
  readonly #reserved = new Map<string, number>();

  reserve(address: string, id: number): void {
    setNewest(this.#reserved, address, id, reservedIdsMax);
  }

  /** A machine at the address of a known node gets that id, because it may only lack its volume. */
  assign(address: string, membership: Membership, image: MetadataImage): number {
    const [member] = [...membership.labels].find(([, label]) => label === address) ?? [];
    if (member !== undefined) return member;
    const members: readonly number[] = membersOf(membership);
    // A member that has moved keeps its id.
    const known = [this.#reserved.get(address), brokerAt(image, address)].find(
      (one) => one !== undefined && !members.includes(one),
    );
    const taken = new Set([...members, ...this.#reserved.values(), ...image.brokers.keys()]);
    const { holding, awaited } = replicaIdsIn(image);
    const id = known ?? awaited.find((one) => !taken.has(one)) ?? nextId(new Set([...taken, ...holding, ...awaited]));
    this.reserve(address, id);
    return id;
  }
}

function brokerAt({ brokers }: MetadataImage, address: string): number | undefined {
  return [...brokers.values()].find(({ endpoints }) =>
    endpoints.some(({ name, host, port }) => name === 'peer' && hostAndPort(host, port) === address),
  )?.id;
}

/**
 * `holding`: after a recovery, partitions wait for brokers that are not registered. An empty node with such an id would lead them without
 * records. `awaited`: after `ottla restore --nodes 1,2,3`, the partitions wait to be copied to 2 and 3.
 */
function replicaIdsIn({ topics }: MetadataImage): { holding: ReadonlySet<number>; awaited: readonly number[] } {
  const holding = new Set<number>();
  const adding = new Set<number>();
  for (const { partitions } of topics.values())
    for (const { replicas, reassignment } of partitions)
      for (const id of replicas) (reassignment?.adding.includes(id) ? adding : holding).add(id);
  const awaited = [...adding].filter((id) => !holding.has(id) && id < assignedIdEnd);
  return { holding, awaited: awaited.sort((one, other) => one - other) };
}

/** The id after the highest one in use. Gaps are not filled, because a removed node may still have its directory. */
function nextId(used: ReadonlySet<number>): number {
  let id = Math.max(0, ...[...used].filter((one) => one < assignedIdEnd)) + 1;
  while (used.has(id)) id += 1;
  return id;
}
