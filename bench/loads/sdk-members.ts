/** Members of one group with the SDK, and one after another that leaves: how soon the others read its partitions. */
import { Consumer, serdes } from '@ottla/consumer';
import { Producer } from '@ottla/producer';
import { watchUntil } from '../lib/pace.ts';
import { serve } from '../lib/serve.ts';

/** Where the members are, and how often one leaves. */
export interface SdkMembersLoad {
  readonly port: number;
  readonly topic: string;
  readonly partitions: number;
  readonly members: number;
  readonly rounds: number;
}

type Member = Consumer<string | null, string | null>;

/** Milliseconds of each round, from the call of `close` until a new record of each partition was read. */
serve(async (load: SdkMembersLoad): Promise<readonly number[]> => {
  const bootstrapServers = `127.0.0.1:${load.port}`;
  const producer = new Producer({ bootstrapServers, keySerializer: serdes.string, valueSerializer: serdes.string });
  const read = new Set<string>();
  const members: Member[] = Array.from({ length: load.members }, () => join(bootstrapServers, load.topic, read));
  const takenMs: number[] = [];
  for (let round = 0; round < load.rounds; round += 1) {
    await watchUntil('the members share the partitions', () => isShared(members, load));
    const startedMs = performance.now();
    const closed = members.pop()?.close();
    const values = Array.from({ length: load.partitions }, (_, partition) => `${round}-${partition}`);
    await Promise.all(
      values.map((value, partition) => producer.send({ topic: load.topic, partition, key: null, value })),
    );
    await watchUntil('all partitions have a reader', () => values.every((value) => read.has(value)));
    takenMs.push(performance.now() - startedMs);
    await closed;
    members.push(join(bootstrapServers, load.topic, read));
  }
  await Promise.all(members.map((member) => member.close()));
  await producer.close();
  return takenMs;
});

function join(bootstrapServers: string, topic: string, read: Set<string>): Member {
  const member = new Consumer({
    ...{ bootstrapServers, groupId: 'group', autoOffsetReset: 'earliest' as const },
    ...{ keyDeserializer: serdes.string, valueDeserializer: serdes.string },
  });
  member.subscribe([topic]);
  void member.run({ eachRecord: ({ value }) => void read.add(value ?? '') }).catch((error: unknown) => {
    console.error(error);
    process.exit(1);
  });
  return member;
}

/** Whether each member has its share of the partitions. */
function isShared(members: readonly Member[], { partitions }: SdkMembersLoad): boolean {
  const counts = members.map((member) => member.assignment().length);
  const isFair = Math.max(...counts) - Math.min(...counts) <= 1;
  return isFair && counts.reduce((sum, count) => sum + count, 0) === partitions;
}
