/** The bucket and `ottla restore` against MinIO with TLS, directly and through a proxy with faults. */

import { findVersion, releases } from '../../support/programs/earlier-version.ts';
import { findMinio, Minio } from '../../support/programs/minio.ts';
import type { Found } from '../../support/requirements.ts';
import { sized } from '../../support/settings.ts';
import { test as base } from '../../support/test.ts';
import { checkKills, checkSlowLink } from './bad-link.ts';
import { FaultyProxy } from './faulty-proxy.ts';
import { checkKafkaClient, checkLevel9, checkProofs } from './points.ts';
import { checkContract, checkExpiryRule, checkLosses, checkOptions } from './provider.ts';

const test = base.extend<{ server: Found<Minio>; minio: Minio; proxy: FaultyProxy }>({
  server: [
    async ({}, use) => {
      const program = await findMinio();
      if ('missing' in program) return use(program);
      const minio = await Minio.started(program.found);
      await use({ found: minio });
      await minio.close();
    },
    { scope: 'file' },
  ],
  minio: ({ need, server }, use) => use(need(server)),
  proxy: async ({ minio }, use) => {
    const proxy = await FaultyProxy.before(minio);
    await use(proxy);
    proxy.close();
  },
});

test('the store keeps its contract, also without checksums and conditional writes', ({ minio, proxy }) =>
  checkContract(minio, proxy));

test('the options and the advice of the guide for S3 work', ({ minio }) => checkOptions(minio));

test('doctor reports a lifecycle rule that will delete the backup', ({ minio }) => checkExpiryRule(minio));

test('lost segments are skipped on request, and an archived one never is', ({ minio, proxy }) =>
  checkLosses(minio, proxy));

test('every proof of a point finds a changed byte', ({ minio }) => checkProofs(minio));

test('kcat reads the same records from a restored topic', ({ minio }) => checkKafkaClient(minio));

test('this version and 0.4.0 share a backup at level 9', async ({ minio, need }) => {
  await checkLevel9(minio, need(await findVersion(releases.find(({ level }) => level === 9)!.commit)));
});

test('a restore over a slow link downloads little twice', ({ minio, proxy }) =>
  checkSlowLink(minio, proxy, sized(195, 32)));

test('a restore continues after kills and faults of the link', ({ minio, proxy }) =>
  checkKills(minio, proxy, sized(2048, 192)));
