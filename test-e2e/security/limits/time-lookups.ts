/** Lookups by time in a small batch that decompresses to a very large one. */

import { CodecId } from '@ottla/base';
import { ApiKey } from '@ottla/kafka-protocol';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { RecordBatchBuilder } from '@ottla/record-batch';
import { expect } from 'vitest';
import { createTopics, produceRequest, RawClient } from '../../support/raw-client.ts';
import type { Load } from './load.ts';

interface Listed {
  readonly topics: readonly {
    readonly partitions: readonly { readonly errorCode: number; readonly offset: number }[];
  }[];
}

const records = 60;
const recordBytes = 1_000_000;
/** Retention deletes much older records. */
const firstMs = Date.now() - records;
const lookups = 8;

/** All get the exact offset. */
export const timeLookups: Load = {
  name: `lookups by time in a batch that decompresses to ${(records * recordBytes) / 1_000_000} MB find their offset`,
  prepare: async ({ admin }) => {
    await createTopics(admin, ['times']);
    const batch = compressibleBatch();
    await admin.send(ApiKey.Produce, 9, produceRequest('times', batch));
    console.log(`a batch of ${batch.length} bytes is written`);
    return async (stage) => {
      const startMs = performance.now();
      const found = await Promise.all(Array.from({ length: lookups }, () => lookUp(stage.node.ports.kafka)));
      console.log(`  ${lookups} lookups took ${(performance.now() - startMs).toFixed(0)} ms`);
      expect.soft(found).toEqual(Array.from({ length: lookups }, () => records - 1));
    };
  },
};

function compressibleBatch(): Uint8Array {
  const builder = new RecordBatchBuilder({ codec: CodecId.gzip });
  const value = Buffer.alloc(recordBytes, 'x');
  for (let index = 0; index < records; index += 1)
    builder.tryAppend({ key: null, value, timestampMs: firstMs + index });
  return builder.build(createNodeCompression(), nodeCrc32c);
}

/** The offset of the last record, by its timestamp. */
async function lookUp(port: number): Promise<number | undefined> {
  const client = await RawClient.open(port);
  const partitions = [{ partitionIndex: 0, currentLeaderEpoch: -1, timestamp: firstMs + records - 1 }];
  const request = { replicaId: -1, isolationLevel: 0, topics: [{ name: 'times', partitions }] };
  const response = await client.send<Listed>(ApiKey.ListOffsets, 6, request);
  client.socket.destroy();
  return response.topics[0]?.partitions[0]?.offset;
}
