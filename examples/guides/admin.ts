import { Admin } from 'ottla/admin';

const admin = new Admin({ bootstrapServers: '127.0.0.1:9093' });
await admin.createTopics([{ name: 'audit', partitions: 3, configs: { 'retention.ms': '86400000' } }]);
await admin.createPartitions('audit', 6);
const [audit] = await admin.describeTopics(['audit']);
console.log(`${audit?.partitions.length} partitions`);
await admin.close();
