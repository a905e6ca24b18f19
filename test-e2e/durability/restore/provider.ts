/** The options and the advice of docs/operations/s3.md, against a real server. */
import { equal, match, ok, rejects } from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type BucketLifecycleConfiguration,
  HeadObjectCommand,
  PutBucketLifecycleConfigurationCommand,
} from '@aws-sdk/client-s3';
import { Admin } from '@ottla/admin';
import { Producer } from '@ottla/producer';
import { startNodeProcess } from '../../support/node-process.ts';
import { root } from '../../support/processes.ts';
import type { Minio } from '../../support/programs/minio.ts';
import { checkStoreContract } from '../../support/store-contract.ts';
import { until } from '../../support/wait.ts';
import { backUp, mustBeEqual, restore } from './backed-up.ts';
import type { FaultyProxy } from './faulty-proxy.ts';

/** As it is, and as a server without CRC-32C and conditional writes, which so verifies our MD5. */
export async function checkContract(minio: Minio, proxy: FaultyProxy): Promise<void> {
  await checkStoreContract((prefix) => minio.open(minio.url(prefix)));
  proxy.faultOf = ({ headers }) =>
    'x-amz-checksum-crc32c' in headers || 'if-none-match' in headers
      ? { status: 501, code: 'NotImplemented' }
      : undefined;
  await checkStoreContract((prefix) => minio.open(`${proxy.url(`poor-${prefix}`)}&conditional-writes=false`));
  const dataDir = join(minio.folder, 'poor');
  await rejects(backUp(minio, proxy.url('poor'), dataDir, 1), /add &conditional-writes=false/);
  await backUp(minio, `${proxy.url('poor')}&conditional-writes=false`, dataDir, 1);
}

export async function checkOptions(minio: Minio): Promise<void> {
  const { bucket: Bucket, client, env } = minio;
  const url = minio.url('ottla');
  const original = join(minio.folder, 'options');
  const LifecycleConfiguration = rulesOfGuide();
  await client.send(new PutBucketLifecycleConfigurationCommand({ Bucket, LifecycleConfiguration }));

  match((await restore(env, url.replace(/&ca-file.*/, ''), '--list')).stderr, /add &ca-file=PATH/);
  await rejects(backUp(minio, `${url}&kms-key=unknown`, original, 8), /check kms-key/);
  await backUp(minio, `${url}&kms-key=${minio.kmsKey}`, original, 8);

  const store = await minio.open(url);
  const keys = await store.list('').finally(() => store.close());
  ok(keys.length > 8);
  for (const { key } of keys) {
    const { SSEKMSKeyId = '' } = await client.send(new HeadObjectCommand({ Bucket, Key: `ottla/${key}` }));
    ok(SSEKMSKeyId.endsWith(minio.kmsKey), `${key} is not encrypted`);
  }
  const { code, stderr } = await restore(env, url, '--data-dir', `${original}-new`);
  equal(code, 0, stderr);
  await mustBeEqual(original, `${original}-new`, 8);
}

export async function checkExpiryRule(minio: Minio): Promise<void> {
  const env = { ...minio.env, OTTLA_REMOTE_STORAGE_URL: minio.url('ottla/expiry'), OTTLA_BACKUP_ENABLE: 'true' };
  const node = await startNodeProcess({
    dataDir: join(minio.folder, 'expiry'),
    env: { ...env, OTTLA_BACKUP_INTERVAL_MS: '2000' },
  });
  try {
    await using admin = new Admin({ bootstrapServers: `127.0.0.1:${node.ports.grpc}` });
    await using producer = new Producer({ bootstrapServers: `127.0.0.1:${node.ports.grpc}` });
    await admin.createTopics([{ name: 'orders', partitions: 1 }]);
    const finding = async (): Promise<string> => {
      const { level, found, remedy } = (await admin.diagnose()).find(({ check }) => check === 'bucket') ?? {};
      return `${level}: ${found}; ${remedy}`;
    };
    const setRules = (LifecycleConfiguration: BucketLifecycleConfiguration): Promise<unknown> =>
      minio.client.send(new PutBucketLifecycleConfigurationCommand({ Bucket: minio.bucket, LifecycleConfiguration }));
    const findingWith = async (rules: BucketLifecycleConfiguration): Promise<string> => {
      await setRules(rules);
      await producer.send({ topic: 'orders', value: 'x' });
      await admin.storage.backUp();
      return finding();
    };
    const expiring = (Prefix: string): BucketLifecycleConfiguration => ({
      Rules: [{ ID: 'tidy', Status: 'Enabled', Expiration: { Days: 30 }, Filter: { Prefix } }],
    });

    for (const prefix of ['', 'ottla/expiry/topics/', 'ottla/expiry/snapshots/']) {
      match(await findingWith(expiring(prefix)), /^problem: the lifecycle rule "tidy" .*; remove the rule/);
      await setRules(expiring('logs/'));
      await until('the finding ends without further records', async () => (await finding()).startsWith('ok: '));
    }
    match(await findingWith(expiring('logs/')), /^ok: /);
    match(await findingWith(rulesOfGuide()), /^ok: /);
  } finally {
    await node.stop();
  }
}

function rulesOfGuide(): BucketLifecycleConfiguration {
  const [, rules = ''] = /```json\n(.*?)```/s.exec(readFileSync(`${root}docs/operations/s3.md`, 'utf8')) ?? [];
  return JSON.parse(rules) as BucketLifecycleConfiguration;
}

/** An empty, a short and a missing segment are skipped on request. An archived one never is. */
export async function checkLosses(minio: Minio, proxy: FaultyProxy): Promise<void> {
  const original = join(minio.folder, 'losses');
  await backUp(minio, minio.url('losses'), original, 8);
  const store = await minio.open(minio.url('losses'));
  const segments = (await store.list('topics/')).map(({ key }) => key).filter((key) => key.includes('/segments/'));
  const [empty = '', short = '', missing = ''] = [0, 1, 2].map((index) =>
    segments.find((key) => key.includes(`/${index}/`)),
  );
  await Promise.all([store.put(empty, []), store.put(short, [new Uint8Array(9)]), store.delete(missing)]);
  store.close();
  const parameters = [proxy.url('losses'), '--data-dir', `${original}-new`];

  const refused = await restore(minio.env, ...parameters);
  console.log(refused.stderr);
  equal(refused.code, 1);
  for (const text of [empty, short, missing, '--skip-lost']) ok(refused.stderr.includes(text), `${text} is not named`);

  proxy.faultOf = ({ url }) =>
    url?.includes(short) === true ? { status: 403, code: 'InvalidObjectState' } : undefined;
  const archived = await restore(minio.env, ...parameters, '--skip-lost');
  equal(archived.code, 1);
  match(archived.stderr, /archive class/);

  proxy.faultOf = () => undefined;
  const { code, stdout, stderr } = await restore(minio.env, ...parameters, '--skip-lost');
  equal(code, 0, stderr);
  equal(stdout.match(/^LOST: offsets 0 to /gm)?.length, 3, stdout);
}
