import { expect, test } from 'vitest';
import { type HostInput, type Inspection, isResized, newHostState } from '../../src/supervisor/host-state.ts';
import { leftoverRoundsMax } from '../../src/supervisor/limits.ts';
import { stepHost } from '../../src/supervisor/step-host.ts';

const empty: Inspection = { replicas: 0, isRegistered: true, isMember: true, segments: 0 };
const unknown: Inspection = { ...empty, isRegistered: false, isMember: false };

interface Results {
  readonly inspect?: Inspection;
  readonly remove?: Inspection;
  /** The kind of a task that fails. */
  readonly failing?: string;
  readonly started?: readonly number[];
}

function hostOf(count: number, further: readonly number[], leaving: readonly number[] = []) {
  const state = newHostState(count, further, leaving);
  const step = (input: HostInput): string[] =>
    stepHost(state, input).map((effect) => {
      const one = effect.kind === 'run' ? effect.task : effect;
      return [one.kind, ...('index' in one ? [one.index] : []), ...('indexes' in one ? one.indexes : [])].join(' ');
    });
  /** The effects of a whole round. */
  const round = ({ inspect = empty, remove = unknown, failing, started }: Results = {}): string => {
    const effects = step({ kind: 'round', started: started ?? [...state.brokers.keys()] });
    while (state.task !== undefined) {
      const { kind } = state.task;
      const inspection = kind === 'remove' ? remove : inspect;
      effects.push(...step(kind === failing ? { kind: 'failed', reason: 'refused' } : { kind: 'done', inspection }));
    }
    return effects.join(', ');
  };
  return { state, step, round };
}

test('brokers are added after the start of the first one, and the host waits for them', () => {
  const { state, round } = hostOf(3, []);

  expect(round({ started: [] })).toBe('');
  expect(round()).toBe('checkAddition 1 2, keepRunning 1, keepRunning 2');
  expect(round({ started: [0, 2] })).toBe('');
  expect(round()).toBe('completeStart');
  expect(isResized(state)).toBe(true);
});

test('a host serves without brokers that the cluster refuses, reports it once, and adds them later', () => {
  const { state, round } = hostOf(2, []);

  expect(round({ failing: 'checkAddition' })).toBe('checkAddition 1, reportMissing, completeStart');
  expect(round({ failing: 'checkAddition' })).toBe('checkAddition 1');
  expect(isResized(state)).toBe(false);
  expect(round()).toBe('checkAddition 1, keepRunning 1');
  expect(state.missingBecause).toBeUndefined();
});

test('all surplus brokers are marked and cordoned, and then leave one at a time', () => {
  const { round } = hostOf(1, [1, 2]);

  expect(round({ inspect: { ...empty, replicas: 3 } })).toBe(
    'completeStart, markLeaving 1, markLeaving 2, cordon 1 2, inspect 2, reportDraining 2, keepRunning 2, moveReplicas 2',
  );
  expect(round()).toBe(
    'cordon 1 2, inspect 2, remove 2, deleteDirectory 2, forget 2, cordon 1, inspect 1, remove 1, deleteDirectory 1, forget 1',
  );
});

test.each(['markLeaving', 'cordon', 'inspect', 'remove', 'deleteDirectory'])(
  'a round ends when %s fails, and the next one continues',
  (failing) => {
    const { round } = hostOf(1, [1]);

    expect(round({ failing })).toMatch(new RegExp(`${failing} 1, reportWaiting$`));
    expect(round()).toMatch(/deleteDirectory 1, forget 1$/);
  },
);

test.each([unknown, { ...empty, isRegistered: false }, { ...empty, isMember: false }])(
  'the subdirectory of a broker that the cluster does not know is set aside: %o',
  (inspect) => {
    expect(hostOf(1, [1]).round({ inspect })).toMatch(/remove 1, setDirectoryAside 1, forget 1$/);
  },
);

test('segments that the metadata does not explain are set aside, after a wait for their deletion', () => {
  const { round } = hostOf(1, [1]);
  const withSegments = (segments: number): string =>
    round({ inspect: { ...empty, segments }, remove: { ...unknown, segments } });

  for (const segments of [5, 2])
    for (let count = 0; count < leftoverRoundsMax; count += 1) expect(withSegments(segments)).toMatch(/inspect 1$/);

  expect(withSegments(2)).toMatch(/remove 1, setDirectoryAside 1, forget 1$/);
});

test('a broker that gets a replica during its removal keeps its subdirectory', () => {
  const { round } = hostOf(1, [1]);

  expect(round({ remove: { ...unknown, replicas: 1 } })).toMatch(/remove 1, reportRemovedWithReplicas 1$/);
  expect(round({ inspect: unknown })).toContain('setDirectoryAside 1');
});

test('a leaving broker that is wanted again stays', () => {
  expect(hostOf(2, [1], [1]).round()).toBe('inspect 1, takeBack 1, keepRunning 1, completeStart');
});

test('a broker that an operator has removed is replaced when it has no replicas', () => {
  const { step, round } = hostOf(2, [1]);

  expect(step({ kind: 'brokerError', index: 1, code: 'removed', message: '' })).toEqual([]);
  expect(round({ inspect: { ...unknown, replicas: 1 } })).toBe('inspect 1, reportRemovedWithReplicas 1');
  expect(round({ inspect: unknown })).toBe(
    'inspect 1, remove 1, setDirectoryAside 1, forget 1, checkAddition 1, keepRunning 1',
  );
});

test('only an error of a wanted broker during the start ends the host', () => {
  const { step, round } = hostOf(2, [1, 2]);
  const fail = (index: number): string[] => step({ kind: 'brokerError', index, code: 'portInUse', message: '' });

  expect([0, 1, 2].flatMap(fail)).toEqual(['failStart 0', 'failStart 1']);
  round();
  expect([0, 1].flatMap(fail)).toEqual([]);
});

test('no task begins beside another one, or after a stop', () => {
  const { step } = hostOf(2, []);
  step({ kind: 'round', started: [0] });

  expect(step({ kind: 'round', started: [0] })).toEqual([]);
  step({ kind: 'stop' });
  expect(step({ kind: 'done' })).toEqual([]);
});
