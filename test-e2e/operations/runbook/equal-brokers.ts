/** The comparison at the end of each procedure: every broker has the same metadata, and every replica the same batches. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { decodeRecords, emptyImage, imageHash, replayAll } from '@ottla/metadata-core';
import { expect } from 'vitest';
import { untilPasses, withAdmin } from '../../support/cluster/healthy.ts';
import type { Stage, StageBroker } from './stage.ts';

interface Batch {
  readonly startOffset: number;
  readonly endOffset: number;
  readonly bytes: Buffer;
}

/** Positions in the header of a record batch. */
const header = { length: 8, counted: 12, lastOffsetDelta: 23, end: 61 };

/** Repeats the comparison while it fails, because the brokers are not read at one moment. */
export function mustHaveEqualBrokers(stage: Stage): Promise<void> {
  return untilPasses(() =>
    expect(withAdmin(stage.cluster, (admin) => compare(admin, stage.brokers))).resolves.toBeUndefined(),
  );
}

async function compare(admin: Admin, brokers: readonly StageBroker[]): Promise<void> {
  const health = await admin.describeQuorum();
  expect(idsOf(health.brokers), 'the registered brokers').toEqual(idsOf(brokers));
  expect(idsOf(health.quorum?.members ?? []), 'the members').toEqual(idsOf(brokers));
  mustBeSame(`the metadata of ${brokers.map(({ id }) => id).join()}`, await Promise.all(brokers.map(metadataOf)));
  for (const { name, topicId, partitions } of await admin.describeTopics([], { sizes: false })) {
    const [tiered] = await admin.describeConfigs({ type: 'topic', name }, ['remote.storage.enable']);
    const topicPartitions = partitions.map(({ partition }) => ({ topic: name, partition }));
    const starts = await admin.listOffsets(topicPartitions, 'earliest');
    const ends = await admin.listOffsets(topicPartitions, 'latest');
    for (const { partition, replicaIds } of partitions) {
      const subject = `${name}-${partition} on ${replicaIds.join()}`;
      const logs = replicaIds.map((id) =>
        batchesIn(join(brokers.find((one) => one.id === id)!.directory, 'logs', topicId, String(partition))),
      );
      const end = ends[partition]!.offset;
      // Each replica of a tiered topic deletes its uploaded segments at its own time.
      const localStarts = tiered?.value === 'true' ? logs.map(([first]) => first?.startOffset ?? end) : [];
      const start = Math.max(starts[partition]!.offset, ...localStarts);
      const kept = logs.map((batches) => batches.filter(({ endOffset }) => endOffset > start));
      mustBeSame(`the records of ${subject}`, kept.map(digestOf));
      expect(kept[0]?.at(-1)?.endOffset ?? start, `the end of the files of ${subject}`).toEqual(end);
    }
  }
}

/** A node saves a snapshot from its own image. */
async function metadataOf({ id, grpc }: StageBroker): Promise<string> {
  const admin = new Admin({ bootstrapServers: grpc });
  try {
    let image = emptyImage;
    for await (const { records } of admin.saveSnapshot()) image = replayAll(image, decodeRecords(records));
    const { asked } = await admin.describeQuorum();
    expect(asked.nodeId, `the node that responds at ${grpc}`).toEqual(id);
    return `${imageHash(image)} at ${asked.appliedPosition}`;
  } finally {
    await admin.close();
  }
}

function batchesIn(directory: string): readonly Batch[] {
  const batches: Batch[] = [];
  for (const name of readdirSync(directory).sort()) {
    if (!name.endsWith('.log')) continue;
    let rest = readFileSync(join(directory, name));
    while (rest.length >= header.end && rest.readInt32BE(header.length) > 0) {
      const bytes = rest.subarray(0, header.counted + rest.readInt32BE(header.length));
      const startOffset = Number(bytes.readBigInt64BE());
      batches.push({ startOffset, endOffset: startOffset + bytes.readInt32BE(header.lastOffsetDelta) + 1, bytes });
      rest = rest.subarray(bytes.length);
    }
  }
  return batches;
}

function digestOf(batches: readonly Batch[]): string {
  const hash = createHash('sha1');
  for (const { bytes } of batches) hash.update(bytes);
  return `${batches.length} batches ${hash.digest('hex')}`;
}

function mustBeSame(what: string, texts: readonly string[]): void {
  if (new Set(texts).size > 1) throw new Error(`${what} differ: ${texts.join('; ')}`);
}

function idsOf(nodes: readonly { readonly id: number }[]): readonly number[] {
  return nodes.map(({ id }) => id).sort((one, other) => one - other);
}
