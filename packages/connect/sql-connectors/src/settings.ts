/** The settings that the cores read. Their names are those of Debezium and of Confluent's JDBC connectors. */
import type { ConfigOf } from '@ottla/connect';

export const offsetsTableDefault = 'ottla_connect_offsets';

export const serverSettings = {
  'database.hostname': { type: 'string', required: true, doc: 'The host of the database.' },
  'database.user': { type: 'string', required: true, doc: 'The user of the database.' },
  'database.password': { type: 'password', doc: 'The password of the user.' },
  'database.sslmode': {
    type: 'enum',
    default: 'prefer',
    allowed: [
      'disable',
      'prefer',
      'require',
      'verify-ca',
      'verify-full',
      'disabled',
      'preferred',
      'required',
      'trust',
      'verify_ca',
      'verify_identity',
    ],
    aliases: ['database.ssl.mode'],
    doc: "Whether to use TLS. Only the `verify` modes check the server's certificate. MySQL's words mean the same.",
  },
} as const;

export const tlsFileSettings = {
  'database.sslrootcert': { type: 'path', doc: "A PEM file with the authority of the server's certificate." },
  'database.sslcert': { type: 'path', doc: "A PEM file with the client's certificate." },
  'database.sslkey': { type: 'path', doc: "A PEM file with the client's key." },
} as const;

export const urlSettings = {
  'connection.url': {
    type: 'string',
    required: true,
    doc: '`postgresql://HOST:PORT/DATABASE`, `mysql://…` or `mariadb://…`. It may begin with `jdbc:`, and end in `?sslmode=verify-full`.',
  },
  'connection.user': { type: 'string', aliases: ['connection.username'], doc: 'The user, unless the URL has one.' },
  'connection.password': { type: 'password', doc: 'The password of the user.' },
  'db.timezone': {
    type: 'string',
    default: 'UTC',
    aliases: ['use.time.zone', 'database.time_zone'],
    doc: 'The zone of timestamp columns that have none, such as `Europe/Berlin`. Records have UTC. When summer time ends, a column cannot tell the two passes of the repeated hour apart, and both count as the same one.',
  },
} as const;

export const typeSettings = {
  'decimal.handling.mode': {
    type: 'enum',
    default: 'precise',
    allowed: ['precise', 'double', 'string'],
    doc: 'The form of decimals. JSON has a `precise` one as Base64.',
  },
  'time.precision.mode': {
    type: 'enum',
    allowed: ['adaptive', 'adaptive_time_microseconds', 'connect', 'isostring'],
    doc: 'By default, times keep the precision of their column. `connect` cuts them to milliseconds, and `isostring` writes them as ISO 8601.',
  },
  'interval.handling.mode': {
    type: 'enum',
    default: 'numeric',
    allowed: ['numeric', 'string'],
    doc: "PostgreSQL's intervals as microseconds, with 30.4375 days in a month, or exactly, as ISO 8601.",
  },
  'bigint.unsigned.handling.mode': {
    type: 'enum',
    default: 'long',
    allowed: ['long', 'precise'],
    doc: "MySQL's `BIGINT UNSIGNED` as `int64`, which refuses values from 2^63 on, or as a decimal.",
  },
} as const;

export const changeSettings = {
  'topic.prefix': {
    type: 'string',
    required: true,
    aliases: ['database.server.name'],
    doc: 'The events of a table go to the topic `PREFIX.SCHEMA.TABLE`.',
  },
  'topic.name.adjustment.mode': {
    type: 'enum',
    default: 'underscore',
    allowed: ['underscore', 'unicode'],
    doc: 'A character that a topic cannot have becomes `_`, or `_u` and its four hexadecimal digits. Two tables with one topic are refused.',
  },
  'schema.include.list': {
    type: 'list',
    aliases: ['database.include.list', 'schema.whitelist', 'database.whitelist'],
    doc: 'Regular expressions for the schemas, in MySQL the databases, to read. Default: all.',
  },
  'schema.exclude.list': {
    type: 'list',
    aliases: ['database.exclude.list', 'schema.blacklist', 'database.blacklist'],
    doc: 'Regular expressions for schemas to leave out.',
  },
  'table.include.list': {
    type: 'list',
    aliases: ['table.whitelist'],
    doc: 'Regular expressions for the tables to read, as `SCHEMA.TABLE`. Default: all.',
  },
  'table.exclude.list': {
    type: 'list',
    aliases: ['table.blacklist'],
    doc: 'Regular expressions for tables to leave out.',
  },
  'column.include.list': {
    type: 'list',
    aliases: ['column.whitelist'],
    doc: 'Regular expressions for the columns of values, as `SCHEMA.TABLE.COLUMN`. Default: all.',
  },
  'column.exclude.list': {
    type: 'list',
    aliases: ['column.blacklist'],
    doc: 'Regular expressions for columns to leave out of values.',
  },
  'column.mask.with': {
    type: 'map',
    doc: '`column.mask.with.N.chars` has regular expressions for columns of text whose values become N asterisks.',
  },
  'column.mask.hash': {
    type: 'map',
    doc: "`column.mask.hash.v2.SHA-256.with.salt.SALT` has regular expressions for columns of text whose values become their hash, cut to the column's length. Without `v2.`, it is Debezium's first form. The salt is visible wherever the config is.",
  },
  'column.truncate.to': {
    type: 'map',
    doc: '`column.truncate.to.N.chars` has regular expressions for columns of text that are cut to N characters.',
  },
  'message.key.columns': {
    type: 'string',
    doc: 'Other keys than the primary keys, like `public.orders:id,line;public.users:email`. The tables are regular expressions.',
  },
  'snapshot.mode': {
    type: 'enum',
    default: 'initial',
    allowed: [
      'initial',
      'initial_only',
      'when_needed',
      'always',
      'exported',
      'no_data',
      'never',
      'schema_only',
      'recovery',
      'schema_only_recovery',
    ],
    doc: '`initial` and `exported` copy each table once, also one that is included later. `initial_only` then ends. `when_needed` copies again if a start finds that the slot or the file with its position is gone, and `always` at each start. The others read only changes.',
  },
  'snapshot.vanished.keys': {
    type: 'enum',
    default: 'warn',
    allowed: ['warn', 'delete'],
    doc: 'What a snapshot at a start does if the topic already has keys that the table lacks. `delete` publishes a delete event for each. Choose it only if nobody else writes the topic.',
  },
  'snapshot.auto': {
    type: 'boolean',
    doc: 'Whether the source copies a table again by itself when its rows have changed without events. Default: true, except for a connector whose offsets began with version 0.4 or older, with the transform `outbox`, and with a `snapshot.mode` that reads only changes.',
  },
  'snapshot.auto.interval.ms': {
    type: 'duration',
    default: 60_000,
    min: 0,
    doc: 'The least time between two automatic copies of a table. Unless it is 0, the source also waits ten times as long as the last copy took.',
  },
  'snapshot.auto.rows.per.second': {
    type: 'int',
    default: 10_000,
    min: 1,
    doc: 'The most rows that an automatic copy reads in a second. That includes the first copy of a large table that joins a running source.',
  },
  'snapshot.delete.max.percent': {
    type: 'int',
    default: 25,
    min: 0,
    max: 100,
    doc: 'If a table lacks more than this share of its copy, and more than ten keys, only `ottla connect snapshot --force` deletes them. With 0 that holds for every key, and with 100 for none.',
  },
  'include.schema.changes': {
    type: 'boolean',
    default: false,
    doc: 'There is no topic of DDL statements. `true` is taken, with a warning.',
  },
  'tombstones.on.delete': { type: 'boolean', default: true, doc: 'Whether a tombstone follows each delete event.' },
  'skipped.operations': {
    type: 'list',
    default: ['t'],
    allowed: ['c', 'u', 'd', 't', 'none'],
    doc: 'The operations that are not published. `t` is `TRUNCATE`.',
  },
  'max.batch.size': {
    type: 'int',
    default: 1000,
    min: 1,
    max: 100_000,
    doc: 'The source stops reading its connection while this many rows wait.',
  },
  'heartbeat.interval.ms': {
    type: 'duration',
    default: 5000,
    min: 0,
    doc: 'How often the position is stored while only other tables change, so that the server can remove its log. New tables are looked for as often.',
  },
} as const;

export const pollingSettings = {
  'table.include.list': {
    type: 'list',
    aliases: ['table.whitelist'],
    doc: 'Regular expressions for the tables or views to read, as `TABLE` or `SCHEMA.TABLE`. Default: all tables of the default schema.',
  },
  query: {
    type: 'string',
    default: '',
    doc: 'A `SELECT` to read instead of tables. Its rows have no key, and go to the topic `topic.prefix`.',
  },
  'numeric.mapping': {
    type: 'enum',
    default: 'none',
    allowed: ['none', 'precision_only', 'best_fit', 'best_fit_eager_double'],
    doc: "PostgreSQL's `numeric` of up to 18 digits becomes an integer if it has no fraction. Otherwise `best_fit` makes it a `float64`, and the last value does so for any length. As with Confluent's connector, MySQL's `DECIMAL` does not change.",
  },
  'table.exclude.list': {
    type: 'list',
    aliases: ['table.blacklist'],
    doc: 'Regular expressions for tables to leave out.',
  },
  'topic.prefix': {
    type: 'string',
    default: '',
    doc: "The rows go to the topic with this text before the table's name.",
  },
  mode: {
    type: 'enum',
    required: true,
    allowed: ['incrementing', 'timestamp', 'timestamp+incrementing', 'bulk'],
    doc: 'The columns that show which rows are new. `bulk` reads all rows each time.',
  },
  'incrementing.column.name': {
    type: 'string',
    default: '',
    doc: 'A unique column that grows. Default: the primary key. A row is missed if it commits after one with a greater value was read.',
  },
  'timestamp.column.name': {
    type: 'string',
    default: '',
    doc: "A column with the time of the row's last change.",
  },
  'timestamp.delay.interval.ms': {
    type: 'duration',
    default: 0,
    min: 0,
    doc: 'Only rows of this age are read. Set it above the length of transactions, whose rows may otherwise be missed.',
  },
  'poll.interval.ms': { type: 'duration', default: 5000, min: 1, doc: 'How often each table is asked.' },
  'batch.max.rows': {
    type: 'int',
    default: 1000,
    min: 1,
    max: 100_000,
    doc: 'The source stops reading its connection while this many rows wait.',
  },
} as const;

export const sinkSettings = {
  'table.name.format': {
    type: 'string',
    default: '${topic}',
    aliases: ['collection.name.format'],
    doc: '`TABLE` or `SCHEMA.TABLE`. `${topic}` is the topic with `_` for its dots. `${source.table}`, `${source.schema}` and `${source.db}` come from a change event.',
  },
  'table.include.list': {
    type: 'list',
    doc: 'Regular expressions for the tables that records may name, as `SCHEMA.TABLE`. Default: a `${source.…}` must also be in the name of the topic.',
  },
  'insert.mode': {
    type: 'enum',
    default: 'upsert',
    allowed: ['upsert', 'insert', 'update'],
    doc: 'The statement for a row. `upsert` inserts records without a key.',
  },
  'primary.key.mode': {
    type: 'enum',
    default: 'record_key',
    allowed: ['record_key', 'record_value', 'none'],
    aliases: ['pk.mode'],
    doc: "The part of the record that has the row's key.",
  },
  'primary.key.fields': {
    type: 'list',
    aliases: ['pk.fields'],
    doc: "The fields of the row's key, or the column for a key that is a single value. Default: all fields of the record's key.",
  },
  'field.include.list': {
    type: 'list',
    aliases: ['fields.whitelist'],
    doc: 'The fields to write beside the key. Default: all.',
  },
  'delete.enabled': {
    type: 'boolean',
    default: true,
    doc: 'Whether tombstones and delete events delete their row. Otherwise they are skipped.',
  },
  'truncate.enabled': {
    type: 'boolean',
    default: false,
    doc: 'Whether the event of a `TRUNCATE` deletes all rows. A topic with several partitions waits at that event until its table is rebuilt.',
  },
  'foreign.keys': {
    type: 'enum',
    default: 'enforce',
    allowed: ['enforce', 'ignore'],
    doc: "Topics keep no order between tables, so a row may come before the one it refers to. `ignore` turns the checks and actions of foreign keys off for the sink's own writes, in PostgreSQL also triggers.",
  },
  'auto.create': { type: 'boolean', default: true, doc: 'Whether a missing table is created.' },
  'auto.evolve': {
    type: 'boolean',
    default: true,
    doc: 'Whether a missing column is added. No column is changed or dropped.',
  },
  'auto.migrate': {
    type: 'boolean',
    default: false,
    doc: 'Whether the sink widens columns and changes primary keys to follow its records. A table that cannot be written then waits with a warning, while the others go on. One task has all partitions of a topic.',
  },
  'schema.evolution': {
    type: 'enum',
    allowed: ['none', 'basic'],
    doc: 'Overrides `auto.create` and `auto.evolve`: `basic` allows both.',
  },
  'batch.size': { type: 'int', default: 5000, min: 1, max: 100_000, doc: 'The most records in one transaction.' },
  'transaction.idle.timeout.ms': {
    type: 'duration',
    default: 60_000,
    min: 1_000,
    max: 86_400_000,
    doc: 'The database ends a transaction whose worker is silent for this time, so that a frozen task cannot block its successor.',
  },
  'offsets.table': {
    type: 'string',
    default: 'ottla_connect_offsets',
    doc: 'The table in which the sink keeps its offsets.',
  },
} as const;

export type ServerConfig = ConfigOf<typeof serverSettings & typeof tlsFileSettings>;
export type UrlConfig = ConfigOf<typeof urlSettings & typeof tlsFileSettings>;
export type TypeConfig = ConfigOf<typeof typeSettings>;
export type ChangeConfig = ConfigOf<typeof changeSettings>;
export type PollingConfig = TypeConfig & ConfigOf<typeof pollingSettings & Pick<typeof urlSettings, 'db.timezone'>>;
export type SinkConfig = ConfigOf<typeof sinkSettings & Pick<typeof urlSettings, 'db.timezone'>>;
