/** Requests with very many elements: above the limit they are refused immediately, below it they get a response. */

import { ApiKey, requestElementsMax } from '@ottla/kafka-protocol';
import { expect } from 'vitest';
import { frameOf, RawClient } from '../../support/raw-client.ts';
import { until } from '../../support/wait.ts';
import type { Stage } from '../hostile/stage.ts';
import { type Load, refusedWithinMs } from './load.ts';

interface ManyElements {
  readonly api: keyof typeof ApiKey;
  readonly version: number;
  readonly elements: number;
  readonly request: (numbers: readonly number[]) => unknown;
}

const ofOneTopic = <Partition>(partition: (index: number) => Partition) => ({
  one: (numbers: readonly number[]) => [{ name: 'large', topic: 'large', partitions: numbers.map(partition) }],
});
const fetched = ofOneTopic((partition) => ({ partition, fetchOffset: 0, partitionMaxBytes: 1000 }));
const listed = ofOneTopic((partitionIndex) => ({ partitionIndex, timestamp: -1 }));
const named = (numbers: readonly number[]) => numbers.map((number) => ({ name: `topic-${number}` }));

const metadata = {
  api: 'Metadata',
  version: 9,
  request: (numbers: readonly number[]) => ({ topics: named(numbers), allowAutoTopicCreation: false }),
} as const;
const fetch = {
  api: 'Fetch',
  version: 12,
  request: (numbers: readonly number[]) => ({
    maxWaitMs: 0,
    minBytes: 1,
    sessionEpoch: -1,
    topics: fetched.one(numbers),
  }),
} as const;
const listOffsets = {
  api: 'ListOffsets',
  version: 6,
  request: (numbers: readonly number[]) => ({ replicaId: -1, topics: listed.one(numbers) }),
} as const;

const tooMany: readonly ManyElements[] = [
  { ...metadata, elements: 500_000 },
  { ...fetch, elements: 900_000 },
  { ...listOffsets, elements: 900_000 },
  {
    api: 'DescribeConfigs',
    version: 1,
    elements: 200_000,
    request: (numbers) => ({
      resources: numbers.map((n) => ({ resourceType: 2, resourceName: `t${n}`, configurationKeys: null })),
    }),
  },
  {
    api: 'DeleteTopics',
    version: 4,
    elements: 200_000,
    request: (numbers) => ({ timeoutMs: 1000, topicNames: numbers.map((n) => `t${n}`) }),
  },
];
/** Just below the limit, together with the topic that has the partitions. */
const most = [metadata, fetch, listOffsets].map((one) => ({ ...one, elements: requestElementsMax - 2 }));
const clientsAtOnce = 4;

function frameFor({ api, version, elements, request }: ManyElements): Buffer {
  const numbers = Array.from({ length: elements }, (_, index) => index);
  return frameOf({ key: ApiKey[api], version, correlationId: 1 }, request(numbers));
}

/** Each is closed within a second, and the log has the request, its number of elements and the limit. */
export const tooManyElements: Load = {
  name: 'requests with hundreds of thousands of elements are refused',
  prepare: () => {
    const frames = tooMany.map((one) => ({ ...one, frame: frameFor(one) }));
    return Promise.resolve(async (stage) => {
      for (const { api, elements, frame } of frames) {
        const client = await RawClient.open(stage.node.ports.kafka);
        client.socket.write(frame);
        await refusedWithinMs({ stage, client, name: `${api} with ${elements} elements` }, [
          `${api} (version`,
          'at most',
          'split it',
        ]);
      }
    });
  },
};

/** All get responses, although several arrive at the same time. */
export const mostElements: Load = {
  name: 'requests with as many elements as may be are served',
  prepare: () => {
    const frames = most.map((one) => ({ ...one, frame: frameFor(one) }));
    return Promise.resolve(async (stage) => {
      for (const { api, elements, frame } of frames) {
        const startMs = performance.now();
        await Promise.all(Array.from({ length: clientsAtOnce }, () => expectResponse(stage, frame)));
        const ms = performance.now() - startMs;
        console.log(`  ${clientsAtOnce} × ${api} with ${elements} elements were served in ${ms.toFixed(0)} ms`);
      }
      expect.soft(stage.sockets(), 'the sockets of the node').toBeGreaterThan(0);
    });
  },
};

/** The response is not decoded here, because an honest client shares this process. */
async function expectResponse(stage: Stage, frame: Buffer): Promise<void> {
  const client = await RawClient.open(stage.node.ports.kafka);
  client.socket.write(frame);
  await until('a large request is served', () => client.socket.bytesRead > 0 || client.isClosed, 60_000);
  if (client.socket.bytesRead === 0) throw new Error('a request within the limits was refused');
  client.socket.destroy();
}
