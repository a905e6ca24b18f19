/** The tests of the packages. The last part of a file's name decides its project; see docs/internals/testing.md. */
import { availableParallelism } from 'node:os';
import { defineConfig, type ViteUserConfig } from 'vitest/config';
import type { Reporter } from 'vitest/node';
import e2e, { compiledSources } from './test-e2e/vitest.config.ts';

const folders = '{packages,fuzz,bench,examples,scripts}';
const kinds = ['slow', 'unfrozen', 'sim', 'docs', 'search'];

/** In strict mode a skipped test fails the run. */
const noSkips: Reporter = {
  onTestCaseResult: (test) => {
    if (test.result().state !== 'skipped') return;
    console.error(`SKIPPED ${test.module.relativeModuleId}: ${test.fullName}`);
    process.exitCode = 1;
  },
};

/** The one end-to-end suite of `npm test`: real Node clients with a node. */
const clients: ViteUserConfig = {
  plugins: [compiledSources],
  ssr: { ...e2e.ssr },
  test: {
    ...e2e.test,
    name: 'clients',
    include: ['test-e2e/clients/matrix/node-clients.test.ts'],
    env: { OTTLA_E2E_SIZE: 'small' },
    fileParallelism: true,
  },
};

export default defineConfig(({ mode }) => {
  const isBuilt = mode === 'built';
  return {
    test: {
      // More than the cores, because tests with real nodes wait for disks and elections.
      maxWorkers: availableParallelism() + 1,
      ...(process.env['OTTLA_E2E_STRICT'] === '1' && { reporters: ['default', noSkips] }),
      coverage: {
        include: ['packages/*/*/src/**/*.ts'],
        exclude: ['**/generated/**'],
        reporter: ['text-summary', 'html'],
      },
      projects: [clients, ...['quick', ...kinds].map((name) => project(name, isBuilt))],
    },
  };
});

/**
 * After a build, Node loads the compiled packages itself. That saves their translation, and the getter that Vitest puts before each
 * imported name. Otherwise the tests run on the sources, as editors and the coverage need it.
 */
function project(name: string, isBuilt: boolean): ViteUserConfig {
  const conditions = [...(isBuilt ? [] : ['@ottla/source']), 'node', 'import', 'default'];
  const isQuick = name === 'quick';
  return {
    plugins: isBuilt ? [compiledSources] : [],
    resolve: { conditions },
    ssr: { resolve: { conditions } },
    test: {
      name,
      include: [`${folders}/**/${isQuick ? '*' : `*.${name}`}.test.{ts,mjs}`],
      exclude: ['**/node_modules/**', ...(isQuick ? [`**/*.{${kinds.join()}}.test.*`] : [])],
      setupFiles: [
        ...(name === 'unfrozen' ? [] : ['scripts/frozen-prototype.mjs']),
        'scripts/fixed-seeds.mjs',
        'scripts/equal-bytes.mjs',
        ...(isBuilt ? ['scripts/bundled-programs.mjs'] : []),
      ],
      pool: 'forks',
      // Most objects of a test are short-lived, so a larger young generation saves collections.
      execArgv: ['--max-semi-space-size=64'],
      server: { deps: { external: isBuilt ? [/\/dist\//] : [] } },
      // Translating the sources takes longer than most test files.
      fsModuleCache: !isBuilt,
      // Only a test that hangs takes that long, also on a busy machine.
      testTimeout: 120_000,
      hookTimeout: 60_000,
      expect: { poll: { timeout: 60_000, interval: 10 } },
      // Test files in one process share the loaded modules. Loading them for each file takes a third of the time.
      isolate: false,
    },
  };
}
