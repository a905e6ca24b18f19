import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ProducerId } from '@ottla/base';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { buildEndTransactionBatch, RecordBatchBuilder } from '@ottla/record-batch';
import { expect, onTestFinished, test } from 'vitest';
import { readLogFile } from '../src/snapshot/log-file.ts';

const producer = { producerId: 7 as ProducerId, producerEpoch: 0, baseSequence: 0 };

function batch(value: string, transactional = true): Uint8Array {
  const builder = new RecordBatchBuilder({ transactional, producer });
  builder.tryAppend({ key: null, value: Buffer.from(value), timestampMs: 1 });
  return builder.build(createNodeCompression(), nodeCrc32c);
}

const marker = (kind: 'commit' | 'abort'): Uint8Array =>
  buildEndTransactionBatch({ kind, coordinatorEpoch: 0 }, producer, { timestampMs: 1, crc32c: nodeCrc32c });

test('each record of a file has the result of its transaction, and a torn end is reported after them', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'ottla-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const path = join(directory, 'a.log');
  const whole = Buffer.concat([
    batch('a', false),
    batch('b'),
    marker('abort'),
    batch('c'),
    marker('commit'),
    batch('d'),
  ]);
  await writeFile(path, Buffer.concat([whole, batch('e').subarray(0, 30)]));
  const found: string[] = [];

  const read = async (): Promise<void> => {
    for await (const { records, transaction } of readLogFile(path))
      found.push(`${Buffer.from(records[0]!.value!).toString()} ${transaction}`);
  };

  await expect(read()).rejects.toThrow(`no valid batch at byte ${whole.length}`);
  expect(found).toEqual(['a none', 'b abort', 'c commit', 'd open']);
});
