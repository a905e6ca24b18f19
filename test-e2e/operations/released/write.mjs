/** Writes something of everything that a node keeps. Ran once for each format version, with the release that the version is named after. */
import { Admin } from 'ottla/admin';
import { Consumer } from 'ottla/consumer';
import { Coordination } from 'ottla/coordination';
import { Producer } from 'ottla/producer';

const [bootstrapServers, replicas = '1'] = process.argv.slice(2);
const keep = { 'retention.ms': '-1' };
const admin = new Admin({ bootstrapServers });
const topic = (name, partitions, configs = {}) => ({
  name,
  partitions,
  replicationFactor: Number(replicas),
  configs: { ...keep, ...configs },
});
await admin.createTopics([
  topic('plain', 3),
  topic('segments', 1, { 'segment.bytes': '1048576' }),
  topic('shortened', 1),
  topic('tuned', 2, {
    'max.message.bytes': '2000000',
    'flush.policy': 'os',
    'message.timestamp.type': 'LogAppendTime',
  }),
  topic('gone', 1),
  ...['gzip', 'snappy', 'lz4', 'zstd'].map((codec) => topic(`codec-${codec}`, 2)),
]);

const start = Date.UTC(2026, 0, 1);
async function send(name, count, options = {}, valueOf = (index) => `value ${index} of ${name}`) {
  const producer = new Producer({ bootstrapServers, clientId: 'writer', ...options });
  const records = Array.from({ length: count }, (_, index) => ({
    topic: name,
    key: index % 7 === 0 ? undefined : `key-${index % 100}`,
    value: index % 50 === 49 ? null : valueOf(index),
    timestamp: start + index * 1000,
    headers: index % 3 === 0 ? { trace: `t${index}`, empty: '' } : undefined,
  }));
  for (let at = 0; at < count; at += 500) await producer.sendMany(records.slice(at, at + 500));
  await producer.close();
}
await send('plain', 3000);
await send('segments', 4000, { batchSize: 16384 }, (index) => `${index}-`.repeat(200));
await send('shortened', 1000);
await send('tuned', 200);
await send('gone', 10);
for (const codec of ['gzip', 'snappy', 'lz4', 'zstd']) await send(`codec-${codec}`, 1000, { compressionType: codec });

await admin.deleteRecords({ topic: 'shortened', partition: 0 }, 400);
await admin.deleteTopics(['gone']);
await admin.createPartitions('tuned', 3);
await admin.alterConfigs({ type: 'broker', name: '' }, [{ name: 'log.retention.ms', operation: 'set', value: '-1' }]);
await admin.alterQuota({ clientId: 'loader' }, [{ name: 'producer_byte_rate', value: 10_485_760 }]);
await admin.alterQuota({ clientId: null }, [{ name: 'request_percentage', value: 400 }]);

await admin.createTopics([
  topic('table', 1, {
    'cleanup.policy': 'compact',
    'max.compaction.lag.ms': '1000',
    'min.cleanable.dirty.ratio': '0.01',
  }),
]);
const writer = new Producer({ bootstrapServers });
await writer.sendMany(
  Array.from({ length: 2000 }, (_, index) => ({
    topic: 'table',
    key: `key-${index % 100}`,
    value: index % 10 === 3 ? null : `row ${index}`,
  })),
);
await writer.close();
for (let first = 0; first === 0; await new Promise((resolve) => setTimeout(resolve, 1000))) {
  const reader = new Consumer({ bootstrapServers, autoOffsetReset: 'earliest' });
  reader.assign([{ topic: 'table', partition: 0 }]);
  first = (await reader.poll(10_000))[0]?.offset ?? 0;
  await reader.close();
}

const member = new Consumer({ bootstrapServers, groupId: 'billing', autoOffsetReset: 'earliest' });
member.subscribe(['plain']);
for (let count = 0; count < 3000;) count += (await member.poll(1000)).length;
await member.commit();
await member.close();
await admin.setGroupOffsets('audit', [{ topic: 'plain', partition: 1, offset: 17 }]);

const coordination = new Coordination({ bootstrapServers });
await coordination.put('/config/greeting', 'hello');
await coordination.put('/config/greeting', 'hello, world');
await coordination.put('/config/limits', JSON.stringify({ most: 7 }));
await coordination.put('/gone', 'x');
await coordination.delete('/gone');
await coordination.close();
await admin.close();
