/** The search for unused files, exports and dependencies. */
const project = ['{src,test,scripts}/**/*.{ts,tsx}'];

export default {
  treatConfigHintsAsErrors: false,
  ignoreExportsUsedInFile: true,
  // Connectors import their large drivers on first use.
  exclude: ['optionalPeerDependencies'],
  ignoreBinaries: ['docker-registry', 'fsfreeze', 'mkfs.ext4', 'mount', 'etcd', 'kcat', 'apt-cache', 'redis-server', 'script', 'strace', 'umount', 'unshare'],
  // Found at run time by name: native codecs.
  ignoreDependencies: [
    '@node-rs/crc32',
    'snappy',
  ],
  workspaces: {
    '.': {
      // The root is the package that users install: its program needs what the packages of the workspace import, and its tools use them.
      ignoreDependencies: [
        ...[/^@ottla\//, /hono/],
        ...[/^csv-/, 'hyparquet-writer', 'pg-copy-streams', /^react(-dom)?$/, '@tanstack/react-query'],
      ],
      entry: ['scripts/*.{mjs,ts}', 'scripts/package/*.mjs', 'test-e2e/**/*.ts', 'bench/**/*.ts', 'fuzz/test/*.ts', 'examples/**/*.ts', '!examples/frameworks/**'],
      project: ['scripts/**/*.{mjs,ts}', 'test-e2e/**/*.ts', 'bench/**/*.ts', 'fuzz/**/*.ts'],
    },
    'packages/*/*': { project },
    'packages/formats/kafka-protocol': { project, entry: ['scripts/*.ts'] },
    'packages/formats/rpc': { project, entry: ['scripts/*.ts'] },
    'packages/formats/schema-formats': { project, entry: ['scripts/*.ts'] },
    // The console uses only a part of the files that it has copied from the base.
    'packages/programs/console': { project, entry: ['src/main.tsx', 'src/early.ts', 'src/generated/{queue-options,dead-letters,short-retention}.ts'] },
    'packages/programs/simulator': { project, entry: ['src/main.ts', 'src/campaign/{main,worker}.ts'] },
    // The programs that a node starts by their paths, and the root of the package that users install.
    'packages/programs/node': { project, entry: ['src/*-main.ts', 'src/ottla.ts'] },
  },
};
