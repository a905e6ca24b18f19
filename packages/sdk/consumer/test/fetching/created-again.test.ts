/** A topic that is deleted and created again: positions in the old topic are not valid in the new one. FAULT-135. */
import { describe, expect, it } from 'vitest';
import { Consumer, type ConsumerOptions, serdes } from '../../src/index.ts';
import { VirtualNodes } from '../virtual-nodes.ts';

type Text = string | null;

const topicPartition = { topic: 't', partition: 0 };

async function start(options: ConsumerOptions<Text, Text>) {
  const nodes = new VirtualNodes([['a', 'b', 'c']]);
  await nodes.start();
  const consumer = new Consumer<Text, Text>({
    bootstrapServers: nodes.bootstrapServers,
    platform: nodes.platform,
    autoOffsetReset: 'earliest',
    keyDeserializer: serdes.string,
    valueDeserializer: serdes.string,
    ...options,
  });
  consumer.assign([topicPartition]);
  const { time } = nodes.platform;
  const read = async (): Promise<Text[]> => (await time.settle(consumer.poll(5_000))).map(({ value }) => value);
  return { nodes, consumer, time, read };
}

describe('a topic that is deleted and created again', () => {
  it('is read from the position of the reset policy, not from the old position', async () => {
    const { nodes, consumer, read } = await start({ autoOffsetReset: 'earliest' });
    expect(await read()).toEqual(['a', 'b', 'c']);

    nodes.createAgain([['n0', 'n1', 'n2', 'n3', 'n4']]);

    expect(await read()).toEqual(['n0', 'n1', 'n2', 'n3', 'n4']);
    expect(consumer.positionNow(topicPartition)).toBe(5);
    await consumer.close();
  });

  it('first returns the records that were received before', async () => {
    const { nodes, consumer, time, read } = await start({ autoOffsetReset: 'earliest', maxPollRecords: 1 });
    expect(await read()).toEqual(['a']);

    nodes.createAgain([['n0']]);
    await time.advance(2_000);

    expect([await read(), await read(), await read()]).toEqual([['b'], ['c'], ['n0']]);
    await consumer.close();
  });

  it('fails the poll if the policy is none, until a seek', async () => {
    const { nodes, consumer, time, read } = await start({ autoOffsetReset: 'none' });
    consumer.seek(topicPartition, 1);
    expect(await read()).toEqual(['b', 'c']);

    nodes.createAgain([['n0', 'n1', 'n2', 'n3']]);
    const failure = await time.settle(consumer.poll(5_000).catch((error: unknown) => error));
    consumer.seek(topicPartition, 2);

    expect(failure).toMatchObject({ message: expect.stringMatching(/deleted and created again/) });
    expect(await read()).toEqual(['n2', 'n3']);
    await consumer.close();
  });
});
