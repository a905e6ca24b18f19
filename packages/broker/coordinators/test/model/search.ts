/**
 * Visits all states of a model, and checks two properties:
 *
 * - No partition has two readers (INV-GROUP-4).
 * - From every state, the group becomes stable if there are no more faults, in whatever order the clients act. Heartbeats that
 *   change nothing are left out. Then no way leads back to a state, and all ways end in a stable state.
 */
import { ownedBy } from './client.ts';
import type { Model, ModelState, Successor } from './model.ts';
import { StateSet } from './state-set.ts';

/** The result of a complete search without a violation. */
export interface SearchResult {
  readonly states: number;
  /** The most changes until the group is stable. */
  readonly stepsMax: number;
}

/** Throws an error with the events that lead to a violation. */
export function search(model: Model, progress: (line: string) => void = () => undefined): SearchResult {
  const states = allStates(model, progress);
  return { states: states.size, stepsMax: stepsToStable(model, states) };
}

const progressStates = 1_000_000;

/** Breadth first, so the way to a violation is the shortest one. */
function allStates(model: Model, progress: (line: string) => void): StateSet {
  const states = new StateSet();
  states.add(model.start, 0);
  for (let stateId = 0; stateId < states.size; stateId += 1) {
    for (const next of model.next(states.at(stateId), true)) {
      const known = states.size;
      const found = states.add(next, stateId);
      if (found === known && hasTwoReaders(next))
        throw new Error(`a partition has two readers:\n${traceTo(model, states, found)}`);
    }
    if ((stateId + 1) % progressStates === 0)
      progress(`${stateId + 1} states are done, ${states.size - stateId - 1} are waiting`);
  }
  return states;
}

function hasTwoReaders({ clients }: ModelState): boolean {
  let read = 0;
  for (const client of clients) {
    if ((read & ownedBy(client)) !== 0) return true;
    read |= ownedBy(client);
  }
  return false;
}

/** A state whose successors are being visited. */
interface Visit {
  readonly stateId: number;
  readonly next: readonly number[];
  index: number;
  steps: number;
}

const unvisited = -1;
const onTheWay = -2;

/** The length of the longest way to a stable state. Throws if a way leads back or ends elsewhere. */
function stepsToStable(model: Model, states: StateSet): number {
  const steps = new Int16Array(states.size).fill(unvisited);
  let stepsMax = 0;
  const enter = (stateId: number): Visit => {
    steps[stateId] = onTheWay;
    return { stateId, next: changesAfter(model, states, stateId), index: 0, steps: 0 };
  };
  for (let start = 0; start < states.size; start += 1) {
    if (steps[start] !== unvisited) continue;
    const way = [enter(start)];
    for (let visit = way.at(-1); visit !== undefined; visit = way.at(-1)) {
      const stateId = visit.next[visit.index];
      if (stateId === undefined) {
        steps[visit.stateId] = visit.steps;
        stepsMax = Math.max(stepsMax, visit.steps);
        way.pop();
        continue;
      }
      const known = steps[stateId]!;
      if (known === onTheWay)
        throw new Error(`the group never becomes stable:\n${loopText(model, states, way, stateId)}`);
      if (known === unvisited) {
        way.push(enter(stateId));
      } else {
        visit.steps = Math.max(visit.steps, known + 1);
        visit.index += 1;
      }
    }
  }
  return stepsMax;
}

/** The states that follow without faults, but for the state itself. */
function changesAfter(model: Model, states: StateSet, stateId: number): number[] {
  const state = states.at(stateId);
  const changes = model.next(state, false).filter((next) => !model.isUnchanged(state, next));
  // A client outside may stay there. All others go on.
  if (changes.every(({ event }) => event === 'joins') && !model.isStable(state))
    throw new Error(`the group is not stable, and nothing changes it:\n${traceTo(model, states, stateId)}`);
  return [...new Set(changes.map((next) => states.find(next)))];
}

function loopText(model: Model, states: StateSet, way: readonly Visit[], back: number): string {
  const loop = way.slice(way.findIndex(({ stateId }) => stateId === back)).map(({ stateId }) => stateId);
  return `${traceTo(model, states, back)}\nthen again and again:\n${eventsOf(model, states, [...loop, back], false).join('\n')}`;
}

const traceTo = (model: Model, states: StateSet, stateId: number): string =>
  eventsOf(model, states, states.wayTo(stateId), true).join('\n');

/** The events on a way, with the names of its first state. */
function eventsOf(model: Model, states: StateSet, way: readonly number[], withFaults: boolean): string[] {
  let { none: renaming } = model.renamings;
  return way.slice(1).map((stateId, index) => {
    const before = states.at(way[index]!);
    const next = model
      .next(before, withFaults)
      .find((one) => states.find(one) === stateId && (withFaults || !model.isUnchanged(before, one)));
    if (next === undefined) throw new Error('a state on the way does not follow from the one before');
    const names = model.renamings.inverse(renaming);
    renaming = model.renamings.combined(renaming, next.renaming);
    return eventText(next, names.members[next.client]!, readBy(model, next, renaming));
  });
}

/** The partitions that each client reads, with the first names. */
function readBy(model: Model, { clients }: ModelState, renaming: Successor['renaming']): string {
  const { sets } = model.renamings.inverse(renaming);
  const read = renaming.members.slice(0, model.size.members).map((member) => sets[ownedBy(clients[member]!)]!);
  return read.map((set) => [0, 1, 2].filter((partition) => ((set >> partition) & 1) === 1).join('') || '-').join(' ');
}

function eventText({ event }: Successor, client: number, read: string): string {
  const text = event === 'another coordinator' ? 'another node becomes the coordinator' : `client ${client} ${event}`;
  return `  ${text.padEnd(72)} ${read}`;
}
