/** Settings on the command line of `ottla start`. No node starts here, because one of them is wrong. */
import { expect, test } from 'vitest';
import { ottla, ottlaOnTerminal } from '../typed.ts';

test('a retention without a unit gets a warning', async () => {
  const { err } = await ottla('start', '--set', 'log.retention.ms=7', '--set', 'log.segment.bytes=1');

  expect(err).toContain('log.retention.ms=7 keeps data for only 7 milliseconds; ');
});

test('on a terminal, the node starts with such a retention only after a yes', async () => {
  const { code, err } = await ottlaOnTerminal(
    'n\n',
    'start',
    '--set',
    'log.retention.ms=365',
    '--set',
    'log.segment.bytes=1',
  );

  expect([code, err]).toEqual([2, expect.stringMatching(/anyway\? .*nothing was changed\n$/)]);
});

test('spaces around the name of a setting are ignored', async () => {
  const { code, err } = await ottla('start', '--set', ' log.retention.ms = 7d', '--set', ' log.segment.bytes =1');

  expect(code).toBe(2);
  expect(err).toContain('log.segment.bytes is set to "1"');
  expect(err).not.toContain('There is no setting');
  expect(err).not.toContain('log.retention.ms');
});
