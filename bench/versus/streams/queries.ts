/**
 * Runs a query for each line `QUERY APPLICATION` of standard input, until the line `close`, and then prints the number of restored
 * records. `QUERIES APPLICATION INPUT` runs queries of page views, and prints a line at their first record. Queries.java has the same
 * ones, except those with `mapAsync`.
 */
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type * as library from '@ottla/streams';

/** An argument between the servers and the state directory names the module of another build. */
const [bootstrapServers = '', ...rest] = process.argv.slice(2);
const stateDirectory = rest.pop() ?? '';
const { jsonTopic, Streams, Topology } = (await import(rest[0] ?? '@ottla/streams')) as typeof library;
type Stream<Key, Value> = library.Stream<Key, Value>;
type Topology = library.Topology;

interface Bid {
  readonly id: number;
  readonly auction: number;
  readonly bidder: number;
  readonly price: number;
}

/** The items with the highest score. */
interface Best<Item> {
  readonly score: number;
  readonly items: readonly Item[];
}

const bids = jsonTopic<Bid>('bids');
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
  // Currency conversion.
  q1: (topology) =>
    topology
      .stream(bids)
      .map((_key, bid) => [String(bid!.id), { ...bid, price: Math.floor((bid!.price * 908) / 1_000) }]),
  // The sellers in three states for the auctions of one category.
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
  // The auctions with the most bids in each hopping window.
  q5: (topology) =>
    topology
      .stream(bids)
      .groupByKey()
      .windowedBy({ sizeMs: 10_000, advanceMs: 2_000, graceMs: 0 })
      .count('bids')
      .toStream({ coalesce: true })
      .map(({ key, start }, count) => [String(start), { auction: Number(key), bids: count! }])
      .groupByKey()
      .aggregate(
        (): Best<number> => ({ score: -1, items: [] }),
        (_start, count, best) => withItem(best, count.bids, count.auction, (one, other) => one - other),
        'hottest',
      )
      .toStream({ coalesce: true }),
  // The bids with the highest price in each tumbling window.
  q7: (topology) =>
    topology
      .stream(bids)
      .groupBy(() => 'all')
      .windowedBy({ sizeMs: 10_000, graceMs })
      .aggregate(
        (): Best<Bid> => ({ score: -1, items: [] }),
        (_key, bid, best) => withItem(best, bid!.price, bid!, (one, other) => one.id - other.id),
        'highest',
      )
      .toStream({ coalesce: true })
      .selectKey(({ start }) => String(start)),
  // The new persons who open an auction.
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

type View = Readonly<{ id: number; page: string; cents: number }>;
type ViewQuery = (views: Stream<string | null, View>, topology: Topology) => Stream<string | null, unknown>;

const withNames = (views: Stream<string | null, View>, topology: Topology): Stream<string | null, View> =>
  views.join(topology.table(jsonTopic<{ name: string }>('users')), ({ id, cents }, { name }) => ({
    id,
    page: name,
    cents,
  }));
/** It takes 20 to 49 ms, and a second for one view in 100. */
const lookUp = (view: View): Promise<View> => sleep(view.id % 100 === 50 ? 1_000 : 20 + ((view.id * 7) % 30), view);

const viewQueries: Record<string, ViewQuery> = {
  map: (views) =>
    views.filter((_user, { id }) => id % 4 > 0).mapValues(({ id, page, cents }) => ({ id, page, cents: 2 * cents })),
  count: (views) =>
    views
      .groupBy((_user, { page }) => page)
      .windowedBy({ sizeMs: 60_000, graceMs })
      .count('counts')
      .toStream({ coalesce: true })
      .selectKey(({ key, start }) => `${key}@${start}`),
  join: withNames,
  call: (views) => views.mapAsync(lookUp, { concurrency: 64 }),
  joinAndCall: (views, topology) => withNames(views, topology).mapAsync(lookUp, { concurrency: 64 }),
};

let streams: library.Streams | undefined;
for await (const line of createInterface({ input: process.stdin })) {
  if (line === 'close') {
    await streams?.close();
    console.log(String(streams?.metrics().restored));
    continue;
  }
  const [query = '', applicationId = '', input] = line.split(' ');
  const topology = new Topology();
  if (input === undefined) queries[query]!(topology).to(`${applicationId}-out`);
  else {
    const views = topology.stream(jsonTopic<View>(input)).dropNulls().peek(announcer());
    for (const name of query.split(',')) viewQueries[name]!(views, topology).to(`${applicationId}.${name}`);
  }
  streams = new Streams(topology, { applicationId, bootstrapServers, stateDirectory });
  void streams.run();
}

function announcer(): () => void {
  let isFirst = true;
  return () => {
    if (isFirst) console.log('started');
    isFirst = false;
  };
}

function withItem<Item>(
  best: Best<Item>,
  score: number,
  item: Item,
  order: (one: Item, other: Item) => number,
): Best<Item> {
  if (score < best.score) return best;
  return { score, items: score > best.score ? [item] : [...best.items, item].sort(order) };
}
