/**
 * Compiles the `ts` blocks of pages against the built declarations. Each block is a module, which also sees the names of the earlier
 * blocks of its page. A comment `<!-- declare CODE -->` is a block that readers do not see, whose constants and functions have only types.
 */
import { join, posix } from 'node:path';
import ts from 'typescript';
import { filesOf, read, root } from './markdown.ts';

/** The variables that every page has. */
const ambient = `
declare const client: import('ottla').Client;
declare const producer: import('ottla').Producer;
declare const consumer: import('ottla').Consumer<string | null, string | null>;
declare const queue: import('ottla').Queue;
declare const keyedTopic: import('ottla').KeyedTopic;
declare const admin: import('ottla').Admin;
declare const coordination: import('ottla').Coordination;
declare const cluster: import('ottla').Cluster;
declare const topology: import('ottla/streams').Topology;
declare const signal: AbortSignal;`;

/** The classes whose methods the manual shows, by the variable that has their type. */
const shownClasses = ['client', 'producer', 'consumer', 'queue', 'keyedTopic'];

const options = {
  strict: true,
  module: ts.ModuleKind.NodeNext,
  target: ts.ScriptTarget.ESNext,
  lib: ['lib.esnext.d.ts'],
  types: ['node'],
  experimentalDecorators: true,
  allowImportingTsExtensions: true,
  noEmit: true,
};

/** The pages of the manual, as a map from path to text. */
export function manualPages() {
  const folders = ['guides', 'operations', 'reference'].map((folder) => `docs/${folder}/*.md`);
  return new Map(filesOf('README.md', 'docs/index.md', ...folders).map((path) => [path, read(path)]));
}

/** Returns `problems`, each with its page and line, and `missingMethods`, which no block of these pages calls. */
export function checkSnippets(pages) {
  const modules = new Map([...pages].flatMap(([page, text]) => modulesOf(page, text)).map((one) => [one.path, one]));
  const ambientPath = pathOf('ambient.d.ts');
  const program = compile(
    new Map([[ambientPath, ambient], ...[...modules].map(([path, { source }]) => [path, source])]),
  );
  const blocks = [...modules.values()].map((block) => ({ ...block, file: program.getSourceFile(block.path) }));
  const ambientFile = program.getSourceFile(ambientPath);
  if (program.getSemanticDiagnostics(ambientFile).length > 0)
    throw new Error('the built declarations are missing or out of date; run npm run build');
  return {
    problems: blocks.flatMap((block) => [...problemsOf(program, block)]),
    missingMethods: missingMethodsOf(program.getTypeChecker(), ambientFile, blocks),
  };
}

/** Makes a program of files that exist only as a map from path to text. */
export function compile(sources) {
  const host = ts.createCompilerHost(options);
  host.jsDocParsingMode = ts.JSDocParsingMode.ParseForTypeErrors;
  host.fileExists = (path) => sources.has(path) || ts.sys.fileExists(path);
  host.readFile = (path) => sources.get(path) ?? ts.sys.readFile(path);
  return ts.createProgram([...sources.keys()], options, host);
}

/** A block may be indented, or inside a box. */
function* blocksOf(text) {
  const pattern = /^([ >]*)```(?:ts|typescript)\b ?(\S*)\n(.*?)^\1```|^ *<!-- declare\b(.*?)-->/gms;
  for (const { 1: indent, 2: original, 3: shown, 4: hidden, index } of text.matchAll(pattern)) {
    const code =
      hidden?.replace(/^ *(?=(const|let|function|class) )/gm, 'declare ') ??
      shown.replace(new RegExp(`^(${indent}|${indent.trimEnd()}$)`, 'gm'), '');
    const line = text.slice(0, index).split('\n').length + (hidden === undefined ? 1 : 0);
    yield { code, line, original: original || undefined };
  }
}

/** The imports and exports come after the code, so its lines keep their numbers. */
function modulesOf(page, text) {
  /** For each name, the module of the latest block that declares it. */
  const homes = new Map();
  return [...blocksOf(text)].map((block) => {
    // A snippet counts as a file at the root. Below docs/, which is a package of its own, `ottla/client` would not resolve.
    const path = pathOf(posix.dirname(block.original ?? '.'), `${page.replaceAll('/', '-')}-${block.line}.mts`);
    const declared = declaredNamesOf(block.code);
    const imports = [...homes]
      .filter(([name]) => !declared.includes(name))
      .map(([name, home]) => `import { _${name} as ${name} } from '${home}';`);
    for (const name of declared) homes.set(name, path);
    const exports = `export { ${declared.map((name) => `${name} as _${name}`).join(', ')} };`;
    return { ...block, page, path, source: [block.code, ...imports, exports].join('\n') };
  });
}

export function pathOf(...parts) {
  return join(root, ...parts).replaceAll('\\', '/');
}

function declaredNamesOf(code) {
  const namesOf = (node) => {
    if (node === undefined) return [];
    if (ts.isIdentifier(node)) return [node.text];
    if (ts.isImportDeclaration(node))
      return [node.importClause?.name, node.importClause?.namedBindings].flatMap(namesOf);
    return [...(node.declarationList?.declarations ?? node.elements ?? [node.name])].flatMap(namesOf);
  };
  return [...new Set(ts.createSourceFile('block.ts', code, options.target).statements.flatMap(namesOf))];
}

/** The copy of a program is compiled with the tests, or by its framework. */
function* problemsOf(program, { page, line, code, original, file }) {
  const locationOf = (position) => `${page}:${line + file.getLineAndCharacterOfPosition(position).line}`;
  for (const { index } of code.matchAll(/\bvoid \w+\.close\(/g))
    yield `${locationOf(index)}: await close after the handlers, or pass () => client.close() to process.once`;
  if (original !== undefined) return;
  for (const { start, messageText } of [
    ...program.getSyntacticDiagnostics(file),
    ...program.getSemanticDiagnostics(file),
  ])
    yield `${locationOf(start)}: ${ts.flattenDiagnosticMessageText(messageText, ' ')}`;
}

function missingMethodsOf(checker, ambientFile, blocks) {
  const called = new Set();
  const visit = (node) => {
    if (ts.isCallExpression(node) && ts.isPropertyAccessExpression(node.expression))
      for (const declaration of checker.getSymbolAtLocation(node.expression)?.declarations ?? [])
        called.add(declaration);
    ts.forEachChild(node, visit);
  };
  for (const { file } of blocks) visit(file);
  const variables = ambientFile.statements.map(({ declarationList }) => declarationList.declarations[0]);
  return variables
    .filter(({ name }) => shownClasses.includes(name.text))
    .flatMap((variable) =>
      checker
        .getTypeAtLocation(variable)
        .getProperties()
        .filter(({ declarations }) => declarations.some(isPublicMethod) && !declarations.some((one) => called.has(one)))
        .map(({ name }) => `${variable.name.text}.${name}`),
    );
}

function isPublicMethod(node) {
  const isHidden = ts.getCombinedModifierFlags(node) & ts.ModifierFlags.NonPublicAccessibilityModifier;
  return ts.isMethodDeclaration(node) && ts.isIdentifier(node.name) && !isHidden;
}
