/**
 * A random run of a real group, with its real epochs, and with members and partitions in their real order. It shows that the
 * search leaves out nothing that a real group can do.
 */
import { ConsumerGroup } from '../../src/groups/consumer/consumer-group.ts';
import { consumerHeartbeat } from '../../src/groups/consumer/heartbeat.ts';
import { removeConsumerMember } from '../../src/groups/consumer/membership.ts';
import {
  changed,
  epochOf,
  fencedResponse,
  isIdle,
  lost,
  outside,
  received,
  requestOf,
  responseTo,
  sent,
  withEpoch,
  withResponse,
} from './client.ts';
import { memberId, stateOf } from './group-states.ts';
import type { EventKind, Model } from './model.ts';
import { ask, relationOf, turnWith } from './real-group.ts';

/** Performs random events. Throws if the search does not know the state after one of them. */
export function walk(model: Model, events: number, draw: (below: number) => number): void {
  const run = new RealRun(model.size.partitions);
  let state = model.find(run.group, run.clients);
  for (let event = 0; event < events; event += 1) {
    const expected = model.next(state, true);
    const next = expected[draw(expected.length)]!;
    run.perform(next.event, model.renamings.inverse(state.renaming).members[next.client]!);
    const found = model.find(run.group, run.clients);
    const isExpected = expected.some(
      ({ event: kind, group, clients }) =>
        kind === next.event && group === found.group && clients.join() === found.clients.join(),
    );
    if (!isExpected) throw new Error(`event ${event}, "${next.event}", leads to a state that the search leaves out`);
    state = found;
  }
}

class RealRun {
  readonly #partitions: number;
  readonly #group = new ConsumerGroup('g', 0);
  readonly #clients = [outside, outside, outside];
  /** The real epochs of the clients, and those of the responses in flight. */
  readonly #epochs = [0, 0, 0];
  readonly #told = [0, 0, 0];

  constructor(partitions: number) {
    this.#partitions = partitions;
  }

  get group() {
    return stateOf(this.#group);
  }

  /** The clients, with the current relations of their epochs. */
  get clients(): readonly number[] {
    return this.#clients.map((client, index) =>
      epochOf(client) === 0 ? client : withEpoch(client, relationOf(this.#group, index, this.#epochs[index]!)),
    );
  }

  perform(event: EventKind, client: number): void {
    const before = this.#clients[client]!;
    if (event === 'another coordinator') this.#reload();
    else if (event === 'is removed') removeConsumerMember(turnWith(this.#partitions), this.#group, memberId(client));
    else this.#clients[client] = this.#after(event, before, client);
  }

  #after(event: EventKind, before: number, client: number): number {
    if (event === 'crashes') return outside;
    if (event === 'changes its partitions') return changed(before);
    if (event === 'loses a heartbeat') return lost(before);
    const asking = isIdle(before) ? sent(before) : before;
    if (event === 'changes its partitions while its heartbeat is in flight') return changed(asking);
    const told = responseTo(before) === undefined ? this.#ask(asking, client) : before;
    if (event === 'changes its partitions while the response is in flight') return changed(told);
    if (event === 'loses the response') return lost(told);
    this.#epochs[client] = this.#told[client]!;
    return received(told);
  }

  #ask(asking: number, client: number): number {
    const epoch = epochOf(asking) === 0 ? 0 : this.#epochs[client]!;
    const heartbeat = { member: client, epoch, request: requestOf(asking)! };
    const response = ask(consumerHeartbeat, turnWith(this.#partitions), this.#group, heartbeat);
    if (response !== fencedResponse) this.#told[client] = this.#group.member(memberId(client))!.current.epoch;
    return withResponse(asking, response);
  }

  /** Another coordinator does not know what the clients have reported, and checks the topics again. */
  #reload(): void {
    for (const member of this.#group.members) member.reported = [];
    this.#group.topicsChanged();
  }
}
