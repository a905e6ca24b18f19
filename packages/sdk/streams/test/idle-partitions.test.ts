/** Event time in a running application, on virtual time. */
import { expect, test } from 'vitest';
import { Topology } from '../src/index.ts';
import {
  cluster,
  create,
  fewPartitions,
  pause,
  producer,
  readAll,
  settle,
  started,
  useCluster,
} from './virtual-cluster.ts';

useCluster(fewPartitions);

test('an empty partition holds a window open only until it is idle', async () => {
  await create(2, 'clicks');
  await create(1, 'totals');
  const topology = new Topology();
  topology
    .stream('clicks')
    .groupBy(() => 'all')
    .windowedBy({ sizeMs: 1_000, graceMs: 0, emit: 'final' })
    .count('counts')
    .toStream()
    .map((_window, count) => ['all', String(count)])
    .to('totals');
  const startMs = 1_000 * Math.floor(cluster.clock.wallMs() / 1_000) - 5_000;
  const clicks = [0, 1, 4_000].map((ms) => ({ topic: 'clicks', partition: 0, value: 'x', timestamp: startMs + ms }));
  await started(topology, 'clicks', { partitionIdleMs: 5_000 });

  await settle(producer.sendMany(clicks));
  await pause(10_000);

  expect(await readAll('totals')).toEqual(['all=2']);
});
