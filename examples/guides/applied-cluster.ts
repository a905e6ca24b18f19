import { startCluster } from 'ottla';
import { Admin } from 'ottla/admin';

const cluster = await startCluster({ brokers: 1, apply: 'examples/apply/cluster.yaml' });
const admin = new Admin({ bootstrapServers: cluster.grpcBootstrap });

for (const { name } of await admin.listTopics()) console.log(name);

await admin.close();
await cluster.stop();
