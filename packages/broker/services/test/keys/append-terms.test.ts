import { ErrorCode } from '@ottla/base';
import { PlannedMetadata } from '@ottla/broker/testing';
import type { Partition } from '@ottla/partitions';
import { expect, test } from 'vitest';
import { type TermsContext, termsProblem } from '../../src/keys/append-terms.ts';
import type { KeyAppend } from '../../src/keys/keys-types.ts';

const context = { metadata: new PlannedMetadata().access } as TermsContext;
const log = { settings: { compacted: false, retentionMs: -1 } };
const partition = { topicName: 'orders', log } as unknown as Partition;
const transaction = { transactionalId: 'shop', producerId: 0, producerEpoch: 2 ** 15 - 1, baseSequence: 0 };

const codeOf = (terms: object): ErrorCode | undefined =>
  termsProblem(context, partition, { id: Uint8Array.of(1), ...terms } as KeyAppend)?.code;

test('terms at the ends of their ranges are accepted', () => {
  expect(codeOf({ transaction, deduplication: { windowMs: 0 } })).toBeUndefined();
});

test.each([
  ['no id', { transaction, id: new Uint8Array(0) }],
  ['a negative producer id', { transaction: { ...transaction, producerId: -1 } }],
  ['a producer id that a number cannot hold', { transaction: { ...transaction, producerId: 2 ** 53 } }],
  ['an epoch that a batch cannot hold', { transaction: { ...transaction, producerEpoch: 2 ** 15 } }],
  ['a negative sequence number', { transaction: { ...transaction, baseSequence: -1 } }],
  ['a negative window', { deduplication: { windowMs: -1 } }],
])('an append with %s is refused', (_, terms) => {
  expect(codeOf(terms)).toBe(ErrorCode.INVALID_REQUEST);
});
