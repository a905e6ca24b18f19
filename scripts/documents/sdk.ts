/** The reference of the SDKs: everything that the imports of the package export, with its doc comments and examples. */
import ts from 'typescript';
import { page, sentencesOf, table } from './markdown.ts';
import { commentOf, type Exported, exportsOf, inlineBaseOf, membersOf, sdkImports } from './sdk-exports.ts';

/** The tests of `packages/sdk/client` hold each client to these rules. */
const contract = [
  [
    'failures',
    'A call fails with an `OttlaClientError`. Its `code` is for programs. Its `outcome` is `definitelyFailed`, or `unknown` if the call may have taken effect. An error of your own handler or transaction reaches you unchanged.',
  ],
  [
    'background work',
    'A failure reaches the promise of a call, `onError` or the `logger`. It does not end the process. An unexpected exception is logged as `client.background.failed`, and rejects the waiting calls with an `InvalidStateError`. A `Consumer`, `Coordination` or `Streams` must then be replaced.',
  ],
  ['closing', 'Each client has `close(timeout)`, and works with `await using`.'],
  [
    'signals',
    'A call that waits takes `{ signal }` in its last argument, and rejects with the reason of the signal. A write that has begun may still take effect. `follow`, `followKey`, `watch` and `observe` end without an error. `abort`, `release` and `resign` take effect even with an aborted signal. `transaction` awaits a commit that has begun.',
  ],
  [
    'durations',
    "A `Duration` is a number of milliseconds, or text such as `'30s'` or `'7d'`, also if its name ends in `Ms`. In a type of options, those fields are numbers unless its last type argument is `Duration`, as in `QueueOptions<Duration>`.",
  ],
  [
    'unknown options',
    'A warning or an `InvalidOptionError` names an unknown option. A call that cannot honour `transaction`, `expected`, `idempotencyKey`, `customId`, `validateOnly` or `dryRun` rejects, and does nothing.',
  ],
  [
    'no node',
    'Within two seconds, an error or the warning `client.unreachable` has the address and a hint. Calls that retry continue until their timeout, because the node may be starting.',
  ],
  ['retries', 'The pause doubles from `retryBackoffMs` to `retryBackoffMaxMs`, and varies randomly by a fifth.'],
];

const sharedNames = ['ClientOptions', 'AbortOptions', 'Serializer', 'Deserializer', 'serdes'];

const isError = ({ name }: Exported): boolean => name.endsWith('Error');
const meaningOf = (node: ts.Node): string => sentencesOf(commentOf(node).text);

/** Throws for a method or an option without a doc comment, because its row would have no meaning. */
export function sdkDocument(): string {
  const imports = sdkImports();
  const shared = exportsOf('packages/sdk/client-core/src/index.ts').filter(({ name }) => sharedNames.includes(name));
  const all = imports.flatMap(({ exported }) => exported);
  const missing = new Set([...shared, ...all].filter(hasSection).flatMap(undocumentedOf));
  if (missing.size > 0) throw new Error(`write a doc comment for the SDK reference: ${[...missing].join(', ')}`);
  const described = new Set<ts.Statement>();
  const isNew = ({ declaration }: Exported): boolean => described.size < described.add(declaration).size;
  const errorRows = all
    .filter(isError)
    .filter(isNew)
    .map(({ name, declaration }) => [
      `\`${name}\``,
      imports
        .filter(({ exported }) => exported.some((one) => one.name === name))
        .map(({ specifier }) => specifier.replace('ottla/', ''))
        .join(', '),
      meaningOf(declaration),
    ]);
  return page(
    'SDKs for Node',
    'The [guides](../README.md#guides) have whole programs, and the type declarations of the package have the details of all types.',
    '## All clients',
    table(['subject', 'rule'], contract),
    ...partsOf(shared.filter(isNew)),
    '### Errors',
    table(['class', 'exported by', 'meaning'], errorRows),
    ...imports.flatMap(({ specifier, exported }) => [`## ${specifier}`, ...partsOf(exported.filter(isNew))]),
  );
}

/** Functions and constants, then classes, then interfaces. */
function partsOf(exported: readonly Exported[]): string[] {
  const values = exported.filter(
    ({ declaration }) => ts.isFunctionDeclaration(declaration) || ts.isVariableStatement(declaration),
  );
  const sections = exported.filter(hasSection).sort((left, right) => left.declaration.kind - right.declaration.kind);
  const types = exported.filter((one) => !values.includes(one) && !sections.includes(one));
  const rows = values.map(({ name, declaration }) => rowOf(name, declaration));
  return [
    ...(rows.length === 0 ? [] : [table(['export', 'meaning'], rows)]),
    ...examplesOf(values.map(({ declaration }) => declaration)),
    ...(types.length === 0 ? [] : [`Further types: ${types.map(({ name }) => `\`${name}\``).join(', ')}.`]),
    ...sections.flatMap(({ name, declaration }) => {
      const members = membersOf(declaration).filter((member) => meaningOf(member) !== '');
      const memberRows = members.map((member) => rowOf(member.name?.getText() ?? '', member));
      const body = members.length === 0 ? meaningOf(declaration) : table(['member', 'meaning'], memberRows);
      return [`### ${name}`, body, ...examplesOf([declaration, ...members])];
    }),
  ];
}

/** A plain result, whose fields need no comments, is only named. */
function hasSection(one: Exported): boolean {
  if (isError(one) || membersOf(one.declaration).length === 0) return false;
  return ts.isClassDeclaration(one.declaration) || one.name.endsWith('Options') || undocumentedOf(one).length === 0;
}

/** Overloads need only one comment, and the members of a derived class have those of its base. */
function undocumentedOf({ name, declaration }: Exported): string[] {
  if (ts.isClassDeclaration(declaration) && declaration.heritageClauses !== undefined && !inlineBaseOf(declaration))
    return [];
  const nameOf = (member: ts.NamedDeclaration): string => `${name}.${member.name?.getText()}`;
  const members = membersOf(declaration);
  const documented = members.filter((member) => meaningOf(member) !== '').map(nameOf);
  return members.map(nameOf).filter((member) => !documented.includes(member));
}

function examplesOf(nodes: readonly ts.Node[]): string[] {
  return nodes.flatMap((node) => commentOf(node).examples).map((code) => `\`\`\`ts\n${code}\n\`\`\``);
}

function rowOf(name: string, node: ts.Node): string[] {
  return [`\`${name}${signatureOf(node)}\``, meaningOf(node)];
}

/** The parameters of a function, or the type of a property. */
function signatureOf(node: ts.Node): string {
  if (ts.isMethodDeclaration(node) || ts.isMethodSignature(node) || ts.isFunctionDeclaration(node)) {
    const names = node.parameters.map(
      ({ name, questionToken, initializer }) =>
        `${ts.isIdentifier(name) ? name.text.replace(/^_/, '') : 'options'}${(questionToken ?? initializer) ? '?' : ''}`,
    );
    return `(${names.join(', ')})`;
  }
  if (!ts.isPropertySignature(node)) return '';
  return `${node.questionToken ? '?' : ''}: ${node.type
    ?.getText()
    .replace(/\s+/g, ' ')
    .replace(/^Time\b/, 'Duration')}`;
}
