/** A real process of the HTTP routes, which a node watches on a virtual clock. */
import { type Logger, silentLogger } from '@ottla/base';
import { VirtualTime } from '@ottla/testing';
import { expect, it, onTestFinished } from 'vitest';
import { httpProbeIntervalMs, httpSilenceMsMax } from '../../src/http/limits.ts';
import { startRoutes } from '../../src/http/routes-process.ts';

it.runIf(process.platform !== 'win32')('a process that responds stays, and one that hangs is ended', async () => {
  const time = new VirtualTime();
  let processId = Number.NaN;
  const logger: Logger = { ...silentLogger, info: (_, fields) => void (processId = Number(fields?.['processId'])) };
  const routes = await startRoutes({ logger, timers: time.timers }, new AbortController().signal);
  onTestFinished(() => routes.kill());
  for (let passedMs = 0; passedMs < 3 * httpSilenceMsMax; passedMs += httpProbeIntervalMs) {
    await time.advance(httpProbeIntervalMs);
    expect(await Promise.race([routes.link.ask('probe'), routes.ended])).toBeUndefined();
  }

  process.kill(processId, 'SIGSTOP');
  await time.advance(httpSilenceMsMax + httpProbeIntervalMs);

  expect(await routes.ended).toBe('it did not respond for 60 s');
});

it('a process that does not get ready in time is ended, so that the next request starts another one', async () => {
  const time = new VirtualTime();
  const starting = startRoutes({ logger: silentLogger, timers: time.timers }, new AbortController().signal);
  const outcome = starting.then((routes) => routes.kill(), String);
  await new Promise((resolve) => process.nextTick(resolve));

  await time.advance(httpSilenceMsMax + httpProbeIntervalMs);

  expect(await outcome).toContain('ended at its start: it did not respond for 60 s');
});
