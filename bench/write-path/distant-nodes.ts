/** Replication between nodes that are far apart, beside another commit. The writers are near, and one node leads all that they write. */
import { join } from 'node:path';
import { type DelayingProxy, delayingProxy } from '../../packages/formats/rpc/test/grpc/delaying-proxy.ts';
import { findVersion } from '../../test-e2e/support/programs/earlier-version.ts';
import { makeFolder, removeFolder } from '../lib/cleanup.ts';
import { inTurn } from '../lib/pace.ts';
import { type Program, withProgram } from '../lib/programs.ts';
import type { LoadOutcome } from '../loads/load.ts';
import type { WriteLoad } from '../loads/write-topic.ts';
import { nothing, type ScenarioResult } from '../report/result.ts';
import type { BenchContext, Scenario } from '../scenarios/scenario.ts';
import { ottlaCluster, whileRunning } from '../versus/three-nodes.ts';
import { ratioOf, recordBytes, runsOn, runsTable, secondsOf, type Writer } from './write-runs.ts';

/** Four writers with five requests each then offer more than a leader may have on the way to a follower. */
const batchBytes = 1_000_000;
const topic = { name: 'distant', partitions: 1, isSynced: true };

export const distantNodesScenario = (revision: string): Scenario => ({
  name: 'distant-nodes',
  about: `one partition with three replicas and a round trip of 30 ms between the nodes, beside the commit ${revision}`,
  run: (context) => withProgram('loads/write-topic.ts', (writer) => compare(context, writer, revision)),
});

async function compare({ options }: BenchContext, writer: Program, revision: string): Promise<ScenarioResult> {
  const version = await findVersion(revision);
  if ('missing' in version) throw new Error(`${version.missing}: name one that \`git log\` shows`);
  const { roundTripMs = 30 } = options;
  const folder = makeFolder('distant');
  const proxies: DelayingProxy[] = [];
  const inFrontOf = async (port: number): Promise<number> => {
    const proxy = await delayingProxy(port, roundTripMs);
    proxies.push(proxy);
    return proxy.port;
  };
  const write: Writer = (_to, load) =>
    writer.call<LoadOutcome>({ ...load, batchBytes, recordBytes } satisfies WriteLoad);
  try {
    const other = await ottlaCluster(join(folder, 'other'), { nodes: 3, program: version.found, inFrontOf });
    const ours = await ottlaCluster(join(folder, 'ours'), { nodes: 3, inFrontOf });
    const runs = await whileRunning([other, ours], async () => {
      const runOther = await runsOn(other, topic, write);
      const runOurs = await runsOn(ours, topic, write);
      return inTurn(
        options.pairs,
        () => runOther(secondsOf(options)),
        () => runOurs(secondsOf(options)),
      );
    });
    if (proxies.filter((proxy) => proxy.inFlightBytesMax() > batchBytes / 10).length < 2)
      throw new Error('the records of a cluster have not passed its proxies');
    return {
      ...nothing,
      measures: [
        { name: 'throughput', unit: `of ${revision}`, value: ratioOf(runs, 'mbPerSecond'), wanted: '>= 0.95' },
      ],
      tables: [runsTable(`A round trip of ${roundTripMs} ms`, { [revision]: runs.first, 'this build': runs.second })],
    };
  } finally {
    for (const proxy of proxies) proxy.close();
    removeFolder(folder);
  }
}
