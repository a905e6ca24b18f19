/**
 * Runs end-to-end suites by name: `run.ts [suite …]` or `run.ts --except suite …`. Without names, runs most of them. `--all-except`
 * also runs those that otherwise run only by name. The exit code is 1 if a problem was found.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { shortSessionFlags } from './lib/connect-worker.ts';
import { startNodeProcess } from './lib/node-process.ts';
import { type Found, findProcessFiles, findProgram, findSpace, skip } from './lib/requirements.ts';
import { firstSeed, scale, settingProblems, sized, takeFilterProblems } from './lib/settings.ts';
import { summaryOf, type Verdict } from './lib/verdict.ts';
import { runCrashes as runQueueCrashes } from './queues/crashes.ts';
import { runDelays } from './queues/delays.ts';
import { runFranzGo, runJava, runJavaFailover } from './queues/kafka-clients.ts';
import { aclToolFlags, runAclTool } from './suites/acl-tool.ts';
import { runAvroVerdicts } from './suites/avro-verdicts.ts';
import { runBesideDebezium } from './suites/beside-debezium.ts';
import { runBesideKafka } from './suites/beside-kafka.ts';
import { runBigLog } from './suites/big-log.ts';
import { runChaos } from './suites/chaos.ts';
import { matrixFlags, runFullMatrix, runNodeMatrix } from './suites/clients.ts';
import { runCluster } from './suites/cluster.ts';
import { runConnect } from './suites/connect.ts';
import { runConnectFiles } from './suites/connect-files.ts';
import { runConnectRest } from './suites/connect-rest.ts';
import { runConnectS3 } from './suites/connect-s3.ts';
import { runConsole } from './suites/console.ts';
import { runConverters } from './suites/converters.ts';
import { runDeletion } from './suites/deletion.ts';
import { runFaults } from './suites/faults.ts';
import { runFlink } from './suites/flink.ts';
import { runForeignPages } from './suites/foreign-pages.ts';
import { runFrozen } from './suites/frozen.ts';
import { runGroupTool } from './suites/group-tool.ts';
import { groupFlags, runGroups } from './suites/groups.ts';
import { runHandOver } from './suites/hand-over.ts';
import { runHistories } from './suites/histories.ts';
import { runHostile } from './suites/hostile.ts';
import { runHostileBytes } from './suites/hostile-bytes.ts';
import { runHungDisk } from './suites/hung-disk.ts';
import { runInstall } from './suites/install.ts';
import { runKafkaConnect } from './suites/kafka-connect.ts';
import { runKafkaDefinitions } from './suites/kafka-definitions.ts';
import { runKafkaStreams } from './suites/kafka-streams.ts';
import { runKill } from './suites/kill-node.ts';
import { runKubernetes } from './suites/kubernetes.ts';
import { runLimits } from './suites/limits.ts';
import { runLogins } from './suites/logins.ts';
import { runMirrorMaker } from './suites/mirror-maker.ts';
import { runMongodb } from './suites/mongodb.ts';
import { runMoves } from './suites/moves.ts';
import { runPeers } from './suites/peers.ts';
import { runPostgresOffsets } from './suites/postgres-offsets.ts';
import { runPythonGrpc } from './suites/python-grpc.ts';
import { runReleased } from './suites/released.ts';
import { runReleasedConnectors } from './suites/released-connectors.ts';
import { runReplication } from './suites/replication.ts';
import { runRestore } from './suites/restore.ts';
import { runRoles } from './suites/roles.ts';
import { runRunbook } from './suites/runbook.ts';
import { runSchemas } from './suites/schemas.ts';
import { runSecure } from './suites/secure.ts';
import { runSecureCompose } from './suites/secure-compose.ts';
import { runSqlConnectors } from './suites/sql-connectors.ts';
import { runSqlCrashes } from './suites/sql-crashes.ts';
import { runStalls } from './suites/stalls.ts';
import { runStart } from './suites/start.ts';
import { runStops } from './suites/stops.ts';
import { runStreamCrashes } from './suites/stream-crashes.ts';
import { runStreamOperators } from './suites/stream-operators.ts';
import { runTiers } from './suites/tiers.ts';
import { runTlsScan } from './suites/tls-scan.ts';
import { runTransactions } from './suites/transactions.ts';
import { runUpgrade } from './suites/upgrade.ts';

interface Addresses {
  readonly kafka: string;
  readonly grpc: string;
}

/** 1 GiB, unless the run is scaled. */
const bigLogGigabytes = scale;
/** The free space that the suite needs, relative to the log. */
const bigLogSpaceFactor = 2.2;

/** Every suite returns its problems. Measured times go through `tooSlow`. */
const suites: Record<string, () => Promise<string[] | Verdict>> = {
  'node-clients': () => onNode(async (listeners) => counted(await runNodeMatrix(listeners)), matrixFlags),
  start: runStart,
  install: runInstall,
  released: runReleased,
  'released-connectors': runReleasedConnectors,
  clients: () => onNode(async (listeners) => counted(await runFullMatrix(listeners)), matrixFlags),
  'python-grpc': () => onNode(({ grpc }) => runPythonGrpc(grpc)),
  schemas: runSchemas,
  'group-tool': () => onNode(runGroupTool),
  'share-java': () => onNode(runJava),
  'share-failover': () => runJavaFailover(sized(40_000)),
  'share-go': () => onNode((listeners) => runFranzGo(listeners, sized(100_000, 5_000))),
  'queue-crashes': () => runQueueCrashes(sized(6, 1)),
  'queue-delays': () => runDelays(sized(5_000_000, 100_000)),
  peers: runPeers,
  'mirror-maker': runMirrorMaker,
  groups: () => onNode(runGroups, groupFlags),
  logins: runLogins,
  console: async () => ifFound(await findProgram('chromium', 'chromium'), runConsole),
  faults: runFaults,
  hostile: () => ifFound(findProcessFiles(), runHostile),
  'hostile-bytes': runHostileBytes,
  'beside-kafka': () => runBesideKafka({ firstSeed, requests: sized(3_000, 200), hasAcls: false }),
  'beside-kafka-acls': () => runBesideKafka({ firstSeed, requests: sized(600, 200), hasAcls: true }),
  'kafka-definitions': runKafkaDefinitions,
  'acl-tool': () => onNode(runAclTool, aclToolFlags),
  'avro-verdicts': runAvroVerdicts,
  converters: runConverters,
  mongodb: runMongodb,
  limits: () => ifFound(findProcessFiles(), runLimits),
  kill: runKill,
  cluster: runCluster,
  replication: runReplication,
  transactions: runTransactions,
  'postgres-offsets': () => onNode(runPostgresOffsets),
  'sql-connectors': runSqlConnectors,
  'sql-crashes': () => runSqlCrashes(),
  'beside-debezium': runBesideDebezium,
  connect: () => onNode(({ grpc }) => runConnect(grpc), shortSessionFlags),
  'connect-rest': () => onNode(runConnectRest),
  'kafka-streams': runKafkaStreams,
  deletion: () => runDeletion(sized(50, 5)),
  'kafka-connect': runKafkaConnect,
  tiers: () => runTiers(sized(5120, 64)),
  restore: runRestore,
  'connect-s3': () => onNode(({ grpc }) => runConnectS3(grpc, sized(30)), shortSessionFlags),
  'connect-files': () => onNode(runConnectFiles, shortSessionFlags),
  flink: runFlink,
  'stream-operators': () => runStreamOperators(sized(300, 50)),
  'stream-crashes': () => runStreamCrashes(sized(2)),
  runbook: runRunbook,
  roles: runRoles,
  moves: runMoves,
  'hand-over': runHandOver,
  'hung-disk': runHungDisk,
  stops: runStops,
  stalls: runStalls,
  upgrade: runUpgrade,
  secure: runSecure,
  'secure-compose': runSecureCompose,
  'foreign-pages': async () => ifFound(await findProgram('chromium', 'chromium'), runForeignPages),
  'tls-scan': async () => ifFound(await findProgram('testssl', 'testssl.sh'), runTlsScan),
  kubernetes: runKubernetes,
  frozen: runFrozen,
  histories: runHistories,
  chaos: runChaos,
  'big-log': () => ifFound(findSpace(bigLogGigabytes * bigLogSpaceFactor), () => runBigLog(bigLogGigabytes)),
};

/** Run only by name: `clients` includes the first one, and the others take long or need an idle machine. */
const runByNameOnly: readonly string[] = [
  'node-clients',
  'stalls',
  'stops',
  'kafka-streams',
  'kafka-connect',
  'flink',
  'connect-rest',
  'tls-scan',
  'beside-debezium',
];

// The suites end their processes and containers at the event `exit`, which a signal alone does not cause.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1));
const wrongSettings = settingProblems();
for (const problem of wrongSettings) console.error(`WRONG ${problem}`);
if (wrongSettings.length > 0) process.exit(2);
process.exit((await runSuites(process.argv.slice(2))) ? 0 : 1);

function chosenBy(parameters: readonly string[]): readonly string[] {
  const [first = '--except', ...others] = parameters;
  if (first !== '--except' && first !== '--all-except') return parameters;
  const unknown = others.filter((name) => !(name in suites));
  if (unknown.length > 0)
    throw new Error(`${first} has no suite ${unknown.join(', ')}: ${Object.keys(suites).join(', ')}`);
  const leftOut = first === '--except' ? [...others, ...runByNameOnly] : others;
  return Object.keys(suites).filter((name) => !leftOut.includes(name));
}

async function runSuites(parameters: readonly string[]): Promise<boolean> {
  const chosen = chosenBy(parameters);
  const results: string[] = [];
  let passed = true;
  for (const name of chosen) {
    const started = performance.now();
    console.log(`\n== ${name}`);
    const found = await runSuite(name);
    const verdict = { ...found, problems: [...found.problems, ...takeFilterProblems(name)] };
    for (const problem of verdict.notEvaluated) console.log(`NOT JUDGED ${problem}`);
    for (const problem of verdict.problems) console.error(`WRONG ${problem}`);
    passed &&= verdict.problems.length === 0;
    results.push(summaryOf(name, verdict, (performance.now() - started) / 1000));
    console.log(results.at(-1));
  }
  console.log(`\n${results.join('\n')}`);
  return passed;
}

async function runSuite(name: string): Promise<Verdict> {
  const suite = suites[name];
  if (suite === undefined) return failed(`no suite is named ${name}: one of ${Object.keys(suites).join(', ')}`);
  try {
    const found = await suite();
    return Array.isArray(found) ? { problems: found, notEvaluated: [] } : found;
  } catch (error) {
    return failed(error instanceof Error ? (error.stack ?? error.message) : String(error));
  }
}

/** Runs a suite, or prints why it cannot run on this machine. */
function ifFound(required: Found<string>, run: () => Promise<string[] | Verdict>): Promise<string[] | Verdict> {
  if ('found' in required) return run();
  skip(required.missing);
  return Promise.resolve([]);
}

function failed(problem: string): Verdict {
  return { problems: [problem], notEvaluated: [] };
}

/** Runs a function with its own node in its own directory. */
async function onNode<Found>(
  use: (listeners: Addresses) => Promise<Found>,
  flags: readonly string[] = [],
): Promise<Found> {
  const dataDir = mkdtempSync(join(tmpdir(), 'ottla-e2e-'));
  try {
    const node = await startNodeProcess({ dataDir, flags });
    try {
      return await use({ kafka: `127.0.0.1:${node.ports.kafka}`, grpc: `127.0.0.1:${node.ports.grpc}` });
    } finally {
      await node.stop();
    }
  } finally {
    rmSync(dataDir, { recursive: true, force: true });
  }
}

function counted(problems: number): string[] {
  return problems === 0 ? [] : [`${problems} differences, named above`];
}
