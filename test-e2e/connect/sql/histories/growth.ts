/** Takes records through a cluster to a sink in a worker. Their topics get more partitions while that sink is behind. */
import { Admin } from '@ottla/admin';
import type { ConnectRecord } from '@ottla/connect';
import { Producer } from '@ottla/producer';
import { until } from '../../../support/wait.ts';
import { converterOf } from '../../converters/registry-trips.ts';
import { whileRunning } from '../running.ts';
import type { Trial } from '../trial.ts';

interface Stage {
  readonly partitions: number;
  readonly records: readonly ConnectRecord[];
}

export async function writeThroughGrowth(
  trial: Trial,
  bootstrapServers: string,
  stages: readonly Stage[],
): Promise<void> {
  const all = stages.flatMap(({ records }) => records);
  const topics = [...new Set(all.map(({ topic }) => topic))];
  if (topics.length === 0) return;
  const json = await converterOf('json');
  const admin = new Admin({ bootstrapServers });
  await using _ = { [Symbol.asyncDispose]: () => admin.close() };
  for (const [index, { partitions, records }] of stages.entries()) {
    if (index === 0) await admin.createTopics(topics.map((name) => ({ name, partitions })));
    else for (const topic of topics) await admin.createPartitions(topic, partitions);
    await using producer = new Producer({ bootstrapServers, maxRequestSize: 8_000_000, compressionType: 'gzip' });
    const encoded = [];
    for (const { topic, key, keySchema, value, valueSchema } of records)
      encoded.push({
        topic,
        key: await json.encode(topic, keySchema, key),
        value: await json.encode(topic, valueSchema, value),
      });
    await producer.sendMany(encoded);
  }
  const offsets = `${trial.to}.grown_offsets`;
  const sink = {
    ...trial.sinkConfig(),
    name: trial.to,
    'connector.class': 'sql-sink',
    topics: topics.join(),
    'offsets.table': offsets,
    'offset.flush.interval.ms': '50',
  };
  const written = `select 1 from ${offsets} where next_offset > 0 having sum(next_offset) = ${all.length}`;
  await whileRunning([sink], bootstrapServers, () =>
    until('the sink has written all records', async () => (await trial.run(written).catch(() => [])).length > 0),
  );
}
