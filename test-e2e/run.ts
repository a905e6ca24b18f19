/**
 * Runs end-to-end suites by name: `run.ts [suite …]` or `run.ts --except suite …`. Without names, runs most of them. `--all-except`
 * also runs those that otherwise run only by name. The exit code is 1 if a problem was found.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startNodeProcess } from './lib/node-process.ts';
import { relaxPolls } from './lib/processes.ts';
import { type Found, findProcessFiles, findProgram, findSpace, skip } from './lib/requirements.ts';
import { firstSeed, scale, settingProblems, sized, takeFilterProblems } from './lib/settings.ts';
import { summaryOf, type Verdict } from './lib/verdict.ts';

interface Addresses {
  readonly kafka: string;
  readonly grpc: string;
}

/** 1 GiB, unless the run is scaled. */
const bigLogGigabytes = scale;
/** The free space that the suite needs, relative to the log. */
const bigLogSpaceFactor = 2.2;

/**
 * Every suite returns its problems. Measured times go through `tooSlow`. A suite is imported when it runs: to load all of them
 * takes longer than many of them run.
 */
const suites: Record<string, () => Promise<string[] | Verdict>> = {
  'node-clients': async () => {
    const { runNodeMatrix, matrixFlags } = await import('./suites/clients.ts');
    return onNode(async (listeners) => counted(await runNodeMatrix(listeners)), matrixFlags);
  },
  start: async () => (await import('./suites/start.ts')).runStart(),
  install: async () => (await import('./suites/install.ts')).runInstall(),
  'thin-client': async () => (await import('./suites/thin-client.ts')).runThinClient(),
  platforms: async () => (await import('./suites/platforms.ts')).runPlatforms(),
  released: async () => (await import('./suites/released.ts')).runReleased(),
  'released-connectors': async () => (await import('./suites/released-connectors.ts')).runReleasedConnectors(),
  'released-journal': async () => (await import('./suites/released-journal.ts')).runReleasedJournal(),
  clients: async () => {
    const { runFullMatrix, matrixFlags } = await import('./suites/clients.ts');
    return onNode(async (listeners) => counted(await runFullMatrix(listeners)), matrixFlags);
  },
  'python-grpc': async () => {
    const { runPythonGrpc } = await import('./suites/python-grpc.ts');
    return onNode(({ grpc }) => runPythonGrpc(grpc));
  },
  schemas: async () => (await import('./suites/schemas.ts')).runSchemas(),
  'group-tool': async () => onNode((await import('./suites/group-tool.ts')).runGroupTool),
  'share-java': async () => onNode((await import('./queues/kafka-clients.ts')).runJava),
  'share-failover': async () => (await import('./queues/kafka-clients.ts')).runJavaFailover(sized(40_000)),
  'share-go': async () => {
    const { runFranzGo } = await import('./queues/kafka-clients.ts');
    return onNode((listeners) => runFranzGo(listeners, sized(100_000, 5_000)));
  },
  'queue-crashes': async () => (await import('./queues/crashes.ts')).runCrashes(sized(6, 1)),
  'queue-delays': async () => (await import('./queues/delays.ts')).runDelays(sized(5_000_000, 100_000)),
  'beside-bullmq': async () => {
    const { runBesideBullMq } = await import('./suites/beside-bullmq.ts');
    return ifFound(await findProgram('redis-server', 'redis-server'), () =>
      onNode(({ grpc }) => runBesideBullMq(grpc)),
    );
  },
  nestjs: async () => {
    const { runNestJs } = await import('./suites/nestjs.ts');
    return onNode(({ grpc }) => runNestJs(grpc));
  },
  nextjs: async () => (await import('./suites/nextjs.ts')).runNextJs(),
  keys: async () => (await import('./suites/keys.ts')).runKeys(),
  transfers: async () => (await import('./suites/transfers.ts')).runTransfers(),
  'transfers-upgrade': async () => (await import('./suites/transfers-upgrade.ts')).runTransfersUpgrade(),
  combinations: async () => (await import('./suites/combinations.ts')).runCombinations(),
  mirror: async () => (await import('./suites/mirror.ts')).runMirror(),
  peers: async () => (await import('./suites/peers.ts')).runPeers(),
  'mirror-maker': async () => (await import('./suites/mirror-maker.ts')).runMirrorMaker(),
  groups: async () => {
    const { runGroups, groupFlags } = await import('./suites/groups.ts');
    return onNode(runGroups, groupFlags);
  },
  logins: async () => (await import('./suites/logins.ts')).runLogins(),
  console: async () =>
    ifFound(await findProgram('chromium', 'chromium'), (await import('./suites/console.ts')).runConsole),
  faults: async () => (await import('./suites/faults.ts')).runFaults(),
  hostile: async () => ifFound(findProcessFiles(), (await import('./suites/hostile.ts')).runHostile),
  'hostile-bytes': async () => (await import('./suites/hostile-bytes.ts')).runHostileBytes(),
  'beside-kafka': async () =>
    (await import('./suites/beside-kafka.ts')).runBesideKafka({
      firstSeed,
      requests: sized(3_000, 200),
      hasAcls: false,
    }),
  'beside-kafka-acls': async () =>
    (await import('./suites/beside-kafka.ts')).runBesideKafka({ firstSeed, requests: sized(600, 200), hasAcls: true }),
  'kafka-definitions': async () => (await import('./suites/kafka-definitions.ts')).runKafkaDefinitions(),
  'acl-tool': async () => {
    const { runAclTool, aclToolFlags } = await import('./suites/acl-tool.ts');
    return onNode(runAclTool, aclToolFlags);
  },
  'avro-verdicts': async () => (await import('./suites/avro-verdicts.ts')).runAvroVerdicts(),
  converters: async () => (await import('./suites/converters.ts')).runConverters(),
  mongodb: async () => (await import('./suites/mongodb.ts')).runMongodb(),
  limits: async () => ifFound(findProcessFiles(), (await import('./suites/limits.ts')).runLimits),
  kill: async () => (await import('./suites/kill-node.ts')).runKill(),
  cluster: async () => (await import('./suites/cluster.ts')).runCluster(),
  replication: async () => (await import('./suites/replication.ts')).runReplication(),
  transactions: async () => (await import('./suites/transactions.ts')).runTransactions(),
  'postgres-offsets': async () => onNode((await import('./suites/postgres-offsets.ts')).runPostgresOffsets),
  outbox: async () => (await import('./suites/outbox.ts')).runOutbox(),
  'sql-connectors': async () => (await import('./suites/sql-connectors.ts')).runSqlConnectors(),
  'sql-crashes': async () => (await import('./suites/sql-crashes.ts')).runSqlCrashes(),
  'beside-debezium': async () => (await import('./suites/beside-debezium.ts')).runBesideDebezium(),
  connect: async () => {
    const { runConnect } = await import('./suites/connect.ts');
    const { shortSessionFlags } = await import('./lib/connect-worker.ts');
    return onNode(({ grpc }) => runConnect(grpc), shortSessionFlags);
  },
  'connect-rest': async () => onNode((await import('./suites/connect-rest.ts')).runConnectRest),
  'kafka-streams': async () => (await import('./suites/kafka-streams.ts')).runKafkaStreams(),
  deletion: async () => (await import('./suites/deletion.ts')).runDeletion(sized(50, 5)),
  'kafka-connect': async () => (await import('./suites/kafka-connect.ts')).runKafkaConnect(),
  tiers: async () => (await import('./suites/tiers.ts')).runTiers(sized(1024, 64)),
  restore: async () => (await import('./suites/restore.ts')).runRestore(),
  'connect-s3': async () => {
    const { runConnectS3 } = await import('./suites/connect-s3.ts');
    const { shortSessionFlags } = await import('./lib/connect-worker.ts');
    return onNode(({ grpc }) => runConnectS3(grpc, sized(30)), shortSessionFlags);
  },
  'connect-files': async () => {
    const { runConnectFiles } = await import('./suites/connect-files.ts');
    const { shortSessionFlags } = await import('./lib/connect-worker.ts');
    return onNode(runConnectFiles, shortSessionFlags);
  },
  flink: async () => (await import('./suites/flink.ts')).runFlink(),
  'stream-operators': async () => (await import('./suites/stream-operators.ts')).runStreamOperators(sized(300, 50)),
  'stream-crashes': async () => (await import('./suites/stream-crashes.ts')).runStreamCrashes(sized(2)),
  runbook: async () => (await import('./suites/runbook.ts')).runRunbook(),
  roles: async () => (await import('./suites/roles.ts')).runRoles(),
  moves: async () => (await import('./suites/moves.ts')).runMoves(),
  'hand-over': async () => (await import('./suites/hand-over.ts')).runHandOver(),
  brokers: async () => (await import('./suites/brokers.ts')).runBrokers(),
  'hung-disk': async () => (await import('./suites/hung-disk.ts')).runHungDisk(),
  counts: async () => (await import('./suites/counts.ts')).runCounts(),
  stops: async () => (await import('./suites/stops.ts')).runStops(),
  stalls: async () => (await import('./suites/stalls.ts')).runStalls(),
  upgrade: async () => (await import('./suites/upgrade.ts')).runUpgrade(),
  secure: async () => (await import('./suites/secure.ts')).runSecure(),
  'secure-compose': async () => (await import('./suites/secure-compose.ts')).runSecureCompose(),
  'foreign-pages': async () =>
    ifFound(await findProgram('chromium', 'chromium'), (await import('./suites/foreign-pages.ts')).runForeignPages),
  'live-pages': async () =>
    ifFound(await findProgram('chromium', 'chromium'), (await import('./suites/live-pages.ts')).runLivePages),
  'tls-scan': async () =>
    ifFound(await findProgram('testssl', 'testssl.sh'), (await import('./suites/tls-scan.ts')).runTlsScan),
  image: async () => ifFound(await findProgram('kcat', 'kcat'), (await import('./suites/image.ts')).runImage),
  publish: async () =>
    ifFound(await findProgram('docker-registry', 'docker-registry'), (await import('./suites/publish.ts')).runPublish),
  kubernetes: async () => (await import('./suites/kubernetes.ts')).runKubernetes(),
  frozen: async () => (await import('./suites/frozen.ts')).runFrozen(),
  histories: async () => (await import('./suites/histories.ts')).runHistories(),
  chaos: async () => (await import('./suites/chaos.ts')).runChaos(),
  'big-log': async () => {
    const { runBigLog } = await import('./suites/big-log.ts');
    return ifFound(findSpace(bigLogGigabytes * bigLogSpaceFactor), () => runBigLog(bigLogGigabytes));
  },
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
if (process.env['OTTLA_E2E_JUDGE_TIMES'] !== '1') relaxPolls();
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
