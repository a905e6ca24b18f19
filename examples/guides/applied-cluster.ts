import { startCluster } from 'ottla';

const cluster = await startCluster({ brokers: 1, apply: 'examples/apply/cluster.yaml' });
const client = await cluster.connect();
const admin = await client.admin();

for (const { name } of await admin.listTopics()) console.log(name);

await cluster.stop();
