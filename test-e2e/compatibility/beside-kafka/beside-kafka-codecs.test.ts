/** Kafka and Ottla accept the same compressed frames, and Kafka can read each batch that Ottla has stored. */
import { CodecId, ErrorCode } from '@ottla/base';
import { ApiKey, type FetchResponse, type ProduceResponse } from '@ottla/kafka-protocol';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { AttributeBit, BatchField, DECOMPRESSION_LIMITS, RecordBatchBuilder, setBatchCrc } from '@ottla/record-batch';
import { createSeededRandomness } from '@ottla/testing';
import { expect } from 'vitest';
import {
  type UnusualFrame,
  unusualFrames,
} from '../../../packages/foundation/platform-node/test/compression/unusual-frames.ts';
import { firstSeed } from '../../support/settings.ts';
import { until } from '../../support/wait.ts';
import { testBesideKafka } from './comparison.ts';
import type { Stage } from './history.ts';
import { Peer } from './peer.ts';

const test = testBesideKafka({ hasAcls: false });
const compression = createNodeCompression();
const frames = unusualFrames();
const timeoutMs = 60_000;

/** Each of the two topics is named after its `message.timestamp.type`. */
type Topic = 'CreateTime' | 'LogAppendTime';

for (const topic of ['CreateTime', 'LogAppendTime'] as const)
  test(`unusual frames get the verdict of Kafka with ${topic}`, async ({ withBoth }) => {
    expect(await withBoth((stage) => differences(stage, topic, frames))).toEqual([]);
  });

test('frames with a flipped bit get the verdict of Kafka', async ({ withBoth }) => {
  const chance = createSeededRandomness(firstSeed);
  const originals = frames.filter(({ name }) =>
    /^\w+ (\w+|with a right .*|with all .*|of 509 .* 14 literals, .* 5 literals)$/.test(name),
  );
  const damaged = Array.from({ length: 1500 }, (): UnusualFrame => {
    const frame = chance.pick(originals);
    const bytes = Buffer.from(frame.bytes);
    const at = chance.pick([chance.below(24), chance.below(bytes.length), bytes.length - 1 - chance.below(12)]);
    const bit = chance.below(8);
    bytes.writeUInt8(bytes.readUInt8(at) ^ (1 << bit), at);
    return { ...frame, name: `${frame.name}, bit ${bit} of byte ${at}`, bytes };
  });

  expect(await withBoth((stage) => differences(stage, 'CreateTime', damaged.filter(keepsRecordFields)))).toEqual([]);
});

/** Kafka also checks the fields inside each record, which is not a question of the codec. */
function keepsRecordFields({ codec, bytes, record }: UnusualFrame): boolean {
  try {
    const output = compression.decompress(CodecId[codec], bytes, DECOMPRESSION_LIMITS, 'likeKafka');
    return record.subarray(0, 8).equals(output.subarray(0, 8)) && output.at(-1) === 0;
  } catch {
    return true; // the frame itself is damaged
  }
}

async function differences(
  { kafkaPort, ottlaPort }: Stage,
  topic: Topic,
  compared: readonly UnusualFrame[],
): Promise<string[]> {
  const kafka = await withTopic(new Peer('Kafka', kafkaPort), topic);
  const ottla = await withTopic(new Peer('Ottla', ottlaPort), topic);
  const found: string[] = [];
  let accepted = 0;
  for (const frame of compared) {
    const batch = batchOf(frame);
    const [theirs, ours] = await Promise.all([produce(kafka, topic, batch), produce(ottla, topic, batch)]);
    if (ours !== undefined) accepted += 1;
    if ((theirs === undefined) !== (ours === undefined))
      found.push(`only ${ours === undefined ? 'Kafka' : 'Ottla'} accepts ${frame.name}`);
    else if (ours !== undefined && (await produce(kafka, topic, await storedBatch(ottla, topic, ours))) === undefined)
      found.push(`Kafka cannot read what Ottla has stored for ${frame.name}`);
  }
  console.log(`compared ${compared.length} frames, of which Ottla accepts ${accepted}`);
  kafka.close();
  ottla.close();
  return found;
}

async function withTopic(peer: Peer, topic: Topic): Promise<Peer> {
  const configs = [{ name: 'message.timestamp.type', value: topic }];
  const topics = [{ name: topic, numPartitions: 1, replicationFactor: 1, assignments: [], configs }];
  await peer.need(ApiKey.CreateTopics, 5, { topics, timeoutMs, validateOnly: false });
  await until(`${peer.name} leads the topic`, () => produce(peer, topic, batchOf(frames[0] as UnusualFrame)));
  return peer;
}

function batchOf({ codec, bytes }: UnusualFrame): Uint8Array {
  const builder = new RecordBatchBuilder({ codec: CodecId[codec] });
  builder.tryAppend({ key: null, value: null, timestampMs: Date.now() });
  return builder.build({ ...compression, compress: () => bytes }, nodeCrc32c);
}

/** The offset; undefined if the batch is rejected. */
async function produce(peer: Peer, topic: Topic, records: Uint8Array): Promise<number | undefined> {
  const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }];
  const { responses } = await peer.need<ProduceResponse>(ApiKey.Produce, 9, {
    transactionalId: null,
    acks: -1,
    timeoutMs,
    topicData,
  });
  const result = responses[0]?.partitionResponses[0];
  return result?.errorCode === ErrorCode.NONE ? result.baseOffset : undefined;
}

/** The last batch of the topic, with the base offset and the timestamp type that Kafka demands of a producer. */
async function storedBatch(peer: Peer, topic: Topic, fetchOffset: number): Promise<Uint8Array> {
  const topics = [{ topic, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1 << 20 }] }];
  const request = { maxWaitMs: timeoutMs, minBytes: 1, maxBytes: 1 << 20, isolationLevel: 0, topics };
  const { responses } = await peer.need<FetchResponse>(ApiKey.Fetch, 12, request);
  const batch = Buffer.concat([responses[0]?.partitions[0]?.records ?? []].flat()).fill(0, 0, 8);
  batch.writeInt16BE(batch.readInt16BE(BatchField.attributes) & ~AttributeBit.logAppendTime, BatchField.attributes);
  setBatchCrc(batch, 0, nodeCrc32c);
  return batch;
}
