import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { ProducerId } from '@ottla/base';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { buildEndTransactionBatch, RecordBatchBuilder } from '@ottla/record-batch';
import { expect, onTestFinished, test } from 'vitest';
import { encodeHeader, RecordEncoder } from '../../../broker/log/src/journal/format.ts';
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

test('the records that a crash has left only in the journal are read too, and a damaged journal is reported', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'ottla-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const segment = `${'a'.repeat(32)}/0/${'0'.repeat(20)}.log`;
  const path = join(directory, segment);
  const batchBytes = batch('a').length;
  const journal = (generation: number, chunks: Uint8Array[]): Buffer => {
    const header = { generation, sizeBytes: 512, marker: Buffer.from('12345678') };
    const entry = {
      name: Buffer.from(segment),
      position: generation * batchBytes,
      chunks,
      bytes: Buffer.concat(chunks).length,
    };
    const ofOtherPartition = { ...entry, name: Buffer.from(segment.replace('/0/', '/1/')), position: 0 };
    const record = new RecordEncoder(nodeCrc32c).encode(header.marker, [entry, ofOtherPartition]);
    return Buffer.concat([encodeHeader(header, nodeCrc32c), ...record]);
  };
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, Buffer.concat([batch('a'), batch('b').subarray(0, 30)]));
  await writeFile(join(directory, 'journal-1'), journal(1, [batch('b')]));
  await writeFile(join(directory, 'journal-0'), journal(2, [batch('c'), marker('commit')]));
  const found: string[] = [];
  const read = async (): Promise<void> => {
    for await (const { records, transaction } of readLogFile(path))
      found.push(`${Buffer.from(records[0]!.value!).toString()} ${transaction}`);
  };

  await read();
  expect(found.splice(0)).toEqual(['a commit', 'b commit', 'c commit']);

  await writeFile(join(directory, 'journal-0'), 'damaged');
  await expect(read()).rejects.toThrow('the journal cannot be read');
  expect(found).toEqual(['a open']);
});
