import { ErrorCode } from '@ottla/base';
import { expect, test } from 'vitest';
import { refusalOf, type WriteFacts, type Writer, writerRules } from '../../src/partition/write-rule.ts';
import type { Acks } from '../../src/request-types.ts';

const modes = {
  open: { kind: 'open', schemaRule: undefined },
  mirror: { kind: 'mirror', whyReadOnly: 'a mirror' },
  restoring: { kind: 'restoring' },
  standby: { kind: 'standby', message: 'a standby', errorCode: ErrorCode.POLICY_VIOLATION },
} as const;

const healthy = { isLeader: true, hasEnoughReplicas: true, whyNoSpace: undefined, tiers: undefined };

/** Each writer meets its own mode, unless the facts name one. */
function admitted(facts: Partial<WriteFacts>, acks: Acks = 'all'): Writer[] {
  return (Object.keys(writerRules) as Writer[]).filter(
    (writer) => refusalOf({ ...healthy, mode: modes[writerRules[writer].mode], ...facts }, writer, acks) === undefined,
  );
}

test('each mode admits only its own writers', () => {
  expect(admitted({ mode: modes.open })).toEqual(['client', 'coordinator', 'transactionMarker']);
  expect(admitted({ mode: modes.mirror })).toEqual(['mirror', 'mirrorMarker']);
  expect(admitted({ mode: modes.restoring })).toEqual(['restore']);
  expect(admitted({ mode: modes.standby })).toEqual(['standby', 'promotion']);
});

test('nothing is written on a follower, or while the bucket may have other records', () => {
  expect(admitted({ isLeader: false })).toEqual([]);
  expect(admitted({ tiers: { whyNoAppends: 'another cluster' } })).toEqual([]);
});

test('the reserve of the volume is for coordinators and markers', () => {
  expect(admitted({ whyNoSpace: 'full' })).toEqual(['coordinator', 'transactionMarker', 'mirrorMarker', 'promotion']);
});

test('a small ISR stops copies whatever they wait for, and clients only with acks=all', () => {
  expect(admitted({ hasEnoughReplicas: false })).toEqual(['coordinator', 'mirrorMarker']);
  expect(admitted({ hasEnoughReplicas: false }, 'leader')).toEqual(['client', 'coordinator', 'mirrorMarker']);
});

test('a client of an unhealthy mirror learns the reason that a retry cannot end', () => {
  const facts = { ...healthy, mode: modes.mirror, hasEnoughReplicas: false, whyNoSpace: 'full' };

  expect(refusalOf(facts, 'client', 'all')?.message).toBe('a mirror');
});
