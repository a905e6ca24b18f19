/**
 * All states of a group with server-side assignment and its clients, and the events that lead from one to the next.
 *
 * Messages of one client arrive in the order in which they were sent, and each of them can be lost. A message only stays in
 * flight while its client changes its partitions. In all other cases the moment of its arrival makes no difference. Clients
 * crash and join again at any time. Only the session of a client that is outside of the group ends. A client that leaves is
 * one that crashes and whose session ends.
 */
import {
  changed,
  clientCount,
  epochOf,
  isChanging,
  isIdle,
  lost,
  outside,
  ownedBy,
  received,
  renamedClient,
  requestOf,
  responseTo,
  sent,
  wantedBy,
  withEpoch,
  withResponse,
} from './client.ts';
import { Coordinator } from './coordinator.ts';
import { emptyGroup, type GroupState, type NamedGroup, settledSet } from './group-states.ts';
import type { Heartbeat } from './plants.ts';
import { type GroupSize, type Renaming, Renamings } from './renamings.ts';

/** A state, with the names that all equal states share. */
export interface ModelState {
  /** The number of the group's state in the coordinator. */
  readonly group: number;
  readonly clients: readonly number[];
}

export type EventKind =
  | 'joins'
  | 'sends a heartbeat'
  | 'receives the response'
  | 'changes its partitions'
  | 'changes its partitions while its heartbeat is in flight'
  | 'changes its partitions while the response is in flight'
  | 'is removed'
  | 'loses a heartbeat'
  | 'loses the response'
  | 'crashes'
  | 'another coordinator';

const faults: ReadonlySet<EventKind> = new Set([
  'loses a heartbeat',
  'loses the response',
  'crashes',
  'another coordinator',
]);

/** A state, and the way from other names to its own. */
export interface NamedState extends ModelState {
  readonly renaming: Renaming;
}

/** The state after an event. The renaming begins with the names of the state before. */
export interface Successor extends NamedState {
  readonly event: EventKind;
  readonly client: number;
}

export class Model {
  readonly size: GroupSize;
  readonly renamings: Renamings;
  readonly #coordinator: Coordinator;
  readonly #start: NamedGroup;
  /** Renamed clients, by renaming. Renamings with the same partitions share them. */
  readonly #clients: readonly Uint16Array[];

  constructor(size: GroupSize, heartbeat?: Heartbeat) {
    this.size = size;
    this.renamings = new Renamings(size);
    this.#coordinator = new Coordinator(size, this.renamings, heartbeat);
    this.#start = this.#coordinator.groups.find(emptyGroup);
    const tables = new Map<string, Uint16Array>();
    this.#clients = this.renamings.all.map(({ sets }) => {
      const known = tables.get(sets.join());
      const table = known ?? Uint16Array.from({ length: clientCount }, (_, client) => renamedClient(client, sets));
      tables.set(sets.join(), table);
      return table;
    });
  }

  /** An empty group, and clients that have not joined. */
  get start(): ModelState {
    return { group: this.#start.group, clients: [outside, outside, outside] };
  }

  /** The number of states of the group in the coordinator. */
  get groupCount(): number {
    return this.#coordinator.groups.all.length;
  }

  /** The state with these clients and this group. */
  find(group: GroupState, clients: readonly number[]): NamedState {
    return this.#named(this.#coordinator.groups.find(group), clients);
  }

  /** All states that can follow; without faults, no message is lost and no client crashes. */
  next(state: ModelState, withFaults: boolean): Successor[] {
    const found: Successor[] = [];
    const add = (event: EventKind, client: number, to: NamedGroup, after: number): void => {
      if (withFaults || !faults.has(event)) found.push(this.#successor(state, { event, client }, to, after));
    };
    const same = { group: state.group, renaming: this.renamings.none };
    for (let client = 0; client < this.size.members; client += 1) {
      const before = state.clients[client]!;
      if (before !== outside) add('crashes', client, same, outside);
      else if (this.#coordinator.groups.all[state.group]!.members[client] !== 0)
        add('is removed', client, this.#coordinator.expire(state.group, client), outside);
      if (isChanging(before)) add('changes its partitions', client, same, changed(before));
      if (responseTo(before) !== undefined) {
        add('receives the response', client, same, received(before));
        add('loses the response', client, same, lost(before));
        continue;
      }
      if (before !== outside) add('loses a heartbeat', client, same, lost(before));
      const asking = isIdle(before) ? sent(before) : before;
      if (isIdle(before) && isChanging(before))
        add('changes its partitions while its heartbeat is in flight', client, same, changed(asking));
      const epoch = epochOf(before);
      for (const handled of this.#coordinator.handle(state.group, {
        member: client,
        epoch,
        request: requestOf(asking)!,
      })) {
        const told = withResponse(withEpoch(asking, handled.epochs[epoch]!), handled.response);
        add(before === outside ? 'joins' : 'sends a heartbeat', client, handled, received(told));
        add('loses the response', client, handled, lost(told));
        if (isChanging(before))
          add('changes its partitions while the response is in flight', client, handled, changed(told));
      }
    }
    add('another coordinator', 0, this.#coordinator.reload(state.group), state.clients[0]!);
    return found;
  }

  /** Whether both are the same state, also in its names. */
  isUnchanged({ group, clients }: ModelState, after: Successor): boolean {
    const isSame = after.group === group && after.clients.every((client, index) => client === clients[index]);
    if (!isSame || !this.#coordinator.groups.symmetries[group]!.includes(after.renaming)) return false;
    return this.#renamed(clients, after.renaming).every((client, index) => client === clients[index]);
  }

  /** Whether each member reads the partitions that it shall have, and all partitions are read if there are members. */
  isStable({ group, clients }: ModelState): boolean {
    const { members, isAssigning } = this.#coordinator.groups.all[group]!;
    if (members.every((member) => member === 0)) return clients.every((client) => client === outside);
    let read = 0;
    for (const [index, member] of members.entries()) {
      const client = clients[index]!;
      if (member === 0 && client === outside) continue;
      const set = settledSet(member);
      if (set === undefined || ownedBy(client) !== set || wantedBy(client) !== set || !isIdle(client)) return false;
      read += set;
    }
    return !isAssigning && read === 2 ** this.size.partitions - 1;
  }

  #successor(
    { clients }: ModelState,
    { event, client }: Pick<Successor, 'event' | 'client'>,
    to: NamedGroup,
    after: number,
  ): Successor {
    return { event, client, ...this.#named(to, clients.with(client, after)) };
  }

  /** The smallest of all equal states. */
  #named({ group, renaming }: NamedGroup, clients: readonly number[]): NamedState {
    let least = { group, clients: this.#renamed(clients, renaming), renaming };
    for (const symmetry of this.#coordinator.groups.symmetries[group]!) {
      const both = this.renamings.combined(renaming, symmetry);
      const named = this.#renamed(clients, both);
      if (isLess(named, least.clients)) least = { group, clients: named, renaming: both };
    }
    return least;
  }

  #renamed(clients: readonly number[], { index, members }: Renaming): number[] {
    const table = this.#clients[index]!;
    const renamed = [0, 0, 0];
    for (let client = 0; client < clients.length; client += 1) renamed[members[client]!] = table[clients[client]!]!;
    return renamed;
  }
}

function isLess(one: readonly number[], other: readonly number[]): boolean {
  for (let index = 0; index < one.length; index += 1)
    if (one[index] !== other[index]) return one[index]! < other[index]!;
  return false;
}
