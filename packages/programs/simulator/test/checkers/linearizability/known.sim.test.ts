/**
 * Histories that are known to be valid or invalid. If only one of the two checkers can detect a violation, the case
 * says so.
 */
import { expect, test } from 'vitest';
import { checkLinearizability, checkRevisions, type KeyCall, Recorder, readHistory } from '../../../src/index.ts';
import { get, path, put, remove, swap, transact, view } from './histories.ts';

const a1 = view('a', 1);
const b2 = view('b', 2, 2, 1);

const good: Record<string, readonly KeyCall[]> = {
  'one after the other': [put('a', 0, 1, { revision: 1 }), get(2, 3, 1, a1)],
  'a read that is concurrent with a write may return it or not': [
    put('a', 0, 9, { revision: 1 }),
    get(1, 2, 0, null),
    get(3, 4, 1, a1),
  ],
  'a write without a response takes effect late': [put('a', 0, 1, undefined), get(10, 11, 0, null), get(20, 21, 1, a1)],
  'a write without a response never takes effect': [put('a', 0, 1, undefined), get(10, 11, 5, null)],
  'one of two concurrent compare-and-set calls succeeds': [
    swap('a', 0, [0, 9], { revision: 1 }),
    swap('b', 0, [0, 9], { revision: 1, held: false }),
  ],
  'a delete without a response explains a missing key': [
    put('a', 0, 1, { revision: 1 }),
    remove(2, 3, undefined),
    get(4, 5, 1, a1),
    get(6, 7, 2, null),
  ],
  'a stale read returns an earlier state': [
    put('a', 0, 1, { revision: 1 }),
    put('b', 2, 3, { revision: 2, before: a1 }),
    get(4, 5, 1, a1, true),
  ],
  'two keys written by one transaction': [
    transact(
      [],
      [
        { kind: 'put', path: '/x', value: 'x' },
        { kind: 'put', path: '/y', value: 'y' },
      ],
      [0, 1],
      { revision: 1 },
    ),
  ],
};

test.each(Object.entries(good))('is linearizable: %s', (_name, history) => {
  expect(checkLinearizability(history).kind).toBe('linearizable');
  expect(checkRevisions(history)).toEqual([]);
});

const bad: Record<string, readonly KeyCall[]> = {
  'a lost write': [put('a', 0, 1, { revision: 1 }), get(2, 3, 1, null)],
  'a linearizable read returns an earlier state': [
    put('a', 0, 1, { revision: 1 }),
    put('b', 2, 3, { revision: 2, before: a1 }),
    get(4, 5, 1, a1),
  ],
  'a value that was never written': [put('a', 0, 1, { revision: 1 }), get(2, 3, 1, view('z', 1))],
  'a value before its write': [get(0, 1, 1, a1), put('a', 2, 3, { revision: 1 })],
  'writes in the wrong order': [put('b', 0, 1, { revision: 2, before: a1 }), put('a', 2, 3, { revision: 1 })],
  'two successful compare-and-set calls on one version': [
    swap('a', 0, [0, 9], { revision: 1 }),
    swap('b', 0, [0, 9], { revision: 2 }),
  ],
  'a read of an earlier state after a later one': [
    put('a', 0, 1, { revision: 1 }),
    put('b', 2, 20, { revision: 2, before: a1 }),
    get(3, 4, 2, b2),
    get(5, 6, 1, a1),
  ],
  'a key that exists after its deletion': [
    put('a', 0, 1, { revision: 1 }),
    remove(2, 3, { revision: 2, before: a1 }),
    get(4, 5, 2, a1),
  ],
  'two writes at one revision': [
    put('a', 0, 9, { revision: 1 }),
    put('b', 0, 9, { revision: 1, before: view('a', 1) }),
  ],
};

test.each(Object.entries(bad))('is not linearizable: %s', (name, history) => {
  // Values and versions do not show that two revisions are equal.
  if (name !== 'two writes at one revision') expect(checkLinearizability(history).kind).toBe('illegal');
  expect(checkRevisions(history)).not.toEqual([]);
});

test('the search finds what the check of revisions cannot: a partial transaction, and an incomplete list', () => {
  const both = transact(
    [],
    [
      { kind: 'put', path: '/x', value: 'x' },
      { kind: 'put', path: '/y', value: 'y' },
    ],
    [0, 1],
    { revision: 1 },
  );
  const list: KeyCall = {
    client: 'r',
    calledAt: 2,
    request: { kind: 'list', prefix: '/', stale: false },
    returned: { at: 3, answer: { kind: 'list', revision: 1, keys: [{ ...view('x', 1), path: '/x' }] } },
  };

  expect(checkLinearizability([both, list]).kind).toBe('illegal');
});

test.each<[string, readonly KeyCall[]]>([
  [
    'true conditions that were false',
    [
      {
        client: 'w',
        calledAt: 0,
        request: {
          kind: 'transact',
          conditions: [{ path, of: 'version', is: 'equal', number: 5 }],
          operations: [{ kind: 'put', path, value: 'a' }],
          otherwise: [{ kind: 'put', path, value: 'b' }],
        },
        returned: { at: 1, answer: { kind: 'transact', held: true, revision: 1, before: [null] } },
      },
    ],
  ],
  ['another revision than that of the write', [put('a', 0, 1, { revision: 1 }), get(2, 3, 2, view('a', 2, 1, 1))]],
  ['another create revision of the key', [put('a', 0, 1, { revision: 2 }), get(2, 3, 2, view('a', 2, 1, 1))]],
])('the search alone detects a response with %s', (_, history) => {
  expect(checkLinearizability(history).kind).toBe('illegal');
});

test('the check of revisions finds what the search per key cannot: a wrong order of writes to two keys', () => {
  const history = [put('a', 0, 1, { revision: 2 }, '/x'), put('b', 2, 3, { revision: 1 }, '/y')];

  expect(checkLinearizability(history).kind).toBe('linearizable');
  expect(checkRevisions(history)).toHaveLength(1);
});

test('the check of revisions also finds two writes with one revision', () => {
  const history = [put('a', 0, 9, { revision: 1 }, '/x'), put('b', 0, 9, { revision: 1 }, '/y')];

  expect(checkLinearizability(history).kind).toBe('linearizable');
  expect(checkRevisions(history)).toHaveLength(1);
});

test('a stale read of a state that never existed is found', () => {
  const history = [
    put('a', 0, 1, { revision: 1 }),
    put('b', 2, 3, { revision: 2, before: a1 }),
    get(4, 5, 2, a1, true),
  ];

  expect(checkRevisions(history)).not.toEqual([]);
});

// A partitioned leader leaves many writes without a response. Few of them have happened, and not always the latest.
test.each([
  ['a delete', [remove(2, 3, undefined)], []],
  [
    'a delete and an overwritten put',
    [remove(2, 3, undefined), put('b', 2, 3, undefined), put('c', 2, 3, undefined)],
    [{ path, ...view('c', 4, 2, 3) }],
  ],
])('the search finds %s among 24 lost writes', (_, happened, keys) => {
  const lost = Array.from({ length: 24 }, (_, index) => put(`v${index}`, 4, 5, undefined, `/lost/${index % 3}`));
  const history: KeyCall[] = [
    put('a', 0, 1, { revision: 1 }),
    ...happened,
    ...lost,
    {
      client: 'r',
      calledAt: 6,
      request: { kind: 'list', prefix: '/', stale: false },
      returned: { at: 7, answer: { kind: 'list', revision: 4, keys } },
    },
  ];

  expect(checkLinearizability(history, { statesMax: 10_000 }).kind).toBe('linearizable');
});

test('a search that reaches its limit has the result unknown', () => {
  const open = Array.from({ length: 12 }, (_, index) => put(`v${index}`, 0, 1, undefined));
  const history = [...open, get(2, 3, 40, view('v11', 40, 12, 29)), get(4, 5, 41, view('z', 41, 1))];

  expect(checkLinearizability(history, { statesMax: 100 }).kind).toBe('undecided');
});

test('a history is read as it was recorded, without refused calls, and unfinished calls have no result', () => {
  let now = 0;
  let file = '';
  const recorder = new Recorder({
    now: () => now++,
    write: (line) => {
      file += line;
    },
  });
  const read = { kind: 'get', path, stale: false } as const;
  recorder.call('c', read).responded({ kind: 'get', revision: 1, key: a1 });
  recorder.call('c', read).refused();
  recorder.call('c', read);
  const history = recorder.history();

  expect(readHistory(file)).toEqual(history);
  expect(history.map(({ returned }) => returned?.at)).toEqual([1, undefined]);
});
