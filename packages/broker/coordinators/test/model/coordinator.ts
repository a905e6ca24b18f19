/**
 * The coordinator of the search. It runs the real code once for each state of the group and each request, and keeps the
 * result.
 *
 * The order of members and partitions only decides between equally good assignments. The search does not know that order,
 * so it continues with each of these assignments.
 */
import { consumerHeartbeat } from '../../src/groups/consumer/heartbeat.ts';
import { removeConsumerMember } from '../../src/groups/consumer/membership.ts';
import { refreshTarget } from '../../src/groups/consumer/target.ts';
import { Epoch, fullRequest, renamedMessage } from './client.ts';
import {
  type Epochs,
  epochIn,
  epochsFor,
  type GroupState,
  GroupStates,
  groupIn,
  memberId,
  type NamedGroup,
  newMember,
  reloaded,
  renamedGroup,
  setOf,
  stateOf,
  targetsOf,
  topicId,
} from './group-states.ts';
import type { Heartbeat } from './plants.ts';
import { ask, relationOf, type SentHeartbeat, turnWith } from './real-group.ts';
import { type GroupSize, type Renaming, type Renamings, setCount } from './renamings.ts';

/** The group after a heartbeat. */
export interface Handled extends NamedGroup {
  /** The response, in the names before. */
  readonly response: number;
  /** The epoch of the client in relation to its member, by its relation before. */
  readonly epochs: readonly number[];
}

const requestCount = fullRequest + setCount;

export class Coordinator {
  readonly groups: GroupStates;
  readonly #partitions: number;
  readonly #renamings: Renamings;
  readonly #heartbeat: Heartbeat;
  /** Results by member, then by state and request. */
  readonly #handled = [0, 1, 2].map(() => new Map<number, readonly Handled[]>());
  readonly #expired = [0, 1, 2].map(() => new Map<number, NamedGroup>());
  readonly #reloaded = new Map<number, NamedGroup>();
  readonly #choices = new Map<string, readonly Renaming[]>();

  constructor({ partitions }: GroupSize, renamings: Renamings, heartbeat: Heartbeat = consumerHeartbeat) {
    this.#partitions = partitions;
    this.#renamings = renamings;
    this.#heartbeat = heartbeat;
    this.groups = new GroupStates(renamings);
  }

  /**
   * Handles a heartbeat. `epoch` is the relation of the client's epoch to that of its member. There is a result for each
   * assignment that the heartbeat can lead to.
   */
  handle(group: number, heartbeat: SentHeartbeat): readonly Handled[] {
    const { member, epoch, request } = heartbeat;
    const key = (group * 4 + epoch) * requestCount + request;
    const known = this.#handled[member]!.get(key);
    if (known !== undefined) return known;
    const state = this.groups.all[group]!;
    const joins = state.members[member] === 0 && epoch === 0;
    const choices = state.isAssigning || joins ? this.#choicesOf(state, joins ? member : undefined) : [];
    const handled = (choices.length === 0 ? [this.#renamings.none] : choices).flatMap((choice) =>
      epochsFor(state, member).map((numbers) => this.#handle(renamedGroup(state, choice), choice, heartbeat, numbers)),
    );
    this.#handled[member]!.set(key, handled);
    return handled;
  }

  /** The session of a member ends, or it leaves. */
  expire(group: number, member: number): NamedGroup {
    const known = this.#expired[member]!.get(group);
    if (known !== undefined) return known;
    const real = groupIn(this.groups.all[group]!);
    removeConsumerMember(turnWith(this.#partitions), real, memberId(member));
    const named = this.groups.find(stateOf(real));
    this.#expired[member]!.set(group, named);
    return named;
  }

  /** Another node becomes the coordinator. */
  reload(group: number): NamedGroup {
    const known = this.#reloaded.get(group);
    if (known !== undefined) return known;
    const named = this.groups.find(reloaded(this.groups.all[group]!));
    this.#reloaded.set(group, named);
    return named;
  }

  #handle(state: GroupState, choice: Renaming, heartbeat: SentHeartbeat, numbers: Epochs): Handled {
    const group = groupIn(state, numbers);
    const member = choice.members[heartbeat.member]!;
    const epochs = [0, Epoch.other, Epoch.previous, Epoch.current].map((epoch) =>
      epochIn(state, member, epoch, numbers),
    );
    const response = ask(this.#heartbeat, turnWith(this.#partitions), group, {
      member,
      epoch: epochs[heartbeat.epoch]!,
      request: renamedMessage(heartbeat.request, choice.sets),
    });
    const after = this.groups.find(stateOf(group));
    return {
      group: after.group,
      renaming: this.#renamings.combined(choice, after.renaming),
      response: renamedMessage(response, this.#renamings.inverse(choice).sets),
      epochs: epochs.map((epoch) => relationOf(group, member, epoch)),
    };
  }

  /** The orders of members and partitions that lead to different target assignments, one for each of these. */
  #choicesOf(state: GroupState, joining: number | undefined): readonly Renaming[] {
    const targets = targetsOf(state);
    const key = `${targets.members.join()}/${joining ?? ''}`;
    const known = this.#choices.get(key);
    if (known !== undefined) return known;
    const choices = new Map<string, Renaming>();
    for (const choice of this.#renamings.all) {
      const group = groupIn(renamedGroup(targets, choice));
      if (joining !== undefined) group.add(newMember(choice.members[joining]!));
      refreshTarget(turnWith(this.#partitions), group);
      const { sets } = this.#renamings.inverse(choice);
      const targetOf = (member: number): number => sets[setOf(group.target(memberId(member)).get(topicId))]!;
      const found = choice.members.map(targetOf).join();
      if (!choices.has(found)) choices.set(found, choice);
    }
    this.#choices.set(key, [...choices.values()]);
    return [...choices.values()];
  }
}
