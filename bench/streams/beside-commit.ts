/** The CPU for a record of the page views, beside the Streams of another commit. Both builds use one node of this one. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { program as ownProgram } from '../../test-e2e/support/node-process.ts';
import { findVersion } from '../../test-e2e/support/programs/earlier-version.ts';
import { type BenchNode, withNode } from '../lib/nodes.ts';
import { inTurn } from '../lib/pace.ts';
import { ratiosOf, spreadOf } from '../lib/statistics.ts';
import { type Measure, nothing } from '../report/result.ts';
import type { BenchContext, Scenario } from '../scenarios/scenario.ts';
import { type Engine, ourCommand, withEngine } from './engines.ts';
import { labels, queries, runBacklog, writeBacklog } from './page-views.ts';

export const streamsCommitScenario = (revision: string): Scenario => ({
  name: 'streams-cpu',
  about: `the CPU for a record of a map, a count and a join, beside the commit ${revision}`,
  run: async (context) => {
    const version = await findVersion(revision);
    if ('missing' in version) throw new Error(`${version.missing}: name one that \`git log\` shows`);
    const onNode = (node: BenchNode): Promise<Measure[]> =>
      withEngine(commandOf(node, version.found), (other) =>
        withEngine(commandOf(node, ownProgram), (ours) => compare(context, node, revision, { other, ours })),
      );
    return { ...nothing, measures: await withNode(onNode, ['--set', 'group.initial.rebalance.delay.ms=0']) };
  },
});

function commandOf(node: BenchNode, program: string): string[] {
  return [...ourCommand(node), pathToFileURL(join(program, '../../../../../dist/streams.js')).href];
}

async function compare(
  { options, progress }: BenchContext,
  node: BenchNode,
  revision: string,
  engines: Readonly<Record<'other' | 'ours', Engine>>,
): Promise<Measure[]> {
  const views = await writeBacklog(node, options.quick ? 1_000 : 50_000);
  const measures: Measure[] = [];
  for (const query of queries) {
    progress(labels[query]);
    let runs = 0;
    const cpuUsOf = async (engine: Engine): Promise<number> => {
      runs += 1;
      const run = { application: `${query}-${runs}`, query, isWarmUp: runs <= 2 };
      return (await runBacklog(node, engine, views, run)).cpuUs;
    };
    const { first, second } = await inTurn(
      options.quick ? 1 : options.pairs,
      () => cpuUsOf(engines.other),
      () => cpuUsOf(engines.ours),
    );
    const name = `${labels[query]}: CPU per record`;
    measures.push(
      { name: `${name}, ${revision}`, unit: 'µs', value: spreadOf(first) },
      { name: `${name}, this build`, unit: 'µs', value: spreadOf(second) },
      { name, unit: `of ${revision}`, value: ratiosOf(second, first), wanted: '<= 1.05' },
    );
  }
  return measures;
}
