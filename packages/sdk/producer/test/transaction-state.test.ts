import { expect, test } from 'vitest';
import { initialState, stepTransaction, type TransactionEvent } from '../src/transactions/transaction-state.ts';

const opened: TransactionEvent[] = [{ kind: 'beginning' }, { kind: 'responded' }, { kind: 'opened' }];
const committing: TransactionEvent[] = [...opened, { kind: 'wrote' }, { kind: 'decided', commit: true }];
const after = (...events: TransactionEvent[]) => events.reduce(stepTransaction, initialState);

test('a transaction without writes commits without a call', () => {
  expect(after(...opened, { kind: 'decided', commit: true })).toMatchObject({ due: undefined, outcome: 'committed' });
});

test.each([
  ['INVALID_TXN_STATE', 'abort', 'aborted', 'aborted'],
  ['INVALID_PRODUCER_ID_MAPPING', undefined, 'aborted', 'unknown'],
  ['PRODUCER_FENCED', undefined, 'aborted', 'unknown'],
  ['UNKNOWN_SERVER_ERROR', 'commit', 'unknown', 'unknown'],
])('after a commit with %s, %s is due; it is %s, and after a lost response %s', (kafkaError, due, first, repeated) => {
  const refused = { kind: 'refused', kafkaError } as const;

  expect(after(...committing, refused)).toMatchObject({ due, outcome: first });
  expect(after(...committing, { kind: 'noResponse' }, refused)).toMatchObject({ due, outcome: repeated });
});

test('a fenced producer stays fenced', () => {
  const state = after(...committing, { kind: 'refused', kafkaError: 'PRODUCER_FENCED' }, { kind: 'ended' }, ...opened);

  expect(state.phase).toBe('fenced');
});

test('a commit that lacks a right is aborted, unless an earlier attempt got no response', () => {
  const refused = { kind: 'refused', kafkaError: 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED' } as const;

  expect(after(...committing, refused, refused)).toMatchObject({ due: 'abort', outcome: 'aborted' });
  expect(after(...committing, { kind: 'noResponse' }, refused)).toMatchObject({ due: 'commit', outcome: 'unknown' });
});

test('a renewal during a transaction is made before the next one, unless the coordinator was called meanwhile', () => {
  const next: TransactionEvent[] = [{ kind: 'ended' }, { kind: 'beginning' }];

  expect(after(...opened, { kind: 'renewing' }, { kind: 'decided', commit: true }, ...next).due).toBe('abort');
  expect(after(...committing, { kind: 'renewing' }, { kind: 'responded' }, ...next).due).toBeUndefined();
  expect(after(...committing, { kind: 'renewing' }, { kind: 'noResponse' }, ...next).due).toBe('commit');
});
