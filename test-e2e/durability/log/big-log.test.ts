/**
 * A large log in 100 segments: 1 GiB, or more in a scaled run. It is written, read by time, truncated with
 * DeleteRecords and by retention, and opened again after kill -9. The memory is measured.
 */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import kafkajs from 'kafkajs';
import { expect } from 'vitest';
import type { SingleNode } from '../../support/cluster/single-node.ts';
import { filesBelow } from '../../support/node-process.ts';
import { findSpace } from '../../support/requirements.ts';
import { scale } from '../../support/settings.ts';
import { test } from '../../support/test.ts';
import { createTopic, quietKafka, readPartition, withAdmin } from '../../support/topics.ts';
import { until } from '../../support/wait.ts';

const gibibyte = 1024 ** 3;
const segments = 100;
const valueBytes = 64 * 1024;
const batchRecords = 15;
const millisecondsApart = 1_000;
const retentionWaitMs = 60_000;
/**
 * Written frames are garbage outside the heap, which V8 collects only after a gigabyte or so. So more growth than this
 * is a problem.
 */
const residentBytesMax = 1_400 * 1024 ** 2;
const topic = 'big';

test('a large log is read by time, truncated and reopened, in bounded memory', async ({ need, startNode }) => {
  need(findSpace(2.2 * scale));
  const node = await startNode();

  await new BigLog(node, scale * gibibyte).run();
});

class BigLog {
  private readonly node: SingleNode;
  private readonly bytes: number;
  private readonly records: number;
  private readonly firstTime: number;
  private residentMax = 0;

  constructor(node: SingleNode, bytes: number) {
    this.node = node;
    this.bytes = bytes;
    this.records = Math.ceil(bytes / valueBytes / batchRecords) * batchRecords;
    this.firstTime = Date.now() - this.records * millisecondsApart - 3_600_000;
  }

  async run(): Promise<void> {
    await this.write();
    this.checkSegments();
    await this.checkReadsByTime();
    await this.restartAfterKill();
    await this.checkDeleteRecords();
    await this.checkRetention('retention.bytes', String(Math.floor(this.bytes * 0.2)), this.at(0.78));
    const start = await this.logStart();
    await this.restartAfterKill();
    expect.soft(await this.logStart(), 'the log start after a restart').toBeGreaterThanOrEqual(start);
    await this.checkReadsByTime(0.85);
    expect.soft(this.residentMax, 'the most resident memory').toBeLessThan(residentBytesMax);
  }

  private get kafka(): string {
    return this.node.kafkaBootstrap();
  }

  /** The record at a given share of the log. */
  private at(share: number): number {
    return Math.floor(this.records * share);
  }

  private timeOf(record: number): number {
    return this.firstTime + record * millisecondsApart;
  }

  private async write(): Promise<void> {
    const segmentBytes = String(Math.floor(this.bytes / segments));
    await createTopic(this.kafka, topic, 1, { 'segment.bytes': segmentBytes, 'retention.ms': '-1' });
    const producer = quietKafka(this.kafka).producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner });
    await producer.connect();
    const started = performance.now();
    for (let record = 0; record < this.records; record += batchRecords) {
      const messages = Array.from({ length: batchRecords }, (_, index) => this.message(record + index));
      await producer.send({ topic, acks: -1, messages });
      this.sample();
    }
    await producer.disconnect();
    const seconds = (performance.now() - started) / 1000;
    console.log(
      `  ${(this.bytes / gibibyte).toFixed(1)} GiB in ${this.records} records written in ${seconds.toFixed(0)} s; resident at most ${mib(this.residentMax)} MiB`,
    );
  }

  private message(record: number): { partition: number; value: Buffer; timestamp: string } {
    const value = Buffer.alloc(valueBytes, record & 255);
    value.write(`record ${record};`);
    return { partition: 0, value, timestamp: String(this.timeOf(record)) };
  }

  private checkSegments(): void {
    const files = filesBelow(join(this.node.dataDir, 'logs'), '.log').filter((file) => statSync(file).size > 0);
    console.log(`  ${files.length} segments`);
    expect.soft(files.length, 'the number of segments').toBeGreaterThanOrEqual(segments);
  }

  private async checkReadsByTime(from = 0): Promise<void> {
    const started = performance.now();
    for (const share of [0, 0.1, 0.25, 0.5, 0.75, 0.9, 0.999].filter((each) => each >= from)) {
      const record = this.at(share);
      const [found] = await withAdmin(this.kafka, (admin) =>
        admin.fetchTopicOffsetsByTimestamp(topic, this.timeOf(record) - 1),
      );
      expect.soft(found?.offset, `the offset for the time of record ${record}`).toBe(String(record));
      await this.checkRecordsAt(record);
    }
    this.sample();
    console.log(
      `  reads by time in ${((performance.now() - started) / 1000).toFixed(1)} s; resident at most ${mib(this.residentMax)} MiB`,
    );
  }

  private async checkRecordsAt(record: number): Promise<void> {
    let expected = record;
    await readPartition(this.kafka, { topic, partition: 0, from: record, atMost: 20 }, ({ value, offset }) => {
      const start = `record ${expected};`;
      expect.soft([Number(offset), value?.toString('latin1', 0, start.length)]).toEqual([expected, start]);
      expected += 1;
    });
  }

  private async restartAfterKill(): Promise<void> {
    await this.node.kill();
    await this.node.start();
    const { readyMs } = this.node.process;
    console.log(
      `  ready ${readyMs.toFixed(0)} ms after a kill -9; resident ${mib(this.node.process.residentBytes())} MiB`,
    );
  }

  private async checkDeleteRecords(): Promise<void> {
    const [before, offset] = [this.diskBytes(), this.at(0.2)];
    await withAdmin(this.kafka, async (admin) => {
      await admin.fetchTopicOffsets(topic); // KafkaJS gets the leaders here, but not below
      await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: String(offset) }] });
    });
    expect.soft(await this.logStart(), 'the log start after DeleteRecords').toBe(offset);
    await until('DeleteRecords gives the space back', () => this.diskBytes() < before * 0.85, retentionWaitMs);
    await this.checkRecordsAt(offset);
    const refused = await this.checkRecordsAt(offset - 1).then(
      () => false,
      () => true,
    );
    expect.soft(refused, 'a record before the log start was served').toBe(true);
    console.log(`  DeleteRecords before ${offset}: ${mib(before - this.diskBytes())} MiB given back`);
  }

  private async checkRetention(name: string, value: string, startAtLeast: number): Promise<void> {
    const configEntries = [
      { name: 'segment.bytes', value: String(Math.floor(this.bytes / segments)) },
      { name, value },
    ];
    const resources = [{ type: kafkajs.ConfigResourceTypes.TOPIC, name: topic, configEntries }];
    await withAdmin(this.kafka, (admin) => admin.alterConfigs({ validateOnly: false, resources }));
    await until(
      `${name} moves the log start to ${startAtLeast}`,
      async () => (await this.logStart()) >= startAtLeast,
      retentionWaitMs,
    );
    const start = await this.logStart();
    await this.checkRecordsAt(start);
    expect.soft(start, `the log start after ${name}`).toBeLessThan(this.at(0.95));
    console.log(`  ${name}=${value}: the log starts at ${start}, ${mib(this.diskBytes())} MiB on disk`);
  }

  private async logStart(): Promise<number> {
    const offsets = await withAdmin(this.kafka, (admin) => admin.fetchTopicOffsets(topic));
    return Number(offsets[0]?.low ?? -1);
  }

  private diskBytes(): number {
    return filesBelow(join(this.node.dataDir, 'logs'), '.log').reduce(
      (sum, file) => sum + (statSync(file, { throwIfNoEntry: false })?.size ?? 0),
      0,
    );
  }

  private sample(): void {
    this.residentMax = Math.max(this.residentMax, this.node.process.residentBytes());
  }
}

const mib = (bytes: number): string => (bytes / 1024 ** 2).toFixed(0);
