/** The reference of the SDKs: the public members of their classes and options, with their doc comments. */
import ts from 'typescript';
import { filesOf, page, read, sentencesOf, table } from './markdown.ts';

/** The documented classes and interfaces of each import, by their package. */
const entries = [
  ['ottla/client', 'sdk/client', ['Client', 'ConnectOptions', 'NewClientOptions', 'KeyTokenOptions']],
  ['All clients', 'sdk/client-core', ['ClientOptions', 'Serializer', 'Deserializer']],
  ['ottla/producer', 'sdk/producer', ['Producer', 'ProducerOptions', 'ProducerRecord', 'Transaction']],
  ['ottla/consumer', 'sdk/consumer', ['Consumer', 'ConsumerOptions', 'RunOptions', 'RebalanceListener']],
  [
    'ottla/admin',
    'sdk/admin',
    [
      'Admin',
      'NewTopic',
      'ReplicaMoves',
      'TransactionAdmin',
      'UserAdmin',
      'NodeAdmin',
      'HistoryQuestion',
      'QueueAdmin',
      'JobAdmin',
      'JobStatus',
      'BalancerAdmin',
      'MirrorAdmin',
      'MirrorOptions',
      'PromoteMirrorOptions',
      'ScheduleAdmin',
      'NewSchedule',
    ],
  ],
  [
    'ottla/queue',
    'sdk/queue',
    [
      'Queue',
      'QueueOptions',
      'Backoff',
      'RateLimit',
      'JobOptions',
      'AddOptions',
      'WorkOptions',
      'Job',
      'Worker',
      'ScheduleTimes',
    ],
  ],
  [
    'ottla/keys',
    'sdk/keys',
    [
      'KeyedTopic',
      'KeyedTopicOptions',
      'KeyOptions',
      'KeyReadOptions',
      'HistoryOptions',
      'FollowOptions',
      'AppendOptions',
      'NewKeyRecord',
    ],
  ],
  ['ottla/browser', 'sdk/keys', ['FollowKeyOptions']],
  ['ottla/nestjs', 'sdk/nestjs', ['QueueModule', 'QueueModuleOptions', 'RegisterQueueOptions']],
  [
    'ottla/coordination',
    'sdk/coordination',
    ['Coordination', 'Session', 'SessionOptions', 'PutOptions', 'ListOptions', 'WatchOptions', 'LockOptions'],
  ],
  [
    'ottla/schemas',
    'sdk/schemas',
    [
      'TopicDefinition',
      'Topic',
      'SerdeOptions',
      'OwnSchemaOptions',
      'RegisteredSchemaOptions',
      'SchemaRegistry',
      'RegistryOptions',
    ],
  ],
  [
    'ottla/streams',
    'sdk/streams',
    [
      'Topology',
      'Stream',
      'GroupedStream',
      'WindowedStream',
      'Table',
      'GroupedTable',
      'Processor',
      'ProcessorContext',
      'KeyValueStore',
      'SourceOptions',
      'TableOptions',
      'WindowOptions',
      'LatenessOptions',
      'StreamJoinOptions',
      'TableJoinOptions',
      'GlobalJoinOptions',
      'ForeignKeyOptions',
      'StoreOptions',
      'Streams',
      'View',
      'WindowView',
      'WaitOptions',
      'StreamsOptions',
      'TestDriver',
      'TestDriverOptions',
    ],
  ],
  [
    'ottla/connect',
    'sdk/connect',
    [
      'PluginBase',
      'Configurable',
      'Setting',
      'ConnectorBase',
      'SourceConnector',
      'SourceTask',
      'SourceBatch',
      'SourceContext',
      'SinkConnector',
      'SinkTask',
      'SinkContext',
      'OffsetScope',
      'PluginContext',
      'ConnectRecord',
      'Converter',
    ],
  ],
  ['ottla', 'programs/node', ['StartNodeOptions', 'Node', 'StartClusterOptions', 'Cluster']],
] as const;

export function sdkDocument(): string {
  return page(
    'SDKs for Node',
    'Times are in milliseconds. The [guides](../README.md#guides) have samples, and the type declarations of the package have all further types.',
    ...entries.flatMap(([title, home, names]) => [
      `## ${title}`,
      ...names.flatMap((name) => [`### ${name}`, table(['member', 'meaning'], rowsOf(declarationOf(home, name)))]),
    ]),
  );
}

type Declaration = ts.ClassDeclaration | ts.InterfaceDeclaration;

function declarationOf(home: string, name: string): Declaration {
  const exported = new RegExp(`^export (class|interface) ${name}\\b`, 'm');
  const text = filesOf(`packages/${home}/src/*.ts`)
    .map(read)
    .find((one) => exported.test(one));
  const found = ts
    .createSourceFile(name, text ?? '', ts.ScriptTarget.Latest, true)
    .statements.filter((statement) => ts.isClassDeclaration(statement) || ts.isInterfaceDeclaration(statement))
    .find((declaration) => declaration.name?.text === name);
  if (found === undefined) throw new Error(`packages/${home} exports no ${name}; correct scripts/documents/sdk.ts`);
  return found;
}

/** Throws for a member without a doc comment, because its row would have no meaning. */
function rowsOf({ name, members }: Declaration): string[][] {
  return [...members].flatMap((member, index) => {
    if (member.name === undefined || !ts.isIdentifier(member.name)) return [];
    const comment = ts.getJSDocCommentsAndTags(member).at(-1)?.getText() ?? '';
    // Overloads have the row of the first one.
    if (members[index - 1]?.name?.getText() === member.name.text && comment === '') return [];
    const meaning = sentencesOf(comment);
    if (meaning === '')
      throw new Error(`${name?.text}.${member.name.text} has no doc comment; write one for the SDK reference`);
    return [[`\`${member.name.text}${signatureOf(member)}\``, meaning]];
  });
}

/** The parameters of a method, or the type of a property. */
function signatureOf(member: ts.ClassElement | ts.TypeElement): string {
  if (ts.isMethodDeclaration(member) || ts.isMethodSignature(member)) {
    const names = member.parameters.map(
      ({ name, questionToken, initializer }) =>
        `${ts.isIdentifier(name) ? name.text : 'options'}${(questionToken ?? initializer) ? '?' : ''}`,
    );
    return `(${names.join(', ')})`;
  }
  if (!ts.isPropertySignature(member)) return '';
  return `${member.questionToken ? '?' : ''}: ${member.type?.getText().replace(/\s+/g, ' ')}`;
}
