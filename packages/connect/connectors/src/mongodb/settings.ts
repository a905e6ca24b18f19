/** The settings of the connectors for MongoDB, with the keys of Debezium's source and of MongoDB's sink. */
import type { ConfigOf } from '@ottla/connect';

export const sourceSettings = {
  'mongodb.connection.string': {
    type: 'password',
    required: true,
    aliases: ['connection.uri'],
    doc: 'The connection string, for example `mongodb://host:27017/?replicaSet=rs0`.',
  },
  'mongodb.user': { type: 'string', doc: 'The user name, if the connection string does not include one.' },
  'mongodb.password': { type: 'password', doc: "The user's password." },
  'mongodb.authsource': { type: 'string', doc: 'The database in which the user is defined. Default: `admin`.' },
  'topic.prefix': {
    type: 'string',
    required: true,
    aliases: ['mongodb.name'],
    doc: 'The prefix for topic names.',
  },
  'database.include.list': {
    type: 'list',
    aliases: ['database.whitelist'],
    doc: 'Regular expressions for the databases to read. Default: all.',
  },
  'database.exclude.list': {
    type: 'list',
    aliases: ['database.blacklist'],
    doc: 'Regular expressions for the databases to leave out.',
  },
  'collection.include.list': {
    type: 'list',
    aliases: ['collection.whitelist'],
    doc: 'Regular expressions for the collections to read, as `DATABASE.COLLECTION`. Default: all.',
  },
  'collection.exclude.list': {
    type: 'list',
    aliases: ['collection.blacklist'],
    doc: 'Regular expressions for the collections to leave out.',
  },
  'capture.scope': {
    type: 'enum',
    allowed: ['deployment', 'database', 'collection'],
    default: 'deployment',
    doc: 'What the change stream watches. The user needs permission to read everything in this scope.',
  },
  'capture.target': {
    type: 'string',
    doc: 'The `DATABASE` or `DATABASE.COLLECTION` to watch if `capture.scope` is `database` or `collection`.',
  },
  'capture.mode': {
    type: 'enum',
    allowed: [
      'change_streams_update_full',
      'change_streams_update_full_with_pre_image',
      'change_streams',
      'change_streams_with_pre_image',
    ],
    default: 'change_streams_update_full',
    doc: 'Whether an update event includes the whole document in `after`, and its previous version in `before`.',
  },
  'capture.mode.full.update.type': {
    type: 'enum',
    allowed: ['lookup', 'post_image'],
    default: 'lookup',
    doc: 'How the whole document is obtained for an update. `lookup` may return a later state of the document. `post_image` is exact, and requires `changeStreamPreAndPostImages` on the collection.',
  },
  'snapshot.mode': {
    type: 'enum',
    allowed: ['initial', 'initial_only', 'no_data', 'never', 'when_needed'],
    default: 'initial',
    doc: 'Whether existing documents are read, including those in collections that you include later. `when_needed` reads them again if the stored position is no longer in the oplog; deletions during that gap are missed.',
  },
  'max.batch.size': {
    type: 'int',
    default: 2048,
    min: 1,
    max: 100_000,
    aliases: ['snapshot.fetch.size'],
    doc: 'The maximum number of documents or changes in one batch.',
  },
  'tombstones.on.delete': { type: 'boolean', default: true, doc: 'Whether a tombstone follows each delete event.' },
  'skipped.operations': {
    type: 'list',
    allowed: ['c', 'u', 'd', 't', 'none'],
    doc: 'The operations that are not published.',
  },
  'heartbeat.interval.ms': {
    type: 'duration',
    default: 5000,
    doc: 'How often the position advances while nothing changes. 0 means the default.',
  },
} as const;

export type SourceConfig = ConfigOf<typeof sourceSettings>;

export const sinkSettings = {
  'connection.uri': {
    type: 'password',
    required: true,
    aliases: ['mongodb.connection.string'],
    doc: 'The connection string, for example `mongodb://user:password@host:27017/?replicaSet=rs0`.',
  },
  database: { type: 'string', required: true, doc: 'The database to write to.' },
  collection: { type: 'string', doc: 'The collection to write to. Default: the name of the topic.' },
  'topic.override': {
    type: 'map',
    doc: 'Set `topic.override.TOPIC.collection` to choose the collection for one topic.',
  },
  'document.id.strategy': {
    type: 'string',
    default: 'auto',
    doc: "`auto` uses the value's `_id`, and falls back to the key, then to the topic, partition and offset. The other strategies are ProvidedInValueStrategy, ProvidedInKeyStrategy, FullKeyStrategy, KafkaMetaDataStrategy and UuidStrategy. BsonOidStrategy is treated as KafkaMetaDataStrategy. UuidStrategy derives a UUID from the topic, partition and offset, so writing a record twice changes nothing.",
  },
  'document.id.strategy.overwrite.existing': {
    type: 'boolean',
    default: false,
    doc: 'Whether UuidStrategy replaces an existing `_id` in the value. It has no effect on the other strategies.',
  },
  'delete.on.null.values': {
    type: 'boolean',
    default: true,
    doc: 'Whether a tombstone deletes the document with its key. A delete event always does.',
  },
  'change.data.capture.handler': {
    type: 'enum',
    allowed: [
      'com.mongodb.kafka.connect.sink.cdc.debezium.mongodb.ChangeStreamHandler',
      'com.mongodb.kafka.connect.sink.cdc.debezium.rdbms.RdbmsHandler',
      'com.mongodb.kafka.connect.sink.cdc.debezium.rdbms.mysql.MysqlHandler',
      'com.mongodb.kafka.connect.sink.cdc.debezium.rdbms.postgres.PostgresHandler',
    ],
    doc: 'Tells the sink whether tombstone keys come from MongoDB or from a relational database. By default, the sink infers this from the preceding events.',
  },
  'max.batch.size': {
    type: 'int',
    default: 2000,
    min: 0,
    max: 100_000,
    doc: 'The maximum number of records in one write. 0 means the default.',
  },
} as const;

export type SinkConfig = ConfigOf<typeof sinkSettings>;
