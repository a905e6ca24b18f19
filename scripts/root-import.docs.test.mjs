/** What `import … from 'ottla'` gives, in the built package. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import ts from 'typescript';
import { expect, test } from 'vitest';
import { readExports } from './documents/sdk-exports.ts';
import { root } from './run.mjs';

const load = (name) => import(pathToFileURL(join(root, 'dist', `${name}.js`)).href);

const parts = ['producer', 'consumer', 'queue', 'keys', 'admin', 'coordination'];

test.each(parts)('it has the errors of ottla/%s', async (part) => {
  const errors = Object.entries(await load(part)).filter(([name]) => name.endsWith('Error'));
  const ottla = await load('index');

  expect(errors.length).toBeGreaterThan(5);
  expect(errors.filter(([name, type]) => ottla[name] !== type)).toEqual([]);
});

/** No call of a client, or of one of its parts, takes or returns these. */
const unusedTypes = /^(\w+Partitioner|LastRecords|PartitionRange|TransactionPool)$/;

test('it has the types of all parts', () => {
  const entryOf = (part) => `packages/sdk/${part}/src/${part === 'client' ? 'index' : 'public'}.ts`;
  const { exportsOf } = readExports(['client', ...parts].map(entryOf));
  const declared = new Set(exportsOf(entryOf('client')).flatMap(({ declarations }) => declarations));
  const isType = (node) =>
    ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node) || ts.isClassDeclaration(node);

  const missing = parts.flatMap((part) =>
    exportsOf(entryOf(part))
      .filter(({ name, declarations: [first] }) => isType(first) && !declared.has(first) && !unusedTypes.test(name))
      .map(({ name }) => `${part}: ${name}`),
  );

  // The consumer declares an identical type of this name, and `ottla` exports that one.
  expect(missing).toEqual(['admin: TopicPartition']);
});

test('its only values are those of the client and of embedded nodes', async () => {
  const names = Object.keys(await load('index'));

  const ofNodes = ['NodeError', 'consoleFetchHandler', 'consoleHandler', 'ottlaVersion', 'startCluster', 'startNode'];
  const current = [...Object.keys(await load('client')), ...ofNodes];
  expect(names.sort()).toEqual(current.sort());
});
