/** Log events of repeated problems. */
import { expect, it } from 'vitest';
import { type LogFields, type Logger, silentLogger, ThrottledLog } from '../src/index.ts';

function hearing() {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs };
  const heard: [string, LogFields | undefined][] = [];
  const hear = (event: string, fields?: LogFields): void => void heard.push([event, fields]);
  const logger: Logger = { debug: hear, info: hear, warn: hear, error: hear, child: () => logger };
  return { clock, heard, log: new ThrottledLog(logger, clock) };
}

it('logs a problem once, repeats it with the number of attempts, and logs its end', () => {
  const { clock, heard, log } = hearing();
  for (; clock.nowMs <= 5_000; clock.nowMs += 500) log.warn('2', 'peer.unreachable', { peer: 2 });
  log.over('2', 'peer.reachable', { peer: 2 });
  log.over('2', 'peer.reachable', { peer: 2 });

  expect(heard).toEqual([
    ['peer.unreachable', { peer: 2 }],
    ['peer.unreachable', { peer: 2, count: 3, forMs: 1_000 }],
    ['peer.reachable', { peer: 2, count: 11, forMs: 5_500 }],
  ]);
});

it('warns of a problem with a grace period as soon as it has lasted that long, and of the next one at once', () => {
  const { clock } = hearing();
  const lines: string[] = [];
  const at = (level: string) => () => void lines.push(`${level} ${clock.nowMs}`);
  const log = new ThrottledLog({ ...silentLogger, info: at('info'), warn: at('warn') }, clock);

  log.warn('2', 'peer.unreachable', {}, 3_000);
  for (; clock.nowMs < 5_000; clock.nowMs += 500) log.warn('2', 'peer.unreachable', {});
  log.forget('2');
  log.warn('2', 'peer.unreachable', {});

  expect(lines).toEqual(['info 0', 'info 1000', 'warn 3000', 'warn 5000']);
});

it('logs each problem separately', () => {
  const { heard, log } = hearing();
  for (let round = 0; round < 10; round += 1) for (const key of ['2', '3']) log.warn(key, key, {});
  expect(heard.map(([event]) => event)).toEqual(['2', '3']);
});

it('logs a problem as a new one after a long pause', () => {
  const { clock, heard, log } = hearing();
  for (; clock.nowMs < 100_000; clock.nowMs += 500) log.warn('2', 'peer.unreachable', {});
  clock.nowMs += 180_500;
  log.warn('2', 'peer.unreachable', {});
  expect(heard.at(-1)).toEqual(['peer.unreachable', {}]);
});

it('logs nothing more about a removed problem', () => {
  const { heard, log } = hearing();
  log.warn('2', 'peer.unreachable', {});
  log.forget('2');
  log.over('2', 'peer.reachable');
  expect(heard.length).toBe(1);
});

it('stores a limited number of problems', () => {
  const { heard, log } = hearing();
  for (let key = 0; key < 10_000; key += 1) log.warn(String(key), 'peer.refused', { key });
  expect(heard.length).toBe(65);
});
