/** The doc comments of the exports: the API reference needs them, and each `@example` compiles against the built declarations. */
import ts from 'typescript';
import { expect, test } from 'vitest';
import { read } from './documents/markdown.ts';
import { readExports } from './documents/sdk-exports.ts';
import { compile, pathOf } from './documents/snippets.mjs';

const mainCalls = `Producer Producer.send Producer.transaction Consumer Consumer.poll Queue Queue.add Queue.result Admin
  Coordination Session.lock SchemaRegistry defineTopic Streams liveMap followKey`.split(/\s+/);

/** The variables that an example may use without declaring them, with their classes. */
const variables = {
  client: 'Client',
  producer: 'Producer',
  consumer: 'Consumer',
  queue: 'Queue',
  admin: 'Admin',
  session: 'Session',
  topology: 'Topology',
  outbox: 'Outbox',
  pool: "import('pg').Pool",
  tx: "import('pg').PoolClient",
};

const { '.': rootEntry, ...entries } = JSON.parse(read('package.json')).exports;
const paths = [...Object.values(entries), rootEntry].flatMap((entry) => entry['@ottla/source'] ?? []);
const commonPath = 'packages/sdk/client-core/src/index.ts';
const { checker, exportsOf } = readExports([...paths, commonPath]);

/** The root also exports the client, whose examples belong to `ottla/client`. */
const namesOfRoot = /^([sS]tart)?(Node|Cluster)(Options)?$/;
const imports = paths.map((path) => ({
  path,
  exported: exportsOf(path).filter(({ name }) => path !== rootEntry['@ottla/source'] || namesOfRoot.test(name)),
}));

const examples = imports.flatMap((home) =>
  home.exported
    .flatMap((one) => [one, ...membersOf(one)])
    .flatMap(({ name, declarations }) => declarations.flatMap(examplesOf).map((code) => ({ title: name, code, home }))),
);

/** The public members of a class or an interface, also static and inherited ones. */
function membersOf({ name, declarations }) {
  return declarations
    .filter((node) => ts.isClassDeclaration(node) || ts.isInterfaceDeclaration(node))
    .flatMap(({ symbol }) => [checker.getDeclaredTypeOfSymbol(symbol), checker.getTypeOfSymbol(symbol)])
    .flatMap((type) => type.getProperties())
    .filter(({ valueDeclaration }) => valueDeclaration?.name?.kind === ts.SyntaxKind.Identifier)
    .map((symbol) => ({ name: `${name}.${symbol.name}`, declarations: symbol.declarations, symbol }));
}

/** The code after each `@example` of a doc comment. The compiler would end an example at its first decorator. */
function examplesOf(node) {
  const comment = ts.getJSDocCommentsAndTags(node).findLast(ts.isJSDoc)?.getText() ?? '';
  const [, ...parts] = comment.replace(/\*\/$/, '').split(/\* @example\b/);
  return parts.map((code) => code.replace(/^ *\* ?(```\w*)?/gm, '').trim());
}

/** The example in a block, after an import of each exported name in it. */
function moduleOf({ code, home }) {
  const used = Object.entries(variables).filter(([name]) => code.includes(name));
  const body = `${used.map(([name, type]) => `declare const ${name}: ${type};`).join('\n')}\n{\n${code}\n}`;
  const lines = [...new Set(body.match(/\w+/g))].flatMap((word) => {
    const from = [home, ...imports].find(({ exported }) => exported.some(({ name }) => name === word));
    if (from === undefined) return word === 'z' ? ["import { z } from 'zod';"] : [];
    return [`import { ${word} } from './${from.path.replace(/src\/(.*)\.ts$/, 'dist/$1.js')}';`];
  });
  return `${lines.join('\n')}\n${body}\nexport {};`;
}

test('each method and option has a doc comment', () => {
  const common = exportsOf(commonPath).filter(({ name }) => name === 'ClientOptions');
  // The partitioners only implement an interface.
  const isChecked = ({ name, declarations }) =>
    name.endsWith('Options') || (declarations.some(ts.isClassDeclaration) && !/(Error|Partitioner)$/.test(name));
  const members = [...common, ...imports.flatMap(({ exported }) => exported)].filter(isChecked).flatMap(membersOf);

  const undocumented = members.filter(
    ({ symbol }) => symbol.getDocumentationComment(checker).length + symbol.getJsDocTags().length === 0,
  );

  expect(members.map(({ name }) => name)).toContain('Producer.send');
  expect(undocumented.map(({ name }) => name)).toEqual([]);
});

test('each main call has an example', () => {
  expect(mainCalls.filter((call) => !examples.some(({ title }) => title === call))).toEqual([]);
});

test('each example compiles, and a wrong one does not', () => {
  const wrong = { title: 'wrong', code: 'await producer.send(5);', home: imports[0] };
  const files = new Map([...examples, wrong].map((example, index) => [pathOf(`example-${index}.mts`), example]));
  const program = compile(new Map([...files].map(([path, example]) => [path, moduleOf(example)])));

  const problems = [...files].flatMap(([path, { title }]) => {
    const file = program.getSourceFile(path);
    return [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)].map(
      ({ messageText }) => `${title}: ${ts.flattenDiagnosticMessageText(messageText, ' ')}`,
    );
  });

  expect(problems).toEqual([expect.stringMatching(/^wrong: Argument of type/)]);
});
