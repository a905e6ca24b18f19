/** The declarations of the connectors for MongoDB. Their code and the driver are loaded on first use. */
import { type ConfigProblem, defineSink, defineSource, type SinkConnector, type SourceConnector } from '@ottla/connect';
import { sinkSettings, sourceSettings } from './settings.ts';

export const mongodbSource: SourceConnector = defineSource({
  name: 'mongodb-source',
  doc: "Copies collections from a MongoDB replica set, then publishes their changes, in Debezium's format. Topics are named `PREFIX.DATABASE.COLLECTION`.",
  classNames: ['io.debezium.connector.mongodb.MongoDbConnector'],
  settings: sourceSettings,
  publishesTables: true,
  ignored: [
    'max.queue.*',
    'poll.interval.ms',
    'snapshot.max.threads',
    'cursor.max.await.time.ms',
    'mongodb.poll.*',
    'schema.history.internal*',
    'database.history*',
  ],
  fixed: {
    'filters.match.mode': ['regex'],
    'mongodb.connection.mode': ['replica_set'],
    'provide.transaction.metadata': ['false'],
    'schema.name.adjustment.mode': ['none'],
    'topic.delimiter': ['.'],
  },
  unsupported: {
    'mongodb.hosts': 'Use mongodb.connection.string.',
    'mongodb.ssl.*': 'Add tls=true and tlsCAFile to the connection string.',
    'field.*': 'Use the unwrap-document and replace-field transforms.',
    'signal.*': 'For a new snapshot, stop the connector and delete its offsets.',
  },
  validate: (config) => {
    const problems: ConfigProblem[] = [];
    const refuse = (setting: string, text: string): number =>
      problems.push({ setting, message: `${setting} ${text}.` });
    if (!/^[\w.-]+$/.test(config['topic.prefix']))
      refuse('topic.prefix', 'may have only letters, digits, ".", "_" and "-"');
    for (const kind of ['database', 'collection'] as const)
      if (config[`${kind}.include.list`].length > 0 && config[`${kind}.exclude.list`].length > 0)
        refuse(`${kind}.exclude.list`, `cannot be combined with ${kind}.include.list`);
    const { 'capture.scope': scope, 'capture.target': target = '' } = config;
    if (!{ deployment: /^$/, database: /^[^.]+$/, collection: /^[^.]+\../ }[scope].test(target))
      refuse('capture.target', 'must be empty, DATABASE or DATABASE.COLLECTION, as capture.scope says');
    return problems;
  },
  check: async (config, context) => (await import('./check.ts')).checkSource(config, context),
  start: async (config, context) => (await import('./source.ts')).startSource(config, context),
});

const mongoClass = 'com.mongodb.kafka.connect.MongoSinkConnector';

export const mongodbSink: SinkConnector = defineSink({
  name: 'mongodb-sink',
  doc: 'Upserts and deletes documents by `_id`, so writing a record twice changes nothing. It applies Debezium change events without needing a transform.',
  classNames: [mongoClass],
  presets: { [mongoClass]: { 'document.id.strategy': 'BsonOidStrategy', 'delete.on.null.values': 'false' } },
  settings: sinkSettings,
  ignored: ['max.num.retries', 'retries.defer.timeout', 'bulk.write.ordered'],
  fixed: {
    'writemodel.strategy': ['com.mongodb.kafka.connect.sink.writemodel.strategy.ReplaceOneDefaultStrategy'],
    'post.processor.chain': ['com.mongodb.kafka.connect.sink.processor.DocumentIdAdder'],
  },
  validate: ({ 'document.id.strategy': strategy, 'topic.override': overrides }) => {
    const problems = Object.keys(overrides)
      .filter((key) => !key.endsWith('.collection'))
      .map((key) => ({
        setting: `topic.override.${key}`,
        message: `topic.override.${key} is not supported. Only the collection can differ; use one connector for each topic.`,
      }));
    if (/^(auto|(.*\.)?(ProvidedInKey|ProvidedInValue|FullKey|KafkaMetaData|BsonOid|Uuid)Strategy)$/.test(strategy))
      return problems;
    const message = `document.id.strategy is unknown. ${sinkSettings['document.id.strategy'].doc}`;
    return [...problems, { setting: 'document.id.strategy', message }];
  },
  check: async (config, context) => (await import('./check.ts')).checkSink(config, context),
  dryRun: async (config) => (await import('./sink.ts')).dryRunOf(config),
  start: async (config, context) => (await import('./sink.ts')).startSink(config, context),
});
