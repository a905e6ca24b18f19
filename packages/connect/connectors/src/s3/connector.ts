/** The declaration of the S3 sink. */

import { messageOf } from '@ottla/base';
import { defineSink, type Finding, loadDriver, type PluginContext, rethrow, type SinkConnector } from '@ottla/connect';
import type { Bucket } from './bucket.ts';
import { type Config, problemsOf, settings, shortName } from './settings.ts';

export const s3Sink: SinkConnector = defineSink({
  name: 's3-sink',
  doc: 'Writes record values exactly once to S3 or a compatible store, as JSON lines, Avro or Parquet. It needs the `@aws-sdk/client-s3` package, and permission to put, get and list objects.',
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
    's3.credentials.provider.*': 'Set the access keys, or give the worker an IAM role or AWS environment variables.',
    'partition.field.name': 'Objects are grouped by partition or by time.',
  },
  validate: problemsOf,
  tombstoneAdvice: (config) =>
    config['behavior.on.null.values'] === undefined
      ? 'To accept the loss, set behavior.on.null.values to ignore.'
      : undefined,
  check: async (config, context) => {
    const bucket = await openBucket(config, context);
    try {
      await bucket.list(`${config['topics.dir']}/`);
      const listed: Finding = { level: 'ok', message: `The bucket ${config['s3.bucket.name']} can be listed.` };
      // A new object may trigger other programs, so only the user's own check writes one.
      const written = context.isStart === true ? [] : await tryWriting(bucket, config, context);
      return [listed, ...written, ...unusedCompression(config)];
    } catch (error) {
      // An error would end the program. Its tasks repeat their requests.
      if (context.isStart !== true || !bucket.isBusy(error)) throw error;
      return [{ level: 'warning', message: `${messageOf(error)} The sink will try again.` }];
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

function unusedCompression(config: Config): Finding[] {
  const format = shortName(config['format.class']);
  const unused = [
    ...(config['s3.compression.type'] !== 'none' && format !== 'json' ? ['s3.compression.type'] : []),
    ...(config['avro.codec'] !== 'null' && format !== 'avro' ? ['avro.codec'] : []),
  ];
  const own = format === 'json' ? 's3.compression.type' : `${format}.codec`;
  return unused.map((key) => ({ level: 'warning', message: `${key} has no effect on ${format}. Use ${own}.` }));
}

async function openBucket(config: Config, context: PluginContext) {
  const sdk = await loadDriver('@aws-sdk/client-s3', () => import('@aws-sdk/client-s3').catch(rethrow));
  return new (await import('./bucket.ts')).Bucket(sdk, config, context.signal);
}

async function tryWriting(bucket: Bucket, config: Config, { connector }: PluginContext): Promise<Finding[]> {
  // Readers of tables in S3 skip names that begin with an underscore.
  const key = `${config['topics.dir']}/_ottla-check-${connector.replace(/\W/g, '-')}`;
  const write = (): Promise<boolean> => bucket.create(key, Buffer.from('\n'), 'text/plain', {});
  let overwrites: boolean;
  try {
    overwrites = (await write()) && (await write());
  } catch (error) {
    if (!bucket.isDenial(error)) throw error;
    const message = `${messageOf(error)} If they may write only into the directories of the topics, the sink works all the same.`;
    return [{ level: 'warning', message }];
  }
  const rest = (await bucket.delete(key)) ? '' : ` The test object ${key} stays, because it cannot be deleted.`;
  const written: Finding = { level: 'ok', message: `The bucket can be written.${rest}` };
  const message = 'The store ignores conditional writes. After a failure, records may be lost or stored twice.';
  return overwrites ? [written, { level: 'warning', message }] : [written];
}
