/** The connectors for MongoDB on a real replica set. */
import { findMongodb, Mongodb } from '../../support/programs/mongodb.ts';
import type { Found } from '../../support/requirements.ts';
import { sized } from '../../support/settings.ts';
import { test as base, shareIfFound } from '../../support/test.ts';
import { mongodbCases } from './cases.ts';
import { copyUnderCrashes } from './crashes.ts';
import { acceptsHealthyServer, noticesRestore } from './restores.ts';

const documents = sized(3_000);

const test = base.extend<{ server: Found<Mongodb> }>({
  server: [shareIfFound(findMongodb, (program) => Mongodb.started(program)), { scope: 'file' }],
});

for (const [name, run] of Object.entries(mongodbCases)) test(name, ({ need, server }) => run(need(server)));

test('a transaction, a drop, changed settings and an offset of 0.7.0 are not taken for a restore', ({ need, server }) =>
  acceptsHealthyServer(need(server)));

test('a restore stops the sources whose published changes it has removed', ({ need, server }) =>
  noticesRestore(need(server)));

// It comes last, because it enlarges the oplog, which another case must fill.
test(`${documents} documents are copied under crashes`, ({ need, server, startCluster }) =>
  copyUnderCrashes(need(server), startCluster, documents));
