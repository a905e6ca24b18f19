/** What the scenarios of Connect share. */
import { deepStrictEqual } from 'node:assert';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { Consumer, type ConsumerRecord, serdes } from '@ottla/consumer';
import { root } from '../../support/processes.ts';

export interface Environment {
  readonly grpc: string;
  /** An empty directory. */
  readonly folder: string;
}

export const pluginFile: string = join(root, 'test-e2e/connect/workers/plugins.mjs');
export const text: Readonly<Record<string, string>> = { 'key.converter': 'string', 'value.converter': 'string' };
export const waitMs = 90_000;

/** The committed records of a topic. It waits for the markers of transactions, which follow the response to a commit. */
export async function readAll({ grpc }: Environment, topic: string): Promise<ConsumerRecord<unknown, string | null>[]> {
  const options = { isolationLevel: 'read_committed', autoOffsetReset: 'earliest', maxPollRecords: 10_000 } as const;
  const consumer = new Consumer<unknown, string | null>({
    bootstrapServers: grpc,
    valueDeserializer: serdes.string,
    ...options,
  });
  const admin = new Admin({ bootstrapServers: grpc });
  try {
    const ends = await admin.listOffsets(await consumer.partitionsFor(topic), 'latest');
    const records = [];
    consumer.assign(ends);
    while (ends.some((end) => (consumer.positionNow(end) ?? 0) < end.offset))
      records.push(...(await consumer.poll(50)));
    return records;
  } finally {
    await Promise.all([consumer.close(), admin.close()]);
  }
}

/** Each sequence must count from 0 without a gap or a repetition. Returns the length of each. */
export function sequenceLengths(records: readonly { readonly value: string | null }[]): number[] {
  const lengths: number[] = [];
  for (const { value } of records) {
    const [sequence = 0, number] = (value ?? '').split(':').map(Number);
    deepStrictEqual(
      number,
      lengths[sequence] ?? 0,
      `sequence ${sequence} has ${number} in place of ${lengths[sequence] ?? 0}`,
    );
    lengths[sequence] = (lengths[sequence] ?? 0) + 1;
  }
  return lengths;
}

export function linesOf(file: string): string[] {
  return existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
}
