/**
 * The layer table: the allowed imports of each package. `scripts/tidy.mjs` and `.dependency-cruiser.cjs` compare the
 * package manifests, the TypeScript references and the imports with it.
 *
 * `pure` packages compile with `types: []` and have no npm dependency, so they cannot use a clock, a disk or a network.
 */
export const layers = [
  { path: 'foundation/base', pure: true, imports: [] },
  { path: 'foundation/platform-node', pure: false, imports: ['base'] },
  { path: 'foundation/platform-virtual', pure: false, imports: ['base'] },
  { path: 'foundation/testing', pure: false, imports: ['base', 'platform-virtual'] },
  { path: 'formats/record-batch', pure: true, imports: ['base'] },
  { path: 'formats/kafka-protocol', pure: true, imports: ['base'] },
  { path: 'formats/rpc', pure: false, imports: ['base'] },
  { path: 'metadata/raft-core', pure: true, imports: ['base'] },
  { path: 'metadata/raft-simulation', pure: false, imports: ['base', 'testing', 'raft-core'] },
  { path: 'metadata/raft-node', pure: false, imports: ['base', 'rpc', 'raft-core'] },
  { path: 'metadata/metadata-core', pure: true, imports: ['base'] },
  {
    path: 'metadata/metadata-service',
    pure: false,
    imports: ['base', 'rpc', 'metadata-core', 'raft-core', 'raft-node'],
  },
  { path: 'broker/replication', pure: true, imports: ['base'] },
  { path: 'broker/coordinators', pure: true, imports: ['base', 'kafka-protocol'] },
  { path: 'broker/log', pure: false, imports: ['base', 'record-batch'] },
  {
    path: 'broker/broker',
    pure: false,
    imports: ['base', 'record-batch', 'kafka-protocol', 'rpc', 'metadata-core', 'replication', 'coordinators', 'log'],
  },
  { path: 'sdk/client-core', pure: false, imports: ['base', 'platform-node', 'rpc'] },
  { path: 'sdk/producer', pure: false, imports: ['base', 'record-batch', 'rpc', 'client-core'] },
  { path: 'sdk/consumer', pure: false, imports: ['base', 'record-batch', 'rpc', 'client-core'] },
  { path: 'sdk/coordination', pure: false, imports: ['base', 'rpc', 'client-core'] },
  { path: 'sdk/admin', pure: false, imports: ['base', 'rpc', 'client-core', 'coordination'] },
  { path: 'formats/schema-formats', pure: false, imports: ['base'] },
  { path: 'sdk/schemas', pure: false, imports: ['base', 'client-core', 'schema-formats', 'producer', 'consumer'] },
  {
    path: 'sdk/streams',
    pure: false,
    imports: ['base', 'platform-node', 'client-core', 'producer', 'consumer', 'admin'],
  },
  {
    path: 'programs/http',
    pure: false,
    imports: [
      'base',
      'schema-formats',
      'metadata-core',
      'broker',
      'client-core',
      'producer',
      'consumer',
      'admin',
      'coordination',
    ],
  },
  { path: 'sdk/connect', pure: false, imports: ['base'] },
  { path: 'connect/converters', pure: false, imports: ['base', 'schema-formats', 'schemas', 'connect'] },
  { path: 'connect/sql-connectors', pure: false, imports: ['base', 'connect'] },
  { path: 'connect/connectors', pure: false, imports: ['base', 'connect'] },
  {
    path: 'connect/connect-worker',
    pure: false,
    imports: [
      'base',
      'platform-node',
      'client-core',
      'producer',
      'consumer',
      'admin',
      'coordination',
      'connect',
      'converters',
      'sql-connectors',
      'connectors',
      'http',
    ],
  },
  { path: 'programs/console', pure: false, imports: [] },
  {
    path: 'programs/node',
    pure: false,
    imports: [
      'base',
      'platform-node',
      'platform-virtual',
      'record-batch',
      'rpc',
      'raft-core',
      'raft-node',
      'metadata-core',
      'metadata-service',
      'schema-formats',
      'log',
      'broker',
      'http',
    ],
  },
  {
    path: 'programs/cli',
    pure: false,
    imports: [
      'base',
      'node',
      'producer',
      'consumer',
      'admin',
      'coordination',
      'schema-formats',
      'schemas',
      'streams',
      'connect-worker',
    ],
  },
  {
    path: 'programs/simulator',
    pure: false,
    imports: [
      'base',
      'testing',
      'record-batch',
      'kafka-protocol',
      'rpc',
      'raft-core',
      'raft-simulation',
      'raft-node',
      'metadata-service',
      'metadata-core',
      'log',
      'replication',
      'broker',
      'node',
      'producer',
      'consumer',
      'platform-node',
    ],
  },
];

export const packageFolders = layers.map(({ path }) => `packages/${path}`);

/** The npm name of a package of the workspace. What users install is the one package `ottla` at the root, made of these. */
export const packageName = (path) => `@ottla/${path.split('/')[1]}`;

/** The path (`group/name`) of the package with this short name. */
export const pathOf = (short) => {
  const found = layers.find((layer) => layer.path.split('/')[1] === short);
  if (found === undefined) throw new Error(`the layer table has no package ${short}`);
  return found.path;
};
