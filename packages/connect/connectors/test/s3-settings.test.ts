import { configOf, parseConfig, type RawConfig } from '@ottla/connect';
import { expect, test } from 'vitest';
import { s3Sink } from '../src/s3/connector.ts';
import { directoriesOf } from '../src/s3/directories.ts';
import { settings } from '../src/s3/settings.ts';

const bucket = { 's3.bucket.name': 'lake' };

test("the usual keys of Confluent's connector are accepted", () => {
  const { problems } = parseConfig(s3Sink, {
    ...bucket,
    's3.part.size': '5242880',
    'flush.size': '3',
    'rotate.interval.ms': '-1',
    'storage.class': 'io.confluent.connect.s3.storage.S3Storage',
    'format.class': 'io.confluent.connect.s3.format.parquet.ParquetFormat',
    'partitioner.class': 'io.confluent.connect.storage.partitioner.DefaultPartitioner',
    'schema.compatibility': 'NONE',
  });

  expect(problems).toEqual([]);
});

test.each<[RawConfig, string]>([
  [{ format: 'io.confluent.connect.s3.format.bytearray.ByteArrayFormat' }, 'format.class'],
  [{ 's3.bucket.name': 's3://lake/a' }, 's3.bucket.name'],
  [{ 'store.url': 'http://127.0.0.1:1' }, 'aws.access.key.id'],
  [{ 'store.url': 'https://s3-mine-1.us-east-1.elb.amazonaws.com' }, 'aws.access.key.id'],
  [{ partitioner: 'TimeBased', 'path.format': 'year=YYYY' }, 'path.format'],
  [{ partitioner: 'daily', timezone: 'Berlin' }, 'timezone'],
])('%j is refused', (config, setting) => {
  expect(parseConfig(s3Sink, { ...bucket, ...config }).problems.map((one) => one.setting)).toEqual([setting]);
});

test.each<[RawConfig, string]>([
  [{ 'topics.dir': '/a/b/' }, 'a/b/routed/partition=3'],
  [{ partitioner: 'daily' }, 'topics/routed/year=2024/month=12/day=31'],
  [{ partitioner: 'hourly', timezone: 'Asia/Kolkata' }, 'topics/routed/year=2025/month=01/day=01/hour=05'],
  [
    { partitioner: 'TimeBased', 'path.format': "'dd'=dd/HHmm", 'partition.duration.ms': '15m' },
    'topics/routed/dd=31/2345',
  ],
])('the directory for %j is %s', (raw, directory) => {
  const origin = { topic: 'orders', partition: 3, offset: 0 };
  const record = { topic: 'routed', value: 1, origin, timestamp: Date.parse('2024-12-31T23:52:00Z') };

  expect(directoriesOf(configOf({ settings }, { ...bucket, ...raw }))(record)).toBe(directory);
});

test.each([
  's3',
  's3-eu-west-1',
  's3.us-gov-west-1',
  's3-fips.dualstack.us-east-2',
  'bucket.vpce-1a.s3.us-east-1.vpce',
])('the role of the worker may sign for %s.amazonaws.com', (host) => {
  expect(parseConfig(s3Sink, { ...bucket, 'store.url': `https://${host}.amazonaws.com` }).problems).toEqual([]);
});
