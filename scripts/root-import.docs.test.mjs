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
const unusedTypes = /^(\w+Settings|\w+Partitioner|LastRecords|PartitionRange|KeyPage\w*|Receipt|TransactionPool)$/;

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

test('an editor strikes out every value except those of the client and of embedded nodes', async () => {
  const names = Object.keys(await load('index'));
  const path = join(root, 'user.mts').replaceAll('\\', '/');
  const text = `import { ${names.join(', ')} } from 'ottla';\nconsole.log(${names.join(', ')});`;
  const service = ts.createLanguageService({
    getCompilationSettings: () => ({ module: ts.ModuleKind.NodeNext, types: [], noLib: true }),
    getScriptFileNames: () => [path],
    getScriptVersion: () => '1',
    getScriptSnapshot: (file) => ts.ScriptSnapshot.fromString(file === path ? text : ts.sys.readFile(file)),
    getCurrentDirectory: () => root,
    getDefaultLibFileName: ts.getDefaultLibFilePath,
    readFile: ts.sys.readFile,
    fileExists: ts.sys.fileExists,
  });

  const struck = service
    .getSuggestionDiagnostics(path)
    .filter(({ reportsDeprecated }) => reportsDeprecated)
    .map(({ start, length }) => text.slice(start, start + length));

  const ofNodes = ['NodeError', 'consoleFetchHandler', 'consoleHandler', 'ottlaVersion', 'startCluster', 'startNode'];
  const current = [...Object.keys(await load('client')), ...ofNodes];
  expect(names.filter((name) => !struck.includes(name))).toEqual(current.sort());
});
