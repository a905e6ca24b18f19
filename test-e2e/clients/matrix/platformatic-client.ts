/** @platformatic/kafka: its producer writes, and its consumers read as a group, with both protocols. */
import { Consumer, compatibilityPartitioner, Producer } from '@platformatic/kafka';
import { readDataset } from '../../support/dataset.ts';
import type { HeaderPair } from '../../support/digest.ts';
import { type Driver, type WriteRequest, writeChunk } from './driver.ts';
import { groupReader, type Join, type Position } from './group-reader.ts';

/** The pause between two heartbeats of classic members, and between two commits. */
const commitMs = 100;
const options = (bootstrap: string) => ({
  clientId: 'e2e-platformatic',
  bootstrapBrokers: [bootstrap],
  timeout: 30_000,
  retries: 3,
});

async function write({ bootstrap, topic, codec, input }: WriteRequest): Promise<number> {
  const partitioner = compatibilityPartitioner as never;
  const producer = new Producer({ ...options(bootstrap), idempotent: true, compression: codec, partitioner });
  const records = readDataset(input);
  for (let at = 0; at < records.length; at += writeChunk) {
    const messages = records.slice(at, at + writeChunk).map(({ key, value, section }) => ({
      topic,
      key: Buffer.from(key),
      value: Buffer.from(value),
      headers: new Map([[Buffer.from('section'), Buffer.from(section)]]),
    }));
    await producer.send({ messages });
  }
  await producer.close();
  return records.length;
}

/** Joins a group with this protocol: `consumer` is server-side assignment. */
export const joinPlatformatic =
  (groupProtocol: 'classic' | 'consumer'): Join =>
  async ({ bootstrap, groupId, topics }, { process, failed, positions }) => {
    const protocol = groupProtocol === 'classic' ? { groupProtocol, heartbeatInterval: commitMs } : { groupProtocol };
    const consumer = new Consumer({
      ...options(bootstrap),
      ...protocol,
      groupId,
      autocommit: false,
      maxWaitTime: commitMs,
    });
    const stream = await consumer.consume({ topics: [...topics], mode: 'committed', fallbackMode: 'earliest' });
    const commits = new Commits(consumer, positions);
    consumer.on('error', failed);
    stream.on('error', failed);
    stream.on('data', ({ topic, partition, offset, key, value, headers }) => {
      const pairs = [...headers].map(([name, data]): HeaderPair => [name.toString('utf8'), data]);
      process({ topic, partition, offset: Number(offset), key, value, headers: pairs });
    });
    const timer = setInterval(() => void commits.commit(), commitMs);
    return {
      isCommitted: () => commits.areComplete(),
      leave: async () => {
        clearInterval(timer);
        await stream.close();
        await commits.commit();
        await consumer.close();
      },
    };
  };

/** The positions that a member has sent to the coordinator. */
const sent = new WeakSet<Position>();

/**
 * The offsets of processed records. The client's own automatic commits include records that wait in the stream and are
 * dropped when it is closed. It also delivers records of a partition that has moved, so the next owner commits those.
 * It repeats a refused commit in the next generation, also for partitions that have moved, and so can overwrite a later offset.
 */
class Commits {
  readonly #consumer: Consumer;
  readonly #positions: () => readonly Position[];
  #committing: Promise<void> = Promise.resolve();

  constructor(consumer: Consumer, positions: () => readonly Position[]) {
    this.#consumer = consumer;
    this.#positions = positions;
  }

  commit(): Promise<void> {
    this.#committing = this.#committing.then(() => this.#commit());
    return this.#committing;
  }

  /** Whether the coordinator has the position of each partition, from whichever member. The owners send the others again. */
  async areComplete(): Promise<boolean> {
    await this.#committing;
    const positions = this.#positions();
    const topics = [...new Set(positions.map(({ topic }) => topic))].map((topic) => ({
      topic,
      partitions: positions.filter((one) => one.topic === topic).map(({ partition }) => partition),
    }));
    const committed = await this.#consumer.listCommittedOffsets({ topics });
    const missing = positions.filter((one) => committed.get(one.topic)?.[one.partition] !== BigInt(one.offset));
    for (const position of missing) sent.delete(position);
    return missing.length === 0;
  }

  async #commit(): Promise<void> {
    const offsets = this.#positions()
      .filter((position) => this.#isOwned(position) && !sent.has(position))
      .map((position) => {
        sent.add(position);
        return { ...position, offset: BigInt(position.offset), leaderEpoch: -1 };
      });
    if (offsets.length === 0) return;
    // Rebalances in quick succession use up the client's retries. `areComplete` finds what is missing.
    await this.#consumer
      .commit({ offsets })
      .catch((error: unknown) => console.error(`a commit failed: ${String(error)}`));
  }

  #isOwned({ topic, partition }: Position): boolean {
    return (
      this.#consumer.assignments?.some((one) => one.topic === topic && one.partitions.includes(partition)) === true
    );
  }
}

const threeMembers = (join: Join): readonly Join[] => [join, join, join];

/** The driver, with members of the classic protocol. */
export const platformaticDriver: Driver = {
  write,
  read: groupReader('platformatic', threeMembers(joinPlatformatic('classic'))),
};

/** Reads with server-side assignment. */
export const platformaticConsumerDriver: Driver = {
  write,
  read: groupReader('platformatic-consumer', threeMembers(joinPlatformatic('consumer'))),
};
