/**
 * The parts of both tiers. They start in the order of `shortParts` or `fullParts`. Seeds are fixed, and deadlines have a wide margin. So suites, which
 * mostly wait, run beside each other and beside a part that computes.
 */

import { readdirSync } from 'node:fs';
import { root } from '../scripts/run.mjs';

/**
 * How much can be in use at a time. In the full tier, a part that computes takes one of the two slots for suites. With more at once, the
 * steady loads of the suites starve the nodes on two cores, and cases time out. A part in the `background` gets the time that they leave.
 */
export const capacity = { computing: 1, suites: 2, waiting: 1, engine: 1, background: 1 };

const onlySuite = { suites: Infinity, waiting: 1 };
const alone = { computing: 1, ...onlySuite };
/** The time of `npm test` is a promise, so it is measured without simulations beside it. */
const wholeMachine = { ...alone, background: Infinity };
const computing = { computing: 1 };
/** A slot of its own for suites that use less than a third of a processor. */
const waiting = { waiting: 1 };
/** Only for work on virtual time, which has no timeouts. */
const background = { background: 1 };

/** What the tests of the packages need. */
const testNeeds = 'kubectl';

const suiteFiles = readdirSync(`${root}/test-e2e`, { recursive: true }).filter((path) => path.endsWith('.test.ts'));

/** The files of the suites that no part has named yet. */
const unnamed = new Set(suiteFiles);

const words = (text) => text.split(' ').filter((word) => word !== '');

/** `needs` has names of needs.mjs. */
function part(name, command, { needs = '', uses = { suites: 1 } } = {}) {
  return { name, command, needs: words(needs), uses: words(needs).includes('image') ? { ...uses, engine: 1 } : uses };
}

/** `paths` are below test-e2e/: test files without `.test.ts`, or folders with a slash at the end. */
function filesOf(paths) {
  return words(paths).flatMap((path) => {
    const files = suiteFiles.filter((file) =>
      path.endsWith('/') ? file.startsWith(path) : file === `${path}.test.ts`,
    );
    if (files.length === 0) throw new Error(`.ci/parts.mjs names ${path}, but test-e2e/ has no such suite`);
    return files;
  });
}

function e2e(name, files, size, options) {
  const run = `OTTLA_E2E_SIZE=${size} node_modules/.bin/vitest run --config test-e2e/vitest.config.ts`;
  const reports = `--reporter=verbose --reporter=junit --outputFile=.cache/ci/junit/${name}.xml`;
  const command = [run, reports, ...files.map((file) => `test-e2e/${file}`)].join(' ');
  return { ...part(name, command, options), reportsSkips: true };
}

/** Runs suites in their full size. */
function suites(name, paths, options) {
  const files = filesOf(paths);
  for (const file of files) unnamed.delete(file);
  return e2e(name, files, 'full', options);
}

/** Marks a part of the short tier whose cases a further part runs too, in full size. The full tier runs only the latter. */
const excerpt = (short) => ({ ...short, isExcerpt: true });

/** In a small run, each suite chooses its own amounts and cases. */
const small = (name, paths, options) => excerpt(e2e(name, filesOf(paths), 'small', options));

/** For a suite with fixed ports, which a connection of another suite could take. It has only a loopback interface. */
const inOwnNetwork = (one) => ({ ...one, command: `unshare --net sh -ec 'ip link set lo up; ${one.command}'` });

const kubernetesNeeds = 'control-plane kubelet helm image minio releases';

/** Runs a suite beside a new Kubernetes cluster. It takes one slot for Kubernetes, and one for the pods. */
function onKubernetes(name) {
  const one = suites(name, `deploy/kubernetes/${name}`, { needs: kubernetesNeeds, uses: { suites: 2 } });
  return { ...one, command: `node --import tsx test-e2e/deploy/kubernetes/cluster/main.ts env ${one.command}` };
}

/** The run has built everything before its first part. */
const vitest = 'node_modules/.bin/vitest run --mode built';
const slowTests = `${vitest} --project slow --project unfrozen --maxWorkers=2`;

/** `pinned` are seeds that have found a fault. Remove one when it no longer fails without the fix. */
function simulation(scenario, seeds, pinned = []) {
  const runs = [`--seeds ${seeds}`, ...pinned.map((seed) => `--seed ${seed}`), '--plant all'];
  const commands = runs.map((flags) => `npm run -s simulate -- --scenario ${scenario} ${flags}`);
  return part(`simulate-${scenario}`, commands.join('; '), { uses: background });
}

/** 100 nodes share one heap. Without the last flag, their buffers make V8 collect all of it again and again. */
function atScale() {
  const heap = '--max-old-space-size=8192 --max-semi-space-size=256 --external-memory-accounted-in-global-limit';
  const command = `node ${heap} packages/programs/simulator/dist/main.js --scenario scale --seed 1`;
  return part('simulate-scale', command, { uses: background });
}

function underWindowsRules() {
  const files = [...logCrashTests, 'packages/broker/log/test/key-index.', 'packages/broker/log/test/log-manager.'];
  const commands = [
    'export OTTLA_TEST_WINDOWS=1',
    `nice ${vitest} --maxWorkers=1 ${files.join(' ')}`,
    'nice npm run -s simulate -- --seeds 1-20',
    ...['cluster', 'deletion', 'keys', 'tiers'].map(
      (name) => `nice npm run -s simulate -- --scenario ${name} --seeds 1-2`,
    ),
  ];
  return part('windows-rules', commands.join('; '), { uses: computing });
}

/** Each series runs in one process. `--workers 2` starts up to 16, each of which loads and optimises the code again. */
const fixedSeeds = [
  '--seeds 1-50',
  '--seed 463649793',
  '--seed 563087765',
  '--scenario raft --seeds 1-200',
  '--scenario metadata --seeds 1-20',
  // FAULT-912.
  '--scenario metadata --seed 1346492643',
];

const simulate = (options) => `nice npm run -s simulate -- ${options}`;

/** The tests that cut the power at each write, sync and rename of the log. */
const logCrashTests = ['crash', 'compaction-crash', 'journal-crash', 'kill-then-power'].map(
  (name) => `packages/broker/log/test/${name}.`,
);

/** The short tier must end within 20 minutes on two slow cores, from a fresh clone. Everything else belongs to the full tier. */
export const shortParts = [
  part('test', 'npm test', { needs: testNeeds, uses: wholeMachine }),
  part('lint', 'nice npm run -s lint', { uses: computing }),
  part('typecheck', 'nice npm run -s typecheck', { uses: computing }),
  part('api', 'nice node scripts/api-report.mjs --check', { uses: computing }),
  excerpt(part('released-types', `nice ${vitest} scripts/released-types`, { uses: computing })),
  excerpt(part('fake-timers', `nice ${vitest} --project unfrozen fake-timers live-connections`, { uses: computing })),
  part('seeds', fixedSeeds.map(simulate).join('; '), { uses: computing }),
  excerpt(part('cluster-seeds', simulate('--scenario cluster --seeds 1-3'), { uses: computing })),
  excerpt(part('log-crashes', `nice ${vitest} --maxWorkers=1 ${logCrashTests.join(' ')}`, { uses: computing })),
  inOwnNetwork(small('small-released', 'operations/released/released', { needs: 'tools namespaces' })),
  small('small-upgrade', 'operations/upgrade/upgrade', { needs: 'last-release' }),
  small('small-install', 'deploy/install/install', { needs: 'kcat' }),
  small('small-kafka', 'compatibility/beside-kafka/beside-kafka', { needs: 'kafka' }),
  small('small-kill', 'durability/kill/', { needs: 'python' }),
];

/** What `--full` adds. */
const furtherParts = [
  part('slow', slowTests, { needs: testNeeds, uses: alone }),
  part('sim', `nice ${vitest} --project sim --maxWorkers=1`, { uses: computing }),
  part('fuzz', 'nice npm run -s fuzz -- --seed 1 --runs 2000', { uses: computing }),
  part('samples', `${vitest} --project docs --maxWorkers=1`, { needs: 'tools' }),
  part('released-samples', `OTTLA_TEST_RELEASED_MANUAL=1 ${vitest} examples/guides/samples`, { needs: 'tools' }),
  part('site', 'nice npm run -s docs', { uses: computing }),
  suites('counts', 'operations/footprint/counts', { needs: 'faults' }),
  suites('definitions', 'compatibility/kafka-definitions', { needs: 'kafka' }),
  suites('logins', 'security/logins/', { needs: 'kcat python kafka' }),
  suites('schemas', 'clients/schemas/schemas clients/grpc/', { needs: 'python go' }),
  suites('thin-client', 'deploy/install/thin-client'),
  part('searches', `${vitest} --project search --maxWorkers=100%`, { uses: alone }),
  atScale(),
  // FAULT-922.
  simulation('cluster', '1-16', [1637353614]),
  simulation('elections', '1-40'),
  simulation('growth', '1-300'),
  // FAULT-908.
  simulation('mistakes', '1-300', [445694589]),
  simulation('site-mistakes', '1-300'),
  simulation('transactions', '1-4'),
  simulation('schemas', '1-4'),
  // In that seed, a stored batch gets errors while later ones are acknowledged.
  simulation('queues', '1-16', [809568683]),
  // The second seed is for FAULT-906.
  part(
    'simulate-voters',
    ['--seeds 1-30', '--seed 1100079198']
      .map((flags) => `npm run -s simulate -- --scenario voters ${flags}`)
      .join('; '),
    { uses: background },
  ),
  // In the first seed, a node must set a sixth store aside. In the second, a voter waits for metadata that was set aside.
  simulation('metadata-restores', '1-40', [1851270629, 1303574412]),
  // FAULT-917. In the second seed, deleted segments leave no room for a replica.
  simulation('balancer', '1-16', [1452306180, 1321660509]),
  simulation('keys', '1-30'),
  simulation('transfers', '1-40', [948399685]),
  simulation('deletion', '1-16'),
  // FAULT-902, FAULT-903, two for FAULT-904, FAULT-914, a twin that must read from the bucket, FAULT-918, FAULT-920, a twin that must skip,
  // and FAULT-923.
  simulation(
    'tiers',
    '1-16',
    [32001054, 4035347, 31000008, 32001066, 2001496971, 1571466742, 927127104, 1005416580, 1027335276, 1701072549],
  ),
  // FAULT-901, FAULT-905 and FAULT-919.
  simulation('mirror', '1-40', [31000273, 1022926709, 792466852]),
  // FAULT-921.
  simulation('standby', '1-10', [663200642]),
  part('model', 'npm run -s model', { uses: background }),
  // Shows that the scenarios of the bench run and count right. No figure fails them.
  part('bench', 'npm run -s bench -- --quick', {
    needs: 'kcat redis',
    uses: computing,
  }),
  part('bench-commit', "npm run -s bench -- --quick --vs-commit HEAD commit sdk-calls --only 'one node'", {
    needs: 'kcat',
    uses: computing,
  }),
  suites('chaos-nodes', 'cluster/chaos/nodes', { needs: 'faults image' }),
  suites('install', 'deploy/install/install', { needs: 'kcat' }),
  suites('package-managers', 'deploy/install/package-managers'),
  suites('clients', 'clients/matrix/clients', { needs: 'kcat python go' }),
  suites('groups', 'clients/groups/ compatibility/tools/group-tool operations/mirror/mirror-maker', {
    needs: 'kcat python kafka',
  }),
  suites('beside-kafka-codecs', 'compatibility/beside-kafka/beside-kafka-codecs', { needs: 'kafka' }),
  suites('broken-streams', 'clients/broken-streams/', { needs: 'nginx' }),
  suites('beside-kafka', 'compatibility/beside-kafka/beside-kafka', { needs: 'kafka' }),
  suites('tunings', 'compatibility/tunings/', { needs: 'kafka python' }),
  // Five brokers and five groups under a steady load. Beside other suites they fall behind, and starve those too.
  suites('mirror', 'operations/mirror/mirror', { needs: 'kcat python kafka go', uses: onlySuite }),
  // Two clusters and five applications under a steady load.
  suites('standby', 'operations/standby/', { needs: 'python kafka go releases browser', uses: { suites: 2 } }),
  suites(
    'acls',
    'compatibility/beside-kafka/beside-kafka-acls compatibility/tools/acl-tool compatibility/tools/console-tools',
    { needs: 'kafka' },
  ),
  // All containers together get as much processor time as one suite. Beside others, `doctor` finds these five nodes too slow.
  suites('chaos-repair', 'cluster/chaos/self-repair', { needs: 'faults image', uses: onlySuite }),
  suites('chaos-machines', 'cluster/chaos/machines', { needs: 'faults image' }),
  inOwnNetwork(suites('released', 'operations/released/released', { needs: 'tools namespaces' })),
  suites('released-connectors', 'operations/released/released-connectors', {
    needs: 'releases databases mongodb seaweedfs',
  }),
  suites('released-journal', 'operations/released/released-journal', { needs: 'releases', uses: waiting }),
  suites('growth', 'cluster/growth/', { needs: 'kcat kafka releases namespaces' }),
  suites('peers', 'cluster/metadata/peers'),
  suites('upgrade', 'operations/upgrade/', { needs: 'releases' }),
  suites('chaos-upgrade', 'cluster/chaos/rolling-upgrade', {
    needs: 'releases',
    // All runs of this suite write the same files.
    uses: { suites: 1, engine: 1 },
  }),
  ...['nodes', 'hosts'].map((layout) =>
    suites(`runbook-${layout}`, `operations/runbook/${layout}`, { needs: 'helm faults' }),
  ),
  suites('deletion', 'durability/log/deletion', { needs: 'faults kcat' }),
  suites('faults', 'durability/faults/faults', { uses: waiting }),
  suites('cluster', 'cluster/metadata/cluster cluster/metadata/frozen cluster/metadata/histories'),
  suites('replication', 'cluster/replication/replication', { needs: 'faults python' }),
  suites('roles', 'cluster/replication/roles cluster/replication/moves', { needs: 'faults python' }),
  suites('kubernetes', 'deploy/kubernetes/kubernetes', { needs: 'control-plane helm' }),
  ...['overlay-pods', 'helm-pods', 'helm-operations'].map(onKubernetes),
  suites('helm', 'deploy/helm/', { needs: 'control-plane helm' }),
  suites('image', 'deploy/image/', { needs: 'image compose kcat databases python java go' }),
  suites('publish', 'deploy/publish/', { needs: `${kubernetesNeeds} registry` }),
  suites('stops', 'cluster/replication/stops', { needs: 'python' }),
  suites('brokers', 'cluster/brokers/', { needs: 'namespaces faults', uses: waiting }),
  suites('hand-over', 'cluster/replication/hand-over durability/faults/hung-disk', { uses: waiting }),
  suites('secure', 'security/tls/ deploy/compose/', { needs: 'testssl' }),
  suites('transactions', 'clients/transactions/', { needs: 'kcat python kafka' }),
  suites('shares', 'applications/queues/share-java applications/queues/share-failover applications/queues/share-go', {
    needs: 'kafka go',
  }),
  suites(
    'queues',
    'applications/queues/queue-crashes applications/queues/queue-delays applications/queues/step-crashes',
  ),
  suites('sleeping-runs', 'applications/queues/step-sleeps'),
  suites('single-attempts', 'applications/queues/single-attempts', { needs: 'nginx' }),
  suites('outbox', 'applications/outbox/outbox', { needs: 'databases' }),
  suites('beside-bullmq', 'applications/beside-bullmq/', { needs: 'redis', uses: waiting }),
  suites('keys', 'applications/keys/keys'),
  suites('transfers', 'applications/keys/transfers applications/keys/transfers-upgrade', { needs: 'releases' }),
  suites('combinations', 'applications/combinations/', { needs: 'releases databases', uses: waiting }),
  // It accepts no warning in a healthy minute, and a busy machine causes true ones.
  suites('bad-hour', 'applications/bad-hour/', { needs: 'databases', uses: alone }),
  suites('nestjs', 'applications/nestjs/'),
  suites('pm2', 'applications/pm2/'),
  suites('frameworks', 'applications/frameworks/', { needs: 'browser' }),
  suites('nextjs', 'applications/nextjs/', { needs: 'databases' }),
  suites('qemu', 'deploy/platforms/qemu', { needs: 'qemu', uses: computing }),
  underWindowsRules(),
  suites('streams', 'applications/streams/', { needs: 'kafka-streams kcat' }),
  suites('connect', 'connect/workers/connect connect/workers/connect-files'),
  suites('tiers', 'durability/tiers/', { needs: 'seaweedfs kcat kafka' }),
  suites('restore', 'durability/restore/', { needs: 'minio kcat releases' }),
  suites('connect-s3', 'connect/s3/', { needs: 'python seaweedfs' }),
  suites('search', 'connect/search/', { needs: 'databases opensearch' }),
  suites('mongodb', 'connect/mongodb/', { needs: 'mongodb' }),
  suites('sql-connectors', 'connect/sql/sql-connectors applications/outbox/postgres-offsets', {
    needs: 'databases new-postgres',
  }),
  suites('new-postgres', 'connect/sql/new-postgres', { needs: 'databases new-postgres' }),
  suites('sql-crashes', 'connect/sql/sql-crashes', { needs: 'databases' }),
  suites('mysql', 'connect/sql/mysql', { needs: 'databases' }),
  suites('beside-debezium', 'connect/sql/beside-debezium', { needs: 'databases java' }),
  suites('formats', 'clients/schemas/avro-verdicts connect/converters/', { needs: 'java' }),
  suites('connect-rest', 'connect/workers/connect-rest', { needs: 'kafka-connect' }),
  suites('kafka-connect', 'compatibility/engines/kafka-connect', { needs: 'kafka-connect' }),
  suites('kafka-streams', 'compatibility/engines/kafka-streams', { needs: 'kafka-streams' }),
  suites('iceberg', 'compatibility/engines/iceberg', { needs: 'java python' }),
  suites('kafka-admin', 'compatibility/tools/admin-features', { needs: 'kafka' }),
  suites('share-python', 'applications/queues/share-python', { needs: 'python' }),
  suites('flink', 'compatibility/engines/flink', { needs: 'java' }),
  suites('console', 'web/console/ web/foreign-pages', { needs: 'browser' }),
  suites('proxy', 'web/proxy/nginx', { needs: 'browser nginx' }),
  suites('single-sign-on', 'web/proxy/single-sign-on', { needs: 'browser nginx java' }),
  suites('identity-providers', 'web/proxy/providers', { needs: 'browser' }),
  suites('live-pages', 'web/live/', { needs: 'browser' }),
  suites('kill', 'durability/kill/ operations/footprint/start', { needs: 'python' }),
  suites('hostile', 'security/hostile/ security/hostile-bytes/'),
  suites('limits', 'security/limits/ durability/log/big-log', { needs: 'kcat' }),
  suites('year', 'operations/aging/year', { uses: computing }),
  suites('short-lived-clients', 'operations/aging/short-lived-clients', { uses: computing }),
  // It makes the machine busy, and no broker may be fenced.
  suites('stalls', 'cluster/replication/stalls', { needs: 'python', uses: alone }),
];

// These run in `npm test`, in the release that the part `publish` makes, and in .github/workflows/platforms.yml.
for (const file of filesOf('clients/matrix/node-clients deploy/kubernetes/helm-secure deploy/platforms/native'))
  unnamed.delete(file);

// Node 26 does not start under Debian's Wine 8. With a newer Wine, run `npm run e2e platforms/wine`.
unnamed.delete('deploy/platforms/wine.test.ts');

// A new suite runs here until a part above names it or its folder.
if (unnamed.size > 0) furtherParts.push(e2e('other-suites', [...unnamed], 'full'));

/** Suites that would keep the run waiting if they started last. */
const longParts = words(
  'runbook-hosts runbook-nodes tiers sql-connectors new-postgres mysql restore released deletion install upgrade queues console live-pages limits transactions',
);

/**
 * A part that needs all slots for suites lets the running ones end first, which idles the machine. So these parts come at the start.
 * Those with the Docker engine and those that compute follow, because they run one after another.
 */
function startRank({ name, uses }) {
  const rules = [
    uses === alone,
    uses.suites === Infinity,
    'engine' in uses,
    uses === computing,
    longParts.includes(name),
    true,
  ];
  return rules.indexOf(true);
}

/** What a part takes in a tier. */
export const usesOf = ({ uses }, isFull) => (isFull && uses === computing ? { ...uses, suites: 1 } : uses);

export const fullParts = [...shortParts.filter(({ isExcerpt }) => !isExcerpt), ...furtherParts].sort(
  (one, other) => startRank(one) - startRank(other),
);
