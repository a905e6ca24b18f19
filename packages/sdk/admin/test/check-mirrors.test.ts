import { expect, test } from 'vitest';
import { checkMirrors } from '../src/doctor/check-mirrors.ts';
import type { MirrorStatus } from '../src/mirrors/mirror-types.ts';

test('a mirror without a status is a problem, and hides no other mirror', async () => {
  const status = async (name: string): Promise<MirrorStatus> => {
    if (name === 'a') throw new Error('node 1 does not respond');
    return {
      name,
      source: 'kafka',
      options: {},
      paused: true,
      state: 'paused',
      topics: [],
      groups: 0,
      acls: 0,
      schemas: 0,
      notices: [],
    };
  };

  expect(await checkMirrors({ names: async () => ['a', 'b'], status })).toMatchObject([
    { level: 'problem', found: expect.stringMatching(/^mirror a: .*node 1 does not respond/) },
    { level: 'warning', found: expect.stringContaining('mirror b: paused') },
  ]);
});
