/** An S3 store without keys, whose credentials come from STS or from the agent of EKS Pod Identity. */
import { type ObjectStore, StoreThrottledError } from '@ottla/base';
import { nodeObjectStoreTools } from '@ottla/platform-node';
import { expect, onTestFinished, test } from 'vitest';
import {
  type IssuerFailure,
  isolateAwsSdk,
  passingIssuerFailures,
  startRoleIssuer,
} from '../../../foundation/testing/test/support/aws/role-issuer.ts';
import { startS3Server } from '../../../foundation/testing/test/support/aws/s3-server.ts';
import { openObjectStore } from '../src/index.ts';

async function storeAt(endpoint: string): Promise<ObjectStore> {
  const url = `s3://bucket?endpoint=${endpoint}`;
  const store = await openObjectStore({ url, accessKeyId: '', secretAccessKey: '', ...nodeObjectStoreTools });
  onTestFinished(() => store.close());
  return store;
}

test.each<IssuerFailure>([
  ...passingIssuerFailures,
  { issuer: 'sts', status: 400, code: 'ExpiredTokenException' },
  { issuer: 'sts', status: 500, code: 'InternalFailure' },
])('$status $code from $issuer is no refusal, and the same store works afterwards', async (failure) => {
  const issuer = await startRoleIssuer(failure);
  const store = await storeAt((await startS3Server()).endpoint);

  const error: unknown = await store.put('a', [Buffer.from('abc')]).catch((thrown: unknown) => thrown);
  issuer.failures = 0;
  await store.put('a', [Buffer.from('abc')]);

  expect(error).toBeInstanceOf(StoreThrottledError);
  expect(String(error)).toMatch(failure.issuer === 'sts' ? failure.code : 'Pod Identity');
  expect(String(error)).not.toMatch(/region|access\.key|hostname/);
  expect(await store.list('')).toEqual([{ key: 'a', bytes: 3 }]);
});

test('STS may report an identity provider that it cannot reach as an invalid token', async () => {
  const message = "Couldn't retrieve verification key from your identity provider";
  await startRoleIssuer({ issuer: 'sts', status: 400, code: 'InvalidIdentityToken', message });
  const store = await storeAt((await startS3Server()).endpoint);

  await expect(store.get('a')).rejects.toBeInstanceOf(StoreThrottledError);
});

test.each([
  [403, 'AccessDenied'],
  [400, 'InvalidIdentityToken'],
  [404, 'NotFound'],
])('%d %s from STS gets advice about the role, and none about the bucket', async (status, code) => {
  await startRoleIssuer({ issuer: 'sts', status, code });
  const read = (await storeAt((await startS3Server()).endpoint)).get('a');

  await expect(read).rejects.toMatchObject({ code: 'refused' });
  await expect(read).rejects.toThrow(/STS has issued no credentials.*trust policy/);
});

test('without a role, the advice is to set keys', async () => {
  const { endpoint } = await startS3Server();
  isolateAwsSdk(endpoint);
  const read = (await storeAt(endpoint)).get('a');

  await expect(read).rejects.toMatchObject({ code: 'refused' });
  await expect(read).rejects.toThrow('set remote.storage.access.key.id');
});
