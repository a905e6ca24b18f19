/** One instance of the suite `stream-crashes`. Arguments: servers, round, and a state directory or nothing. */
import { setTimeout } from 'node:timers/promises';
import { Streams, Topology } from '@ottla/streams';

const [bootstrapServers = '', round = '', stateDirectory = ''] = process.argv.slice(2);
const topology = new Topology();
const events = topology.stream(`events${round}`).dropNulls();
// A value is a word. The keys of the events have nothing to do with it, so each record goes through a repartition topic.
const words = events.groupBy((_key, word) => word);
words.count('counts').toStream().to(`counts${round}`);
words
  .windowedBy({ sizeMs: 1_000, graceMs: 10_000 })
  .count('seconds')
  .toStream()
  .selectKey(({ key, start }) => `${key}@${start}`)
  .to(`seconds${round}`);
// This stage has no effect before its calls, so it commits while they are under way.
events
  .selectKey((_key, word) => word)
  .repartition({ name: 'calls' })
  .mapAsync((word) => setTimeout(Math.random() < 0.01 ? 300 : 1, word))
  .groupByKey()
  .count('called')
  .toStream()
  .to(`called${round}`);

const names = topology.table(`names${round}`);
const lastWords = events.toTable('last');
lastWords
  .groupBy((_key, word) => [word, 1])
  .count('holders')
  .toStream()
  .to(`holders${round}`);
lastWords
  .join(names, (word, name) => `${word}:${name}`, {
    name: 'named',
    foreignKey: (word) => word,
  })
  .toStream()
  .to(`named${round}`);

const streams = new Streams(topology, {
  ...{ applicationId: `crashes${round}`, bootstrapServers, standbys: 1, replicationFactor: 3 },
  ...{ sessionTimeoutMs: 4_000, transactionTimeoutMs: 5_000, commitIntervalMs: 200 },
  ...(stateDirectory === '' ? {} : { stateDirectory }),
});
process.once('SIGTERM', () => void streams.close());
process.on('message', (state) => void reach(state).then(() => process.send?.('done')));
await streams.run();
process.disconnect?.();

async function reach(state: unknown): Promise<void> {
  await streams.start();
  if (state === 'drained') await streams.waitFor();
  else while (streams.metrics().commits === 0) await setTimeout(50);
}
