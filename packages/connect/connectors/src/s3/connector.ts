/** The declaration of the S3 sink. */
import { defineSink, type Finding, loadDriver, type PluginContext, type SinkConnector } from '@ottla/connect';
import { type Config, problemsOf, settings } from './settings.ts';

export const s3Sink: SinkConnector = defineSink({
  name: 's3-sink',
  doc: 'Writes the values of records to S3 or a compatible store, as JSON lines or Parquet, each record once. It needs the package `@aws-sdk/client-s3`, and the rights to put, get and list objects.',
  classNames: ['io.confluent.connect.s3.S3SinkConnector'],
  settings,
  ignored: [
    'confluent.*',
    's3.part.size',
    's3.part.retries',
    's3.retry.backoff.ms',
    'retry.backoff.ms',
    's3.wan.mode',
    's3.http.send.expect.continue',
    's3.compression.level',
    'schemas.cache.config',
    'schema.generator.class',
    'locale',
  ],
  fixed: {
    'storage.class': ['io.confluent.connect.s3.storage.S3Storage'],
    'schema.compatibility': ['NONE'],
    'timestamp.extractor': ['Record'],
    'enable.conditional.writes': ['true'],
    'store.kafka.keys': ['false'],
    'store.kafka.headers': ['false'],
    's3.object.tagging': ['false'],
    'directory.delim': ['/'],
    'file.delim': ['+'],
    'filename.offset.zero.pad.width': ['10'],
  },
  unsupported: {
    's3.credentials.provider.*': 'Set the keys, or give the worker a role or the variables of AWS.',
    'partition.field.name': 'Objects are grouped by partition or by time.',
  },
  validate: problemsOf,
  check: async (config, context) => {
    const bucket = await openBucket(config, context);
    // Readers of tables in S3 skip names that begin with an underscore.
    const key = `${config['topics.dir']}/_ottla-check-${context.connector.replace(/\W/g, '-')}`;
    const write = (): Promise<boolean> => bucket.create(key, Buffer.from('\n'), 'text/plain', {});
    try {
      await bucket.list(`${config['topics.dir']}/`);
      const overwrites = (await write()) && (await write());
      const rest = (await bucket.delete(key)) ? '' : ` The test object ${key} stays, because it cannot be deleted.`;
      const findings: Finding[] = [
        { level: 'ok', message: `The bucket ${config['s3.bucket.name']} can be listed and written.${rest}` },
      ];
      const message = 'The store ignores conditional writes. After a failure, records may be lost or stored twice.';
      return overwrites ? [...findings, { level: 'warning', message }] : findings;
    } finally {
      bucket.close();
    }
  },
  start: async (config, context) => {
    const [{ S3SinkTask }, { formatOf }] = await Promise.all([import('./s3-sink.ts'), import('./formats.ts')]);
    const format = await formatOf(config);
    return new S3SinkTask({ bucket: await openBucket(config, context), format }, config, context);
  },
});

async function openBucket(config: Config, context: PluginContext) {
  const { Bucket } = await loadDriver('@aws-sdk/client-s3', () => import('./bucket.ts'));
  return new Bucket(config, context.signal);
}
