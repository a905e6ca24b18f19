/** Inspects the stored batches of topics. */
import { CodecId } from '@ottla/base';
import { ApiKey } from '@ottla/kafka-protocol';
import { batchCodec, batchEndOffset, batchRecordCount, forEachBatch } from '@ottla/record-batch';
import { fetchRequest, RawClient } from '../../support/raw-client.ts';
import type { MatrixRow } from './matrix-row.ts';

interface Fetched {
  readonly responses: readonly { readonly partitions: readonly { readonly records: Uint8Array | null }[] }[];
}

const fetchBytesMax = 1024 * 1024;

/**
 * Finds topics that are stored with another codec: some clients drop the codec silently if they miss an API of the broker.
 * Checks the first batches of each topic. Returns the problems.
 */
export async function otherCodecs(kafka: string, rows: readonly MatrixRow[]): Promise<string[]> {
  const client = await RawClient.open(Number(kafka.split(':').at(-1)));
  try {
    const problems: string[] = [];
    for (const { writer, codec, topic, written } of rows) {
      if (written.error !== undefined) continue;
      const { responses } = await client.send<Fetched>(ApiKey.Fetch, 12, fetchRequest(topic, fetchBytesMax));
      const found = codecsOf(responses[0]?.partitions[0]?.records ?? new Uint8Array(0));
      if (found.size !== 1 || !found.has(CodecId[codec]))
        problems.push(
          `${writer} ${codec}: the batches are stored with codec ${[...found].join(', ')}, not ${CodecId[codec]}`,
        );
    }
    return problems;
  } finally {
    client.socket.destroy();
  }
}

/** The number of records in the batches of partition 0 below `endOffset`. */
export async function storedRecordCount(kafka: string, topic: string, endOffset: number): Promise<number> {
  const client = await RawClient.open(Number(kafka.split(':').at(-1)));
  try {
    const found = { records: 0, offset: 0 };
    while (found.offset < endOffset) {
      const request = fetchRequest(topic, fetchBytesMax, 0, found.offset);
      const records = (await client.send<Fetched>(ApiKey.Fetch, 12, request)).responses[0]?.partitions[0]?.records;
      if (!records?.length) throw new Error(`${topic} has no batch at offset ${found.offset}`);
      forEachBatch(records, (at) => {
        found.records += batchRecordCount(records, at);
        found.offset = batchEndOffset(records, at);
      });
    }
    return found.records;
  } finally {
    client.socket.destroy();
  }
}

function codecsOf(records: Uint8Array): ReadonlySet<number> {
  const found = new Set<number>();
  forEachBatch(records, (at) => {
    found.add(batchCodec(records, at));
  });
  return found;
}
