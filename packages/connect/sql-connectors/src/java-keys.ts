/** Settings of Debezium and of Confluent's JDBC connectors that Ottla lacks. They are reported as unsupported, not as misspelled. */

const lacking = (owner: string, keys: string): Record<string, string> =>
  Object.fromEntries(keys.split(/\s+/).map((key) => [key, `Ottla has no equivalent of this ${owner} setting.`]));

export const debeziumKeys: Readonly<Record<string, string>> = lacking(
  'Debezium',
  `column.propagate.source.type datatype.propagate.source.type converters post.processors custom.metric.tags
  database.connectionTimeZone database.serverTimezone database.initial.statements database.protocol database.query.timeout.ms
  database.ssl.keystore* database.ssl.truststore* database.sslpassword database.sslfactory enable.time.adjuster
  event.processing.failure.handling.mode event.deserialization.failure.handling.mode event.converting.failure.handling.mode
  inconsistent.schema.handling.mode flush.lsn.source gtid.source.* gtid.new.channel.position heartbeat.topics.prefix
  hstore.handling.mode include.query include.schema.comments include.unknown.datatypes incremental.snapshot.*
  message.prefix.* money.fraction.digits notification.* offset.flush.* openlineage.* read.only replica.identity.autoset.values
  sanitize.field.names schema.refresh.mode skip.messages.without.change slot.stream.params snapshot.delay.ms
  snapshot.include.collection.list snapshot.isolation.mode snapshot.lock.timeout.ms snapshot.locking.mode* snapshot.mode.*
  snapshot.query.mode* snapshot.select.statement.overrides* snapshot.tables.order.by.row.count source.struct.version
  sourceinfo.struct.maker streaming.delay.ms table.ignore.builtin toasted.value.placeholder unavailable.value.placeholder
  topic.delimiter topic.heartbeat.prefix topic.naming.strategy topic.transaction transaction.topic truncate.handling.mode
  xmin.fetch.interval.ms`,
);

export const jdbcSourceKeys: Readonly<Record<string, string>> = lacking(
  'Confluent JDBC source',
  `catalog.pattern schema.pattern numeric.precision.mapping query.suffix query.retry.attempts timestamp.initial
  timestamp.granularity timestamp.columns.mapping incrementing.column.mapping transaction.isolation.mode
  jdbc.credentials.provider.*`,
);

export const jdbcSinkKeys: Readonly<Record<string, string>> = lacking(
  'Debezium or Confluent JDBC sink',
  `collection.naming.strategy column.naming.strategy table.naming.strategy field.exclude.list table.types date.timezone
  timestamp.fields.list timestamp.precision.mode trim.sensitive.log dialect.postgres.* dialect.sqlserver.* mssql.*
  jdbc.credentials.provider.*`,
);
