/** Tells everything that a user stored, in one JSON document: what it says of a directory must never change from release to release. */
import { createHash } from 'node:crypto';
import { Admin } from 'ottla/admin';
import { Consumer, serdes } from 'ottla/consumer';
import { Coordination, textOf } from 'ottla/coordination';

const [bootstrapServers] = process.argv.slice(2);
const admin = new Admin({ bootstrapServers });
const topics = {};
for (const { name, topicId, partitions, internal } of await admin.listTopics()) {
  if (internal || name.startsWith('app-') || name === 'dlq.app-invoices') continue;
  if (name === 'table') {
    topics[name] = { topicId, rows: await latestValues(name) };
    continue;
  }
  const consumer = new Consumer({
    bootstrapServers,
    autoOffsetReset: 'earliest',
    keyDeserializer: serdes.string,
    valueDeserializer: serdes.string,
  });
  const places = await consumer.partitionsFor(name);
  consumer.assign(places);
  const starts = await consumer.beginningOffsets(places);
  const ends = await consumer.endOffsets(places);
  const stamped = await consumer.offsetsForTimes(
    places.map((place) => ({ ...place, timestamp: Date.UTC(2026, 0, 1, 0, 5) })),
  );
  const hashes = places.map(() => createHash('sha256'));
  let left = ends.reduce((sum, { offset }, index) => sum + offset - starts[index].offset, 0);
  const given = name === 'tuned';
  while (left > 0) {
    for (const { partition, offset, key, value, timestamp, headers } of await consumer.poll(10_000)) {
      hashes[partition].update(
        JSON.stringify([
          offset,
          key,
          value,
          given ? 0 : timestamp,
          headers.map((header) => [header.key, header.value === null ? null : Buffer.from(header.value).toString()]),
        ]),
      );
      left -= 1;
    }
  }
  consumer.close();
  const [{ configs }] = await admin.describeTopics([name]);
  topics[name] = {
    topicId,
    configs: Object.fromEntries([...configs].sort()),
    partitions: places.map(({ partition }, index) => ({
      start: starts[index].offset,
      end: ends[index].offset,
      atFiveMinutes: given ? null : (stamped[index]?.offset ?? null),
      records: hashes[partition].digest('hex'),
    })),
  };
  if (places.length !== partitions)
    throw new Error(`${name} has ${places.length} partitions, the list says ${partitions}`);
}
const quotas = (await admin.listQuotas()).map(({ user, clientId, limits }) => ({
  user,
  clientId,
  limits: Object.fromEntries([...limits].sort()),
}));
const broker = (await admin.describeConfigs({ type: 'broker', name: '' }))
  .filter(({ source }) => source === 'cluster')
  .map(({ name, value }) => [name, value]);
const coordination = new Coordination({ bootstrapServers });
const keys = {};
for (const path of ['/config/greeting', '/config/limits', '/gone']) {
  const key = await coordination.get(path);
  keys[path] = key === undefined ? null : textOf(key);
}
await coordination.close();
let groups;
if ('table' in topics) {
  groups = {};
  for (const groupId of ['audit', 'billing']) {
    const consumer = new Consumer({ bootstrapServers, groupId, enableAutoCommit: false });
    groups[groupId] = (await consumer.committed(await consumer.partitionsFor('plain'))).map(
      (committed) => committed?.offset ?? null,
    );
    await consumer.close();
  }
}
const { clusterId } = await admin.describeCluster();
await admin.close();
const sorted = Object.fromEntries(Object.entries(topics).sort(([a], [b]) => (a < b ? -1 : 1)));
console.log(
  JSON.stringify(
    {
      clusterId,
      topics: sorted,
      quotas: quotas.sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1)),
      broker,
      keys,
      groups,
    },
    null,
    1,
  ),
);

/** The latest value of each key of a compacted topic with one partition. Further compaction does not change it. */
async function latestValues(topic) {
  const consumer = new Consumer({
    bootstrapServers,
    autoOffsetReset: 'earliest',
    keyDeserializer: serdes.string,
    valueDeserializer: serdes.string,
  });
  consumer.assign([{ topic, partition: 0 }]);
  const [{ offset: end }] = await consumer.endOffsets(consumer.assignment());
  const rows = new Map();
  for await (const { key, value, offset } of consumer) {
    if (value === null) rows.delete(key);
    else rows.set(key, `${offset} ${value}`);
    if (offset === end - 1) break;
  }
  await consumer.close();
  return Object.fromEntries([...rows].sort());
}
