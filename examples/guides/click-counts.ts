import { Producer } from 'ottla/producer';
import { jsonTopic, Streams, Topology } from 'ottla/streams';

const topology = new Topology();
const counts = topology
  .stream(jsonTopic<{ page: string }>('page-clicks'))
  .dropNulls()
  .groupBy((_user, click) => click.page)
  .count('clicks-by-page');
counts.toStream().to('page-counts');

const bootstrapServers = '127.0.0.1:9093';
const producer = new Producer({ bootstrapServers });
const written = await producer.send({ topic: 'page-clicks', key: 'ann', value: '{"page":"/home"}' });

const streams = new Streams(topology, { applicationId: 'clicks', bootstrapServers });
await streams.start();
await streams.waitFor(written);
console.log([...streams.view(counts).range()]);
await Promise.all([streams.close(), producer.close()]);
