/** Creates and reads topics for the suites, through the Kafka listener with KafkaJS. */
import kafkajs from 'kafkajs';
import { connectKafkaJsCluster, type KafkaJsMessage } from './kafkajs-internals.ts';
import { until } from './wait.ts';

const fetchBytesMax = 8 * 1024 * 1024;

/** A KafkaJS client without log output. */
export const quietKafka = (bootstrap: string): kafkajs.Kafka =>
  new kafkajs.Kafka({
    clientId: 'e2e',
    brokers: [bootstrap],
    logLevel: kafkajs.logLevel.NOTHING,
    retry: { retries: 8, initialRetryTime: 50 },
  });

/** Runs something with a connected admin client. */
export async function withAdmin<T>(bootstrap: string, use: (admin: kafkajs.Admin) => Promise<T>): Promise<T> {
  const admin = quietKafka(bootstrap).admin();
  await admin.connect();
  try {
    return await use(admin);
  } finally {
    await admin.disconnect();
  }
}

/** Creates a topic, with settings under Kafka's names. */
export function createTopic(
  bootstrap: string,
  topic: string,
  partitions: number,
  configs: Readonly<Record<string, string>> = {},
  { waitForLeaders = true } = {},
): Promise<boolean> {
  const configEntries = Object.entries(configs).map(([name, value]) => ({ name, value }));
  return withAdmin(bootstrap, (admin) =>
    admin.createTopics({ topics: [{ topic, numPartitions: partitions, configEntries }], waitForLeaders }),
  );
}

interface ReadRange {
  readonly topic: string;
  readonly partition: number;
  readonly from?: number;
  readonly atMost?: number;
}

/**
 * Reads a partition from an offset to its end, or at most this many records. Returns the offset after the last one. A balance can move the
 * leader some seconds after an outage, and the read then continues at the new one.
 */
export function readPartition(
  bootstrap: string,
  range: ReadRange,
  take: (message: KafkaJsMessage) => void,
): Promise<number> {
  let { from = 0, atMost = Infinity } = range;
  return until(`the leader of ${range.topic}-${range.partition} serves its records`, () =>
    readFromLeader(bootstrap, { ...range, from, atMost }, (message) => {
      take(message);
      from = Number(message.offset) + 1;
      atMost -= 1;
    }).catch((error: unknown) => {
      if ((error as { readonly type?: string }).type !== 'NOT_LEADER_FOR_PARTITION') throw error;
      console.log(`  the leader of ${range.topic}-${range.partition} has moved during the read, at offset ${from}`);
      return undefined;
    }),
  );
}

async function readFromLeader(
  bootstrap: string,
  range: Required<ReadRange>,
  take: (message: KafkaJsMessage) => void,
): Promise<number> {
  const { topic, partition } = range;
  const cluster = await connectKafkaJsCluster(bootstrap);
  try {
    await cluster.addTargetTopic(topic);
    const [nodeId = ''] = Object.keys(cluster.findLeaderForPartitions(topic, [partition]));
    const broker = await cluster.findBroker({ nodeId });
    let taken = 0;
    for (let position = range.from; ;) {
      const requested = [{ partition, fetchOffset: position, maxBytes: fetchBytesMax }];
      const request = {
        maxWaitTime: 500,
        minBytes: 1,
        maxBytes: fetchBytesMax,
        isolationLevel: 1,
        topics: [{ topic, partitions: requested }],
      };
      const part = (await broker.fetch(request)).responses[0]?.partitions[0];
      if (part === undefined) throw new Error(`the fetch response does not name ${topic}-${partition}`);
      if (part.errorCode !== 0)
        throw new Error(`fetch of ${topic}-${partition} at ${position} returned error ${part.errorCode}`);
      for (const message of part.messages) {
        if (Number(message.offset) < position) continue;
        take(message);
        position = Number(message.offset) + 1;
        taken += 1;
        if (taken === range.atMost) return position;
      }
      if (position >= Number(part.highWatermark)) return position;
    }
  } finally {
    await cluster.disconnect();
  }
}
