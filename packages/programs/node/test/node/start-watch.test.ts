/** The reasons that a waiting start reports. */
import { type LogFields, type Logger, silentLogger } from '@ottla/base';
import { VirtualTime } from '@ottla/testing';
import { expect, test } from 'vitest';
import { StartWatch } from '../../src/node/start-watch.ts';

test('the reason of a wait is logged after a second, and then at growing intervals, as a warning after a minute', async () => {
  const time = new VirtualTime();
  const reported: [number, unknown, string][] = [];
  const at =
    (level: string) =>
    (event: string, fields?: LogFields): void => {
      if (event === 'node.waiting') reported.push([time.elapsedMs, fields?.['reason'], level]);
    };
  const logger: Logger = { ...silentLogger, info: at('info'), warn: at('warn') };
  const watch = new StartWatch({ timers: time.timers, logger });
  let reason = 'for 2';
  const waiting = watch.waitFor(
    () => reason,
    new Promise<void>((resolve) => {
      time.timers.after(200_000, resolve);
    }),
  );
  await time.advance(2_000);
  reason = 'for 3';
  await time.settle(waiting);
  await time.advance(200_000);

  expect(reported.map(([ms]) => ms)).toEqual([1_000, 3_000, 7_000, 15_000, 31_000, 63_000, 123_000, 183_000]);
  expect(reported.slice(0, 2).map(([, text]) => text)).toEqual(['for 2', 'for 3']);
  expect(reported.filter(([, , level]) => level === 'warn').map(([ms]) => ms)).toEqual([63_000, 123_000, 183_000]);
});

test('a short wait is not logged', async () => {
  const time = new VirtualTime();
  let reported = 0;
  const logger: Logger = { ...silentLogger, info: () => void (reported += 1) };
  const watch = new StartWatch({ timers: time.timers, logger });
  await watch.waitFor(() => 'soon', Promise.resolve());
  await time.advance(5_000);

  expect(reported).toBe(0);
});
