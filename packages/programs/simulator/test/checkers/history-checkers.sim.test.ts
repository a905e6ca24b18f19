/** Each rule on a valid history and on an invalid one. */
import { describe, expect, it } from 'vitest';
import { checkHistory, checkRun, historyCheckers } from '../../src/checkers/history-checkers.ts';
import { key, Script } from '../histories.ts';

const invariantsOf = (script: Script): string[] => [
  ...new Set(checkHistory(script.history).map(({ invariant }) => invariant)),
];

const good: readonly (readonly [truth: string, script: Script])[] = [
  ['there are no operations', new Script()],
  [
    'all records are read in order',
    new Script().ok(['a', 'b'], 0).ok(['c'], 2).poll(0, ['a', 'b']).poll(2, ['c']).final(['a', 'b', 'c']),
  ],
  ['an unknown send took effect', new Script().send(['a']).poll(0, ['a']).final(['a'])],
  ['an unknown send took no effect', new Script().send(['a']).ok(['b'], 0).final(['b'])],
  [
    'deleted records are not reported as lost',
    new Script().ok(['a', 'b'], 0).poll(0, ['a', 'b']).poll(1, ['b'], { consumer: 'd', logStart: 1 }),
  ],
  ['a send with acks=0 may be lost', new Script().ok(['a'], 0, { acks: 'none' }).final([])],
  [
    'a retry of a non-idempotent producer may duplicate records',
    new Script().ok(['a'], 1, { idempotent: false }).final(['a', 'a']),
  ],
  [
    'a new assignment may start at any offset',
    new Script().ok(['a', 'b'], 0).poll(0, ['a', 'b']).poll(0, ['a', 'b'], { assignment: 2 }).final(['a', 'b']),
  ],
  ['a member continues at the committed offset', new Script().offset('committed', 5).offset('read', 5)],
  [
    'a group has read everything below its committed offset',
    new Script().ok(['a', 'b'], 0).poll(0, ['a'], { group: 'g' }).offset('committed', 1).final(['a', 'b']),
  ],
  ['a topic that was created again has only its own records', new Script().recreated('b', ['b'])],
  ['a commit at the same time is not read', new Script().offset('committed', 5).offset('read', 0, 0)],
];

const bad: readonly (readonly [invariant: string, truth: string, script: Script])[] = [
  [
    'inconsistent-offsets',
    'two consumers read different values at one offset',
    new Script().send(['a']).send(['b']).poll(0, ['a']).poll(0, ['b'], { consumer: 'd' }),
  ],
  [
    'inconsistent-offsets',
    'a consumer reads another value than was acknowledged',
    new Script().ok(['a'], 0).send(['b']).poll(0, ['b']),
  ],
  ['duplicate', 'a value is stored twice', new Script().ok(['a'], 0).final(['a', 'a'])],
  ['lost-write', 'an acknowledged value is skipped', new Script().ok(['a', 'b'], 0).poll(1, ['b'])],
  ['unseen', 'an acknowledged value is missing at the end', new Script().ok(['a', 'b'], 0).final(['a'])],
  ['unseen', 'a value is missing after a restart', new Script().ok(['a'], 0).final(['a']).final([])],
  ['vanished', 'a value that was read is missing later', new Script().send(['a']).poll(0, ['a']).final([])],
  ['invented', 'a value was never sent', new Script().poll(0, ['x'])],
  ['invented', 'a value is in another partition', new Script().send(['a'], { key: 'topic/1' }).poll(0, ['a'])],
  ['failed-write', 'a refused value is read', new Script().send(['a'], { outcome: 'failed' }).poll(0, ['a'])],
  ['nonmonotonic-send', 'a later send has a lower offset', new Script().ok(['a'], 1).ok(['b'], 0).final(['b', 'a'])],
  [
    'poll-skip',
    'a consumer skips the next record',
    new Script()
      .ok(['a', 'b'], 0)
      .poll(0, ['b'], { records: [{ offset: 1, value: 'b' }] })
      .poll(0, ['a', 'b']),
  ],
  [
    'nonmonotonic-poll',
    'a consumer reads a record again',
    new Script().ok(['a', 'b'], 0).poll(0, ['a', 'b']).poll(1, ['b']),
  ],
  [
    'log-start-back',
    'the log start offset decreases',
    new Script().poll(0, [], { logStart: 5 }).poll(0, [], { logStart: 4 }),
  ],
  [
    'high-watermark-back',
    'the high watermark decreases',
    new Script().poll(0, [], { highWatermark: 5 }).poll(0, [], { highWatermark: 4 }),
  ],
  [
    'outside-of-log',
    'a record above the high watermark is read',
    new Script().send(['a']).poll(0, ['a'], { highWatermark: 0 }),
  ],
  [
    'skipped-by-group',
    'a record below the committed offset was not returned',
    new Script().ok(['a', 'b'], 0).poll(1, ['b'], { group: 'g' }).offset('committed', 2),
  ],
  ['recreated-topic', 'a record of the deleted topic is in the new one', new Script().recreated('b', ['a', 'b'])],
  ['committed-offset-back', 'a committed offset is lost', new Script().offset('committed', 5).offset('read', 4)],
  [
    'committed-offset-back',
    'a member commits after another one has taken its partition',
    new Script().offset('committed', 5).offset('committed', 4),
  ],
];

describe('histories without a fault', () => {
  it.each(good)('%s', (_truth, script) => {
    expect(checkHistory(script.history)).toEqual([]);
  });
});

describe('histories with a violation', () => {
  it.each(bad)('%s: %s', (invariant, _truth, script) => {
    expect(invariantsOf(script)).toContain(invariant);
  });

  it('sequence-refused: a correct producer was refused', () => {
    const { history } = new Script();
    history.refusals.push({ producer: 'p', key, error: 'OUT_OF_ORDER_SEQUENCE_NUMBER', value: 'a' });
    expect(checkHistory(history).map(({ invariant }) => invariant)).toEqual(['sequence-refused']);
  });

  it('producer-id-twice: two producers got the same id and epoch', () => {
    const { history } = new Script();
    for (const producer of ['p', 'q']) history.grants.push({ producer, producerId: 1000, producerEpoch: 0 });
    expect(checkHistory(history).map(({ invariant }) => invariant)).toEqual(['producer-id-twice']);
  });

  it('minimum-traffic: a run without traffic fails', () => {
    expect(checkRun(new Script().history).map(({ invariant }) => invariant)).toEqual([
      'minimum-traffic',
      'minimum-traffic',
    ]);
  });

  it('every invariant has a history that violates it', () => {
    const broken = new Set([...bad.map(([invariant]) => invariant), 'sequence-refused', 'producer-id-twice']);
    expect(Object.keys(historyCheckers).filter((invariant) => !broken.has(invariant))).toEqual([]);
  });

  it('records that were deleted with their topic are not reported as lost', () => {
    const script = new Script().ok(['a'], 0).poll(0, ['a']).final([]);
    script.history.deletedTopics.add('topic');
    expect(invariantsOf(script)).toEqual([]);
  });
});
