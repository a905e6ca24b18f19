import { dirname, resolve } from 'node:path';
import { defineConfig, type Plugin } from 'vitest/config';
import type { Reporter } from 'vitest/node';

/**
 * `npm test` and `npm run verify` build first, and set this. Node then loads the compiled packages itself. That saves their translation, and the
 * getter that Vitest puts before each imported name.
 */
const isBuilt = process.env['OTTLA_TEST_BUILT'] === '1';

/** Whether the root's `dist/` is up to date too, which `tsc -b` alone does not write. */
const isBundled = isBuilt && process.env['OTTLA_TEST_BUNDLED'] === '1';

const conditions = [...(isBuilt ? [] : ['@ottla/source']), 'node', 'import', 'default'];

/** A test that imports a source file gets the module that other packages get. */
const compiledSources: Plugin = {
  name: 'compiled sources',
  enforce: 'pre',
  resolveId: (path, importer = '') => {
    const file = path.startsWith('.') ? resolve(dirname(importer), path).replaceAll('\\', '/') : '';
    const [, home, module] = /^(.*\/packages\/[\w-]+\/[\w-]+)\/src\/(.*)\.ts$/.exec(file) ?? [];
    return home === undefined ? undefined : `${home}/dist/${module ?? ''}.js`;
  },
};

const include = [
  'packages/*/*/test/**/*.test.ts',
  'fuzz/test/**/*.test.ts',
  'bench/test/*.test.ts',
  'examples/**/*.test.ts',
  'scripts/*.test.mjs',
];

/**
 * Tests with protobufjs or avsc, which overwrite `toString` of their own prototypes and are not part of the product.
 */
const loadingPatches = [
  'packages/programs/node/test/clients/compacted-topic.test.ts',
  'packages/programs/node/test/clients/platformatic-groups.test.ts',
  'packages/programs/node/test/clients/two-passwords.test.ts',
  'packages/programs/node/test/clients/protocol-change.test.ts',
  'packages/formats/rpc/test/codec/codecs.test.ts',
  'packages/formats/rpc/test/grpc/standard-services.test.ts',
  'fuzz/test/corpus.test.ts',
  'examples/grpc/client.test.ts',
];

/** Long searches, which `npm run verify` runs instead of `npm test`: over seeds, planted bugs, models, crash points and leaks. */
const searches = [
  'packages/programs/simulator/test/**/simulation.test.ts',
  'packages/programs/simulator/test/tiers/{verify,erasure}.test.ts',
  'packages/metadata/raft-simulation/test/**/*.test.ts',
  'packages/metadata/raft-node/test/*/swarm.test.ts',
  'packages/broker/coordinators/test/consumer-model.test.ts',
  'packages/broker/queue-core/test/{model,jobs-model,scale}.test.ts',
  'packages/broker/tiers/test/scale.test.ts',
  'packages/programs/node/test/http/{every-route,route-load}.test.ts',
  'packages/broker/coordinators/test/{groups.property,mixed.property,transactions/sequences}.test.ts',
  'packages/broker/log/test/{model,*-model,crash,*-crash}.test.ts',
  'packages/metadata/metadata-core/test/{properties,partitions/replicated-model,elections/elections-model}.test.ts',
  'packages/sdk/consumer/test/{model,groups/rebalance}.property.test.ts',
  'packages/programs/simulator/test/checkers/linearizability/property.test.ts',
  'packages/programs/node/test/cluster/replicated-histories.test.ts',
  'packages/programs/cli/test/{backup-points,embedding,embedded-clusters}.test.ts',
  'packages/programs/cli/test/commands/apply.test.ts',
  'packages/sdk/streams/test/recovery.test.ts',
  'examples/streams/secured.test.ts',
];

/** Tests that run a simulated cluster, and those of the simulator itself. They run with the fixed seeds of `npm run verify`. */
const simulations = [
  'packages/programs/apply/test/cluster.test.ts',
  'packages/programs/simulator/test/**/*.test.ts',
  'packages/metadata/metadata-service/test/quorum/{forwarding,quorum-log}.test.ts',
];

/** The samples of the documents, each of which starts as a process. `npm run verify` runs them with the other checks of documents. */
const samples = [
  'examples/guides/samples.test.ts',
  'examples/streams/streams.test.ts',
  'examples/run.test.ts',
  'scripts/sdk-examples.test.mjs',
];

/** Files that take several seconds each, for their amounts of data, failovers or processes. `npm run verify` runs them. */
const slow = [
  'packages/foundation/platform-node/test/{compression/bombs,key-value/damage}.test.ts',
  'packages/formats/kafka-protocol/test/generated/abuse.test.ts',
  'packages/formats/schema-formats/test/schema-limits.test.ts',
  'packages/metadata/metadata-core/test/{heap-budget,partitions/elections}.test.ts',
  'packages/metadata/metadata-service/test/{peers/wire,service/metadata-service,watch/watch-hub}.test.ts',
  'packages/metadata/raft-node/test/bootstrap/bootstrap.test.ts',
  'packages/broker/broker/test/listeners/{pauses,kafka/share-groups}.test.ts',
  'packages/broker/queue-core/test/queue.test.ts',
  'packages/sdk/client/test/{arguments,callbacks,contract,jobs-in-transactions,stopping,unreachable}.test.ts',
  'packages/sdk/queue/test/queue.test.ts',
  'packages/sdk/client/test/{advised-options,bundled-copies,bundles,client,connect,fake-timers,shared-leaders,sockets}.test.ts',
  'packages/sdk/streams/test/{changed-topics,cluster,surprises}.test.ts',
  'packages/programs/node/test/restored-positions.test.ts',
  'packages/programs/cli/test/{lost-node,mirror,moves,readmitted-node,standby,commands/schema,commands/topic-uses}.test.ts',
  'packages/programs/node/test/cluster/{sdk-transactions,unusable-disks}.test.ts',
  'packages/programs/node/test/deploy/kubernetes.test.ts',
  'packages/programs/node/test/http/{rest-api,routes-process}.test.ts',
];

const setup = [
  'scripts/fixed-seeds.mjs',
  'scripts/equal-bytes.mjs',
  ...(isBundled ? ['scripts/bundled-programs.mjs'] : []),
];
const frozen = ['scripts/frozen-prototype.mjs', ...setup];

/** In strict mode a skipped test fails the run. Node's own zstd is tested by the parts of CI with newer lines of Node. */
const noSkips: Reporter = {
  onTestCaseResult: (test) => {
    if (test.result().state !== 'skipped' || test.fullName.includes("with Node's own zstd")) return;
    console.error(`SKIPPED ${test.module.relativeModuleId}: ${test.fullName}`);
    process.exitCode = 1;
  },
};

export default defineConfig({
  plugins: isBuilt ? [compiledSources] : [],
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: {
    pool: 'forks',
    // Most objects of a test are short-lived, so a larger young generation saves collections.
    execArgv: ['--max-semi-space-size=64'],
    ...(process.env['OTTLA_E2E_STRICT'] === '1' && { reporters: ['default', noSkips] }),
    server: { deps: { external: isBuilt ? [/\/dist\//] : [] } },
    // Translating the sources takes longer than most test files.
    experimental: { fsModuleCache: !isBuilt },
    // Only a test that hangs takes that long, also on a busy machine.
    testTimeout: 120_000,
    hookTimeout: 60_000,
    expect: { poll: { timeout: 60_000, interval: 10 } },
    // Test files in one process share the loaded modules. Loading them for each file takes a third of the time.
    isolate: false,
    projects: [
      {
        extends: true,
        test: {
          name: 'frozen prototype',
          include,
          exclude: ['**/node_modules/**', ...loadingPatches, ...slow, ...searches, ...simulations, ...samples],
          setupFiles: frozen,
        },
      },
      {
        extends: true,
        test: { name: 'open prototype', include: loadingPatches, setupFiles: setup },
      },
      { extends: true, test: { name: 'slow', include: slow, setupFiles: frozen } },
      { extends: true, test: { name: 'simulations', include: simulations, exclude: searches, setupFiles: frozen } },
      { extends: true, test: { name: 'samples', include: samples, setupFiles: frozen } },
      { extends: true, test: { name: 'searches', include: searches, setupFiles: frozen } },
    ],
  },
});
