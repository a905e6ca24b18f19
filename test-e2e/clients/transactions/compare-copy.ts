/** Reads the output of all copiers, and compares it with the input. */
import { Consumer, serdes } from '@ottla/consumer';
import { expect } from 'vitest';
import type { PackageRecord } from '../../support/dataset.ts';
import { runToEnd } from '../../support/processes.ts';
import { until } from '../../support/wait.ts';

export interface Output {
  readonly kafka: string;
  readonly grpc: string;
  readonly topic: string;
}

interface Copied {
  readonly copier: string;
  readonly offset: number;
  readonly key: string | null;
  readonly value: string | null;
  readonly section: string;
}

/** `input` has the records of each partition. The copiers must have ended. */
export async function expectExactCopies(
  output: Output,
  input: readonly (readonly PackageRecord[])[],
  copiers: readonly string[],
): Promise<void> {
  const committed = await read(output, 'read_committed');
  const written = (await read(output, 'read_uncommitted')).flat();
  for (const name of copiers) {
    const copy = committed.map((records) => records.filter(({ copier }) => copier === name));
    const count = copy.flat().length;
    const aborted = written.filter(({ copier }) => copier === name).length - count;
    console.log(`  ${name}: ${count} records committed, ${aborted} aborted`);
    expect.soft(aborted, `the aborted records of ${name}`).toBeGreaterThan(0);
    for (const [partition, expected] of input.entries())
      expect.soft(firstDifference(expected, copy[partition] ?? []), `${name}, partition ${partition}`).toBeUndefined();
  }
  await compareWithKcat(output, committed);
}

/** By partition, up to the high watermarks. So `read_committed` waits until the open transactions have timed out. */
async function read(
  { grpc, topic }: Output,
  isolationLevel: 'read_committed' | 'read_uncommitted',
): Promise<Copied[][]> {
  const options = { bootstrapServers: grpc, keyDeserializer: serdes.string, valueDeserializer: serdes.string };
  const consumer = new Consumer({ ...options, isolationLevel, autoOffsetReset: 'earliest' });
  const uncommitted = new Consumer({ ...options, isolationLevel: 'read_uncommitted' });
  try {
    const partitions = await consumer.partitionsFor(topic);
    const ends = await uncommitted.endOffsets(partitions);
    const found = partitions.map((): Copied[] => []);
    consumer.assign(partitions);
    await until(`${isolationLevel} reaches the end of ${topic}`, async () => {
      for (let records = await consumer.poll(200); records.length > 0; records = await consumer.poll(200))
        for (const { partition, offset, key, value, headers } of records) {
          const [section = '', copier = ''] = headers.map((header) => Buffer.from(header.value ?? []).toString());
          found[partition]?.push({ copier, offset, key, value, section });
        }
      return ends.every((end) => (consumer.positionNow(end) ?? 0) >= end.offset);
    });
    return found;
  } finally {
    await Promise.all([consumer.close(), uncommitted.close()]);
  }
}

function firstDifference(expected: readonly PackageRecord[], copy: readonly Copied[]): string | undefined {
  const counts = `${copy.length} records for ${expected.length} of the input`;
  for (const [index, copied] of copy.entries()) {
    const isIt = ({ key, value, section }: PackageRecord): boolean =>
      copied.key === key && copied.value === value && copied.section === section;
    const original = expected[index];
    if (original === undefined || !isIt(original))
      return `${counts}; offset ${copied.offset} has input record ${expected.findIndex(isIt)} instead of ${index}`;
  }
  return copy.length === expected.length ? undefined : counts;
}

/** The Kafka listener must hide the same records as the gRPC listener. */
async function compareWithKcat({ kafka, topic }: Output, committed: readonly (readonly Copied[])[]): Promise<void> {
  for (const [partition, records] of committed.entries()) {
    const { stdout, stderr } = await runToEnd([
      ...['kcat', '-C', '-b', kafka, '-t', topic, '-p', String(partition), '-o', 'beginning', '-e', '-q'],
      ...['-X', 'isolation.level=read_committed', '-f', '%o\\n'],
    ]);
    const offsets = records.map(({ offset }) => `${offset}\n`).join('');
    expect.soft(stdout, `the offsets that kcat reads of partition ${partition} ${stderr}`).toBe(offsets);
  }
}
