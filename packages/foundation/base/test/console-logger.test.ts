import { expect, test } from 'vitest';
import { createConsoleLogger } from '../src/logging/console-logger.ts';

test('warnings and errors are printed, and repeated ones less and less often', () => {
  const lines: string[] = [];
  let nowMs = 0;
  const logger = createConsoleLogger({ nowMs: () => nowMs, print: (line) => lines.push(line) });

  logger.info('consumer.joined', {});
  for (; nowMs < 20_000; nowMs += 100) logger.warn('consumer.topics.missing', { topics: ['ordres'] });
  logger.error('consumer.handler.stalled');

  expect(lines[0]).toBe('ottla: consumer.topics.missing {"topics":["ordres"]}');
  expect(lines.filter((line) => line.includes('missing'))).toHaveLength(2);
  expect(lines.at(-1)).toBe('ottla: consumer.handler.stalled {}');
});

test('each unknown option is printed', () => {
  const lines: string[] = [];
  const logger = createConsoleLogger({ nowMs: () => 0, print: (line) => lines.push(line) });

  for (const option of ['autoCommit', 'brokers', 'autoCommit']) logger.warn('consumer.option.unknown', { option });

  expect(lines).toHaveLength(2);
});

test.each(['group', 'topic', 'topics', 'advice'])('a warning is printed for each value of the field %s', (field) => {
  const lines: string[] = [];
  const logger = createConsoleLogger({ nowMs: () => 0, print: (line) => lines.push(line) });

  for (const value of ['a', 'b', 'a']) logger.warn('consumer.topics.missing', { [field]: value });

  expect(lines).toHaveLength(2);
});

test('a stack trace follows its event on indented lines, once for each location that throws', () => {
  const lines: string[] = [];
  const logger = createConsoleLogger({ nowMs: () => 0, print: (line) => lines.push(line) });

  for (const thrownAt of ['a.js:1', 'b.js:2', 'a.js:1'])
    logger.warn('queue.job.failed', { job: '0-1', thrownAt, stack: `Error: \u001b[2J\n    at ${thrownAt}` });

  expect(lines).toEqual(
    ['a.js:1', 'b.js:2'].map(
      (location) => `ottla: queue.job.failed {"job":"0-1"}\n  Error:  [2J\n      at ${location}`,
    ),
  );
});
