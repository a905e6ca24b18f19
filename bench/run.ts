/** The benchmarks: runs scenarios by name, prints the results, and writes JSON. See README.md. */
import { writeFileSync } from 'node:fs';
import { connectScenario } from './connect/connect.ts';
import { searchScenario } from './connect/search.ts';
import { deployedCommitScenario } from './deployed/beside-commit.ts';
import { deployedScenario } from './deployed/beside-kafka.ts';
import { productionScenario } from './deployed/production.ts';
import { sdkZstdTlsScenario } from './deployed/sdk-beside-commit.ts';
import { isolationScenario } from './isolation/beside-idle.ts';
import { kafkaIsolationScenario } from './isolation/beside-kafka.ts';
import { cleanUpAtEnd } from './lib/cleanup.ts';
import { describeMachine } from './lib/machine.ts';
import { type BenchOptions, readOptions, usage } from './lib/options.ts';
import { manyServicesCommitScenario, manyServicesScenario } from './many-services/many-services.ts';
import { runPublished } from './published/run-published.ts';
import { currentCommit } from './report/commit.ts';
import type { BenchRun } from './report/result.ts';
import { resultText } from './report/text.ts';
import { applicationScenario } from './scenarios/application.ts';
import { balancerScenario } from './scenarios/balancer.ts';
import { failoverScenario } from './scenarios/failover.ts';
import { keysScenario } from './scenarios/keys.ts';
import { liveScenario } from './scenarios/live.ts';
import { routesScenario } from './scenarios/routes.ts';
import type { Scenario } from './scenarios/scenario.ts';
import { sdkScenario } from './scenarios/sdk.ts';
import { soakPartsScenario } from './scenarios/soak-parts.ts';
import { standbyScenario } from './scenarios/standby.ts';
import { startScenario } from './scenarios/start.ts';
import { tiersScenario } from './scenarios/tiers.ts';
import { embeddedScenario } from './small-application/embedded.ts';
import { smallApplicationScenario } from './small-application/small-application.ts';
import { stepsScenario } from './steps/steps.ts';
import { streamsCommitScenario } from './streams/beside-commit.ts';
import { streamKeysScenario, streamsScenario } from './streams/streams.ts';
import { commitScenario } from './versus/commit-scenario.ts';
import { commitSdkScenario } from './versus/commit-sdk.ts';
import { etcdScenario } from './versus/etcd/etcd-scenario.ts';
import { besideOneNode, besideThreeNodes } from './versus/kafka-scenario.ts';
import { mirrorScenario } from './versus/mirror.ts';
import { queuesScenario } from './versus/queues.ts';
import { sizingScenario } from './versus/sizing.ts';
import { replicatedWritesScenario } from './write-path/beside-commit.ts';
import { manyPartitionsScenario } from './write-path/beside-kafka.ts';
import { brokersScenario } from './write-path/brokers.ts';
import { distantNodesScenario } from './write-path/distant-nodes.ts';
import { steadyWritesScenario } from './write-path/steady-writes.ts';

const scenarios: readonly Scenario[] = [
  isolationScenario,
  startScenario,
  keysScenario,
  sdkScenario,
  applicationScenario,
  liveScenario,
  failoverScenario,
  balancerScenario,
  sizingScenario,
  brokersScenario,
  streamsScenario,
  streamKeysScenario,
  connectScenario,
  searchScenario,
  routesScenario,
  mirrorScenario,
  standbyScenario,
  queuesScenario,
  stepsScenario,
  smallApplicationScenario,
  embeddedScenario,
  tiersScenario,
  soakPartsScenario,
];

/** The scenarios of a command without a name. They need no other program than kcat and Redis. */
const basic: readonly Scenario[] = [
  isolationScenario,
  failoverScenario,
  sizingScenario,
  brokersScenario,
  queuesScenario,
];

cleanUpAtEnd();
process.exit(await main(process.argv.slice(2)));

async function main(parameters: readonly string[]): Promise<number> {
  try {
    const options = readOptions(parameters);
    if (options.help) {
      console.log(
        `${usage}\n\nScenarios:\n${scenarios.map(({ name, about }) => `  ${name.padEnd(12)} ${about}`).join('\n')}`,
      );
      return 0;
    }
    if (options.published) return await runPublished(options);
    return await runAll(choose(options), options);
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    return 2;
  }
}

function choose(options: BenchOptions): readonly Scenario[] {
  const offered = offeredWith(options);
  const nameOf = ({ name, part }: Scenario): string => part ?? name;
  const known = offered.map(nameOf);
  const unknown = options.names.filter((name) => !known.includes(name));
  if (unknown.length > 0) throw new Error(`there is no ${unknown.join(', ')} here: one of ${known.join(', ')}`);
  if (options.names.length === 0) return offered === scenarios ? basic : offered;
  return offered.filter((scenario) => options.names.includes(nameOf(scenario)));
}

function offeredWith({ versus, versusCommit, nodes }: BenchOptions): readonly Scenario[] {
  if (nodes !== 1 && (nodes !== 3 || versus !== 'kafka')) throw new Error('--nodes is 3, and needs --vs kafka');
  if (versus === undefined)
    return versusCommit === undefined
      ? scenarios
      : [
          commitScenario(versusCommit),
          replicatedWritesScenario(versusCommit),
          steadyWritesScenario(versusCommit),
          distantNodesScenario(versusCommit),
          manyServicesCommitScenario(versusCommit),
          commitSdkScenario(versusCommit),
          deployedCommitScenario(versusCommit),
          sdkZstdTlsScenario(versusCommit),
          streamsCommitScenario(versusCommit),
        ];
  if (versusCommit !== undefined) throw new Error('--vs and --vs-commit exclude each other: run one after the other');
  if (versus === 'kafka')
    return nodes === 3
      ? [productionScenario, ...besideThreeNodes, manyServicesScenario]
      : [...besideOneNode, deployedScenario, manyPartitionsScenario, kafkaIsolationScenario];
  if (versus === 'etcd') return [etcdScenario];
  throw new Error(`--vs must be kafka or etcd, not ${versus}; --vs-commit compares with a commit`);
}

async function runAll(chosen: readonly Scenario[], options: BenchOptions): Promise<number> {
  const machine = describeMachine();
  const commit = currentCommit();
  const found: BenchRun['scenarios'][number][] = [];
  const failed: string[] = [];
  console.log(
    Object.entries({ ...machine, commit })
      .map(([name, value]) => `${name}: ${value}`)
      .join('\n'),
  );
  for (const scenario of chosen) {
    console.log(`\n== ${scenario.name}: ${scenario.about}`);
    const { name, part, peer } = scenario;
    const started = performance.now();
    try {
      const result = await scenario.run({ options, progress: (line) => console.log(`  … ${line}`) });
      const seconds = (performance.now() - started) / 1_000;
      found.push({ name, part, peer, seconds, result });
      console.log(`\n${resultText(result)}\n\n${scenario.name}: ${seconds.toFixed(0)} s`);
    } catch (error) {
      failed.push(scenario.name);
      console.error(
        `FAIL ${scenario.name}: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`,
      );
    }
  }
  const run: BenchRun = {
    version: 2,
    startedAt: new Date().toISOString(),
    quick: options.quick,
    commit,
    machine,
    options,
    scenarios: found,
  };
  if (options.json !== undefined) writeFileSync(options.json, `${JSON.stringify(run, null, 2)}\n`);
  if (options.quick) console.log('\nThis was --quick: it tests that everything runs. Its figures are meaningless.');
  if (failed.length > 0) console.error(`\nfailed: ${failed.join(', ')}`);
  return failed.length === 0 ? 0 : 1;
}
