/** Lines for a file descriptor that fails: only these lines are lost. */
import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { createPinoLogger } from '../../src/index.ts';
import { logWaitingBytesMax } from '../../src/limits.ts';
import { droppedLogLines, type LineCalls, LineWriter } from '../../src/logs/line-writer.ts';

/** The result of one write: the number of accepted bytes, or the code of the error. */
type WriteResult = number | 'EAGAIN' | 'EIO' | 'ENOSPC';

/** A descriptor with the given results, which then accepts everything. */
class Descriptor implements LineCalls {
  text = '';
  calls = 0;
  readonly #results: WriteResult[];

  constructor(results: readonly WriteResult[]) {
    this.#results = [...results];
  }

  write(_descriptor: number, bytes: Uint8Array, done: (error: Error | null, written: number) => void): void {
    setImmediate(() => {
      try {
        done(null, this.writeSync(0, bytes));
      } catch (error) {
        done(error as Error, 0);
      }
    });
  }

  writeSync(_descriptor: number, bytes: Uint8Array): number {
    this.calls += 1;
    const result = this.#results.shift() ?? bytes.length;
    if (typeof result === 'string') throw Object.assign(new Error(result), { code: result });
    const taken = Math.min(result, bytes.length);
    this.text += Buffer.from(bytes.subarray(0, taken)).toString();
    return taken;
  }
}

function writerFor(calls: LineCalls): LineWriter {
  return new LineWriter({ descriptor: 0, noticeOf: (dropped) => `dropped ${dropped}\n`, calls });
}

test('lines that cannot be written are dropped and counted, and the count is logged when writing works again', async () => {
  const calls = new Descriptor(['ENOSPC', 'EIO']);
  const writer = writerFor(calls);
  const before = droppedLogLines();

  writer.write('one\n');
  writer.write('two\n');
  await expect.poll(() => calls.calls).toBe(1);
  writer.write('three\n');
  await expect.poll(() => calls.calls).toBe(2);
  writer.write('four\n');

  await expect.poll(() => calls.text).toBe('dropped 3\nfour\n');
  expect(droppedLogLines() - before).toBe(3);
});

test('the line after one that a full volume truncated is complete', async () => {
  const calls = new Descriptor([6, 'ENOSPC']);
  const writer = writerFor(calls);

  writer.write('one\n');
  writer.write('two\n');
  await expect.poll(() => calls.calls).toBe(2);
  writer.write('three\n');

  await expect.poll(() => calls.text).toBe('one\ntw\ndropped 1\nthree\n');
});

test('a reader that pauses gets every line later', async () => {
  const calls = new Descriptor(['EAGAIN', 2, 'EAGAIN']);
  const writer = writerFor(calls);

  writer.write('one\n');

  await expect.poll(() => calls.text).toBe('one\n');
});

test('the memory for a slow reader is limited', async () => {
  const calls = new Descriptor(['EAGAIN']);
  const writer = writerFor(calls);
  const before = droppedLogLines();
  const line = `${'x'.repeat(logWaitingBytesMax / 4 - 1)}\n`;

  for (let count = 0; count < 6; count += 1) writer.write(line);

  expect(droppedLogLines() - before).toBe(2);
  await expect.poll(() => calls.text.length).toBe('dropped 2\n'.length + 4 * line.length);
});

test('a flush writes the waiting lines immediately', () => {
  const calls = new Descriptor([2]);
  const writer = writerFor(calls);

  writer.write('one\n');
  writer.flushSync();

  expect(calls.text).toBe('one\n');
});

test.skipIf(!existsSync('/dev/full'))('a log on a full volume does not stop the process', async () => {
  const logger = createPinoLogger({ destination: { file: '/dev/full' } });
  const before = droppedLogLines();

  logger.info('node.started');
  await expect.poll(() => droppedLogLines() - before).toBe(1);
  logger.info('node.stopped');
  logger.flush();

  expect(droppedLogLines() - before).toBe(2);
});
