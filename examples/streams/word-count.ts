/** Counts the words of the topic `lines`, and writes each new count to `word-counts`. Start it again to share the work. */
import { Admin } from 'ottla/admin';
import { Streams, Topology } from 'ottla/streams';

const topology = new Topology();
topology
  .stream('lines')
  .flatMapValues((line) => line?.toLowerCase().match(/[\p{L}\p{M}\p{N}_]+/gu) ?? [])
  .groupBy((_key, word) => word)
  .count('counts')
  .toStream()
  .mapValues(String)
  .to('word-counts');

const bootstrapServers = process.env['OTTLA_BOOTSTRAP_SERVER'] ?? '127.0.0.1:9093';
const admin = new Admin({ bootstrapServers });
for (const name of ['lines', 'word-counts'])
  await admin.createTopics([{ name }]).catch((error: unknown) => {
    if ((error as { kafkaError?: string }).kafkaError !== 'TOPIC_ALREADY_EXISTS') throw error;
  });
await admin.close();

const streams = new Streams(topology, { applicationId: 'word-count', bootstrapServers });
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void streams.close());
await streams.run();
