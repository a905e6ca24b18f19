/** More partitions than the heap of the node has room for: those that fit are created, the others are refused. */

import { ApiKey } from '@ottla/kafka-protocol';
import { expect } from 'vitest';
import type { RawClient } from '../../support/raw-client.ts';
import { expectWithin } from '../../support/test.ts';
import { type Load, refusalMsMax } from './load.ts';

interface Created {
  readonly topics: readonly { readonly errorCode: number; readonly errorMessage: string | null }[];
}

const partitionsEach = 2_000;
/** Far more than the heap has room for. */
const topicsMax = 25;
const policyViolation = 44;

/** The refusal names the heap that the node needs, and how to get it. */
export const manyPartitions: Load = {
  name: `topics with ${partitionsEach} partitions are refused when the heap has no room`,
  prepare: () =>
    Promise.resolve(async ({ admin }) => {
      for (let index = 0; index < topicsMax; index += 1) {
        const startMs = performance.now();
        const { errorCode, errorMessage } = await createTopic(admin, `wide-${index}`);
        const ms = performance.now() - startMs;
        console.log(`  topic ${index + 1}: ${errorCode === 0 ? 'created' : errorMessage} (${ms.toFixed(0)} ms)`);
        if (errorCode === 0) continue;
        expect.soft(errorCode, errorMessage).toBe(policyViolation);
        expect.soft(errorMessage).toMatch(/needs a heap of \d+ MiB .*--max-old-space-size=\d+/);
        expectWithin('the refusal of too many partitions', ms, refusalMsMax);
        return;
      }
      throw new Error(`${topicsMax * partitionsEach} partitions were created`);
    }),
};

async function createTopic(
  admin: RawClient,
  name: string,
): Promise<{ readonly errorCode: number; readonly errorMessage: string }> {
  const topic = { name, numPartitions: partitionsEach, replicationFactor: 1, assignments: [], configs: [] };
  const request = { topics: [topic], timeoutMs: 30_000, validateOnly: false };
  const response = await admin.send<Created>(ApiKey.CreateTopics, 5, request);
  const { errorCode = -1, errorMessage } = response.topics[0] ?? {};
  return { errorCode, errorMessage: errorMessage ?? '' };
}
