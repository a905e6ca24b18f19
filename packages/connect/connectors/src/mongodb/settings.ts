/** The settings of the connectors for MongoDB, with the keys of Debezium's source and of MongoDB's sink. */
import type { ConfigOf } from '@ottla/connect';

export const sourceSettings = {
  'mongodb.connection.string': {
    type: 'password',
    required: true,
    aliases: ['connection.uri'],
    doc: 'For example `mongodb://host:27017/?replicaSet=rs0`.',
  },
  'mongodb.user': { type: 'string', doc: 'The user, unless the connection string has one.' },
  'mongodb.password': { type: 'password', doc: 'The password of this user.' },
  'mongodb.authsource': { type: 'string', doc: 'The database that has this user. Default: `admin`.' },
  'topic.prefix': {
    type: 'string',
    required: true,
    aliases: ['mongodb.name'],
    doc: 'The beginning of the names of the topics.',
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
    doc: 'Regular expressions for DATABASE.COLLECTION. Default: all.',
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
    doc: 'What the change stream watches. The user needs the right to read all of it.',
  },
  'capture.target': { type: 'string', doc: 'The DATABASE or DATABASE.COLLECTION of a narrower scope.' },
  'capture.mode': {
    type: 'enum',
    allowed: [
      'change_streams_update_full',
      'change_streams_update_full_with_pre_image',
      'change_streams',
      'change_streams_with_pre_image',
    ],
    default: 'change_streams_update_full',
    doc: 'Whether an update has the whole document in `after`, and the previous one in `before`.',
  },
  'capture.mode.full.update.type': {
    type: 'enum',
    allowed: ['lookup', 'post_image'],
    default: 'lookup',
    doc: '`lookup` may give a later state of the document. `post_image` is exact, and needs `changeStreamPreAndPostImages` on the collection.',
  },
  'snapshot.mode': {
    type: 'enum',
    allowed: ['initial', 'initial_only', 'no_data', 'never', 'when_needed'],
    default: 'initial',
    doc: 'Whether existing documents are read, also those of a collection that is included later. `when_needed` reads them again if the oplog has lost the position; deletions in the gap are missed.',
  },
  'max.batch.size': {
    type: 'int',
    default: 2048,
    min: 1,
    max: 100_000,
    aliases: ['snapshot.fetch.size'],
    doc: 'The documents or changes in one batch.',
  },
  'tombstones.on.delete': { type: 'boolean', default: true, doc: 'Whether a tombstone follows each delete event.' },
  'skipped.operations': { type: 'list', allowed: ['c', 'u', 'd', 't', 'none'], doc: 'The changes to leave out.' },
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
    doc: 'For example `mongodb://user:password@host:27017/?replicaSet=rs0`.',
  },
  database: { type: 'string', required: true, doc: 'The database to write to.' },
  collection: { type: 'string', doc: 'The collection to write to. Default: the name of the topic.' },
  'topic.override': { type: 'map', doc: '`topic.override.TOPIC.collection` is the collection for that topic.' },
  'document.id.strategy': {
    type: 'string',
    default: 'auto',
    doc: '`auto` takes `_id` from the value, else from the key, else from topic, partition and offset. Others: ProvidedInValueStrategy, ProvidedInKeyStrategy, FullKeyStrategy, and KafkaMetaDataStrategy, for which BsonOidStrategy stands too. UuidStrategy makes a UUID from topic, partition and offset, so that a repeated record changes nothing.',
  },
  'document.id.strategy.overwrite.existing': {
    type: 'boolean',
    default: false,
    doc: 'Whether UuidStrategy replaces an `_id` that the value has. It has no effect on the other strategies.',
  },
  'delete.on.null.values': {
    type: 'boolean',
    default: true,
    doc: 'Whether a tombstone deletes the document of its key. A delete event always does.',
  },
  'change.data.capture.handler': {
    type: 'enum',
    allowed: [
      'com.mongodb.kafka.connect.sink.cdc.debezium.mongodb.ChangeStreamHandler',
      'com.mongodb.kafka.connect.sink.cdc.debezium.rdbms.RdbmsHandler',
      'com.mongodb.kafka.connect.sink.cdc.debezium.rdbms.mysql.MysqlHandler',
      'com.mongodb.kafka.connect.sink.cdc.debezium.rdbms.postgres.PostgresHandler',
    ],
    doc: 'Says whether the keys of tombstones come from MongoDB. Default: the events before them show it.',
  },
  'max.batch.size': {
    type: 'int',
    default: 2000,
    min: 0,
    max: 100_000,
    doc: 'The records in one write. 0 means the default.',
  },
} as const;

export type SinkConfig = ConfigOf<typeof sinkSettings>;
