/** The S3 sink with listings that have empty pages, and with credentials from a role. */
import {
  ConnectConfigError,
  configOf,
  createPluginContext,
  type RawConfig,
  RetriableError,
  SinkHarness,
} from '@ottla/connect';
import { expect, onTestFinished, test, vi } from 'vitest';
import { serveDuringTest } from '../../../foundation/testing/test/support/aws/loopback-server.ts';
import { passingIssuerFailures, startRoleIssuer } from '../../../foundation/testing/test/support/aws/role-issuer.ts';
import { type S3Server, startS3Server } from '../../../foundation/testing/test/support/aws/s3-server.ts';
import { s3Sink } from '../src/s3/connector.ts';

const keys = { 'aws.access.key.id': 'test-key', 'aws.secret.access.key': 'test-secret' };
const at = (endpoint: string): RawConfig => ({ 'store.url': endpoint, 's3.bucket.name': 'lake' });
const ids = (count: number): number[] => Array.from({ length: count }, (_, id) => id);

/** The sink uses the role of its worker only without `store.url`, so the SDK gets the address from the environment. */
function withoutKeys({ endpoint }: S3Server): RawConfig {
  vi.stubEnv('AWS_ENDPOINT_URL_S3', endpoint);
  return { 's3.bucket.name': 'lake', 's3.path.style.access.enabled': 'true' };
}

function sinkWith(config: RawConfig, records: number): SinkHarness {
  const sink = new SinkHarness(s3Sink, config);
  sink.append(ids(records).map((id) => ({ topic: 'a', value: { id }, timestamp: id })));
  onTestFinished(() => sink.crash());
  return sink;
}

function storedIds({ objects }: S3Server): number[] {
  const lines = [...objects.values()].flatMap(({ body }) => body.toString().trim().split('\n'));
  return lines.map((line) => (JSON.parse(line) as { id: number }).id).sort((one, other) => one - other);
}

test.each([1, 1000])(
  'a task that starts within an object stores no record twice, with %d keys in a page',
  async (pageKeys) => {
    const server = await startS3Server(pageKeys);
    const config = { ...at(server.endpoint), ...keys, 'flush.size': '4' };
    const first = sinkWith(config, 8);
    await first.start();
    await first.deliver();
    await first.stop();

    // The group was reset to offset 6, and the bucket has objects for 0 to 3 and 4 to 7.
    const second = new SinkHarness(s3Sink, config);
    second.append(ids(10).map((id) => ({ topic: 'a', value: id < 6 ? null : { id }, timestamp: id })));
    await second.start();
    await second.deliver();
    await second.stop();

    expect(storedIds(server)).toEqual(ids(10));
  },
);

test.each(passingIssuerFailures)(
  '$status $code from $issuer is retriable, and the same task continues',
  async (failure) => {
    const issuer = await startRoleIssuer(failure);
    const server = await startS3Server();
    const sink = sinkWith({ ...withoutKeys(server), 'flush.size': '2' }, 2);
    await sink.start();

    await expect(sink.deliver()).rejects.toBeInstanceOf(RetriableError);
    issuer.failures = 0;
    await sink.deliver();

    expect(storedIds(server)).toEqual(ids(2));
  },
);

test('throttling by STS is a warning before a start, and an error in the check of a user', async () => {
  await startRoleIssuer({ issuer: 'sts', status: 400, code: 'Throttling' });
  const config = configOf(s3Sink, withoutKeys(await startS3Server()));
  const check = async (isStart: boolean): Promise<unknown> =>
    s3Sink.check?.(config, { ...createPluginContext(), isStart });

  expect(await check(true)).toMatchObject([{ level: 'warning' }]);
  await expect(check(false)).rejects.toThrow('Throttling');
});

test('a role that STS denies fails the task, with advice about the role', async () => {
  await startRoleIssuer({ issuer: 'sts', status: 403, code: 'AccessDenied' });
  const sink = sinkWith({ ...withoutKeys(await startS3Server()), 'flush.size': '1' }, 1);
  await sink.start();
  const delivery = sink.deliver();

  await expect(delivery).rejects.toBeInstanceOf(ConnectConfigError);
  await expect(delivery).rejects.toThrow('trust policy');
});

test.each(['KMS.ThrottlingException', 'BadDigest', 'IncompleteBody'])(
  '400 %s from the store is retriable',
  async (code) => {
    const endpoint = await serveDuringTest((_request, response) =>
      response.writeHead(400).end(`<Error><Code>${code}</Code></Error>`),
    );
    const sink = sinkWith({ ...at(endpoint), ...keys, 'flush.size': '1' }, 1);
    await sink.start();

    await expect(sink.deliver()).rejects.toBeInstanceOf(RetriableError);
  },
);

test('400 for HEAD, which cannot report that a token has expired, is retriable', async () => {
  const listing =
    '<ListBucketResult><Contents><Key>topics/a/partition=0/a+0+0000000000.json</Key></Contents></ListBucketResult>';
  const endpoint = await serveDuringTest(({ method }, response) =>
    response.writeHead(method === 'HEAD' ? 400 : 200).end(listing),
  );
  const sink = sinkWith({ ...at(endpoint), ...keys, 'flush.size': '1' }, 1);
  await sink.start();

  await expect(sink.deliver()).rejects.toBeInstanceOf(RetriableError);
});
