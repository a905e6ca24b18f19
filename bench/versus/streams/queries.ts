/** Runs a query for each line `QUERY APPLICATION` of standard input, until the line `stop`. Queries.java has the same ones. */
import { createInterface } from 'node:readline';
import { jsonTopic, Streams, Topology } from '@ottla/streams';

const bids = jsonTopic<{ id: number; auction: number; bidder: number; price: number }>('bids');
const auctions = jsonTopic<{ id: number; seller: number; category: number }>('auctions');
const persons = jsonTopic<{ id: number; name: string; state: string }>('persons');
/** No record is late, so the results do not depend on the order in which partitions are read. */
const graceMs = 3_600_000;

const queries: Record<string, (topology: Topology) => { to(topic: string): void }> = {
  words: (topology) =>
    topology
      .stream('lines')
      .flatMapValues((line) => line!.split(' '))
      .groupBy((_key, word) => word)
      .count('counts')
      .toStream({ coalesce: true }),
  q1: (topology) =>
    topology
      .stream(bids)
      .map((_key, bid) => [String(bid!.id), { ...bid, price: Math.floor((bid!.price * 908) / 1_000) }]),
  q3: (topology) =>
    topology
      .table(auctions)
      .filter((_key, { category }) => category === 10)
      .join(
        topology.table(persons).filter((_key, { state }) => ['OR', 'ID', 'CA'].includes(state)),
        (_auction, { name, state }) => `${name} ${state}`,
        { name: 'sellers', foreignKey: ({ seller }) => String(seller) },
      )
      .toStream({ coalesce: true }),
  q5: (topology) =>
    topology
      .stream(bids)
      .groupByKey()
      .windowedBy({ sizeMs: 10_000, advanceMs: 2_000 })
      .count('bids')
      .toStream({ coalesce: true })
      .groupBy(({ start }) => String(start))
      .reduce((one, other) => Math.max(one, other), 'hottest')
      .toStream({ coalesce: true }),
  q7: (topology) =>
    topology
      .stream(bids)
      .mapValues((bid) => bid!.price)
      .groupBy(() => 'all')
      .windowedBy({ sizeMs: 10_000, graceMs })
      .reduce((one, other) => Math.max(one, other), 'highest')
      .toStream({ coalesce: true })
      .selectKey(({ start }) => String(start)),
  q8: (topology) =>
    topology
      .stream(persons)
      .join(
        topology.stream(auctions).selectKey((_key, auction) => String(auction!.seller)),
        ({ name }, { id }) => `${id} ${name}`,
        { name: 'new-sellers', withinMs: 10_000, graceMs },
      )
      .selectKey((_key, pair) => pair),
  keys: (topology) => topology.stream('keys').groupByKey().count('counts').toStream(),
};

const [bootstrapServers = '', stateDirectory = ''] = process.argv.slice(2);
let streams: Streams | undefined;
for await (const line of createInterface({ input: process.stdin })) {
  const [query = '', applicationId = ''] = line.split(' ');
  await streams?.close();
  if (query === 'stop') break;
  const topology = new Topology();
  queries[query]!(topology).to(`${applicationId}-out`);
  streams = new Streams(topology, { applicationId, bootstrapServers, stateDirectory });
  void streams.run();
}
