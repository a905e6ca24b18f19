/**
 * Decides how a host gets the wanted number of brokers. It is pure. A round is a chain of tasks, which ends when one fails or must wait.
 *
 *     too few:   check the feature level and the ids ─▶ start with an empty subdirectory
 *     too many:  mark ─▶ cordon ─▶ move the replicas ─▶ stop and remove ─▶ delete the subdirectory, or set it aside
 *     marked, but wanted again:  take back
 *     removed by an operator:    stop ─▶ set the subdirectory aside ─▶ too few
 *
 * INV-HOST-4: a subdirectory is deleted => the cluster has named its broker as its own and without replicas, and it has no segment.
 */
import { assert } from '@ottla/base';
import {
  type BrokerState,
  type HostEffect,
  type HostInput,
  type HostState,
  type HostTask,
  type Inspection,
  newBrokerState,
} from './host-state.ts';
import { leftoverRoundsMax } from './limits.ts';

/** Changes the state, and returns what the shell must do, in this order. */
export function stepHost(state: HostState, input: HostInput): HostEffect[] {
  if (state.phase === 'stopping') return [];
  switch (input.kind) {
    case 'round':
      // The tasks read and change the metadata through the first broker.
      if (state.task !== undefined || !input.started.includes(0)) return [];
      state.started = input.started;
      return provideWanted(state);
    case 'done':
      return afterTask(state, endTask(state), input.inspection);
    case 'failed':
      return afterFailure(state, endTask(state), input.reason);
    case 'brokerError':
      return afterBrokerError(state, input);
    case 'stop':
      state.phase = 'stopping';
      return [];
  }
}

function provideWanted(state: HostState): HostEffect[] {
  const wanted = [...Array.from({ length: state.count }).keys()];
  const marked = wanted.find((index) => state.brokers.get(index)?.isMarked === true);
  if (marked !== undefined) return run(state, { kind: 'inspect', index: marked });
  const missing = wanted.filter((index) => !state.brokers.has(index));
  return missing.length > 0 ? run(state, { kind: 'checkAddition', indexes: missing }) : completeStart(state);
}

function completeStart(state: HostState): HostEffect[] {
  if (state.phase === 'running') return drainSurplus(state);
  if ([...state.brokers.keys()].some((index) => index < state.count && !state.started.includes(index))) return [];
  state.phase = 'running';
  return [{ kind: 'completeStart' }, ...drainSurplus(state)];
}

/** The mark comes first, so that a later start can tell this cordon from one of an operator. */
function drainSurplus(state: HostState): HostEffect[] {
  const surplus = [...state.brokers.keys()].filter((index) => index >= state.count);
  const unmarked = surplus.find((index) => !brokerAt(state, index).isMarked);
  if (unmarked !== undefined) return run(state, { kind: 'markLeaving', index: unmarked });
  return surplus.length === 0 ? [] : run(state, { kind: 'cordon', indexes: surplus });
}

function afterTask(state: HostState, task: HostTask, inspection: Inspection | undefined): HostEffect[] {
  switch (task.kind) {
    case 'checkAddition':
      state.missingBecause = undefined;
      for (const index of task.indexes) state.brokers.set(index, newBrokerState(false));
      return task.indexes.map((index) => ({ kind: 'keepRunning', index }));
    case 'markLeaving':
      brokerAt(state, task.index).isMarked = true;
      return drainSurplus(state);
    case 'takeBack':
      state.brokers.set(task.index, newBrokerState(false));
      return [{ kind: 'keepRunning', index: task.index }, ...provideWanted(state)];
    case 'cordon':
      // One at a time, because each plans with the free space of the same volume.
      return run(state, { kind: 'inspect', index: Math.max(...task.indexes) });
    case 'inspect':
    case 'remove':
      assert(inspection !== undefined, 'these tasks end with an inspection');
      return (task.kind === 'inspect' ? afterInspection : afterRemoval)(state, task.index, inspection);
    case 'moveReplicas':
      return [];
    case 'deleteDirectory':
    case 'setDirectoryAside':
      state.brokers.delete(task.index);
      return [{ kind: 'forget', index: task.index }, ...provideWanted(state)];
  }
}

function afterInspection(state: HostState, index: number, inspection: Inspection): HostEffect[] {
  const { replicas, isMember, isRegistered, segments } = inspection;
  const broker = brokerAt(state, index);
  if (index < state.count && isMember) return run(state, { kind: 'takeBack', index });
  if (replicas > 0) return moveReplicas(state, index, inspection);
  broker.isDrained ||= isMember && isRegistered;
  // A broker deletes the files of a moved replica a moment after the move.
  const rounds = broker.leftover?.segments === segments ? broker.leftover.rounds + 1 : 0;
  broker.leftover = { segments, rounds };
  if (broker.isDrained && segments > 0 && rounds < leftoverRoundsMax) return [];
  return run(state, { kind: 'remove', index });
}

function moveReplicas(state: HostState, index: number, { replicas, isMember }: Inspection): HostEffect[] {
  state.brokers.set(index, newBrokerState(true));
  // A removed broker cannot start, so it cannot move them itself.
  if (!isMember) return [{ kind: 'reportRemovedWithReplicas', index }];
  return [
    { kind: 'reportDraining', index, replicas },
    { kind: 'keepRunning', index },
    // A broker that cannot start logs the reason itself.
    ...(state.started.includes(index) ? run(state, { kind: 'moveReplicas', index }) : []),
  ];
}

/**
 * A person can assign a replica to a cordoned broker until it is unregistered, so the replicas are counted again. Metadata from an old copy
 * may not know the broker, or its newer topics. That is no reason to delete their records.
 */
function afterRemoval(state: HostState, index: number, inspection: Inspection): HostEffect[] {
  assert(index > 0, 'the first broker never leaves');
  assert(brokerAt(state, index).isMarked, 'only a marked broker leaves');
  if (inspection.replicas > 0) return moveReplicas(state, index, inspection);
  const isEmpty = brokerAt(state, index).isDrained && inspection.segments === 0;
  return run(state, { kind: isEmpty ? 'deleteDirectory' : 'setDirectoryAside', index });
}

/** The host serves without the missing brokers. Below the feature level, that lasts until the operator raises it. */
function afterFailure(state: HostState, task: HostTask, reason: string): HostEffect[] {
  if (task.kind !== 'checkAddition') return [{ kind: 'reportWaiting', reason }];
  const reports: HostEffect[] =
    reason === state.missingBecause ? [] : [{ kind: 'reportMissing', brokers: task.indexes.length, reason }];
  state.missingBecause = reason;
  return [...reports, ...completeStart(state)];
}

/** A leaving broker may fail because it is removed already. After the start, a broker that fails is only started again. */
function afterBrokerError(state: HostState, error: Extract<HostInput, { kind: 'brokerError' }>): HostEffect[] {
  const broker = brokerAt(state, error.index);
  if (error.index > 0 && error.code === 'removed') broker.isMarked = true;
  if (state.phase !== 'starting' || error.index >= state.count || broker.isMarked) return [];
  return [{ ...error, kind: 'failStart' }];
}

function run(state: HostState, task: HostTask): HostEffect[] {
  assert(state.task === undefined, 'one task runs at a time');
  state.task = task;
  return [{ kind: 'run', task }];
}

function endTask(state: HostState): HostTask {
  const { task } = state;
  assert(task !== undefined, 'only a running task ends');
  state.task = undefined;
  return task;
}

function brokerAt({ brokers }: HostState, index: number): BrokerState {
  const broker = brokers.get(index);
  assert(broker !== undefined, 'a broker is forgotten only after its process and its tasks have ended');
  return broker;
}
