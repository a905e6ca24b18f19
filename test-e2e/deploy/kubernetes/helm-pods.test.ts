/** The chart on real Kubernetes. Run it with `npm run with-kubernetes`. */
import { findMinio } from '../../support/programs/minio.ts';
import { images, testWithPods as test } from './fixtures.ts';
import { runHelmBrokers, runHelmScaling } from './releases.ts';
import { runServiceAccounts } from './service-accounts.ts';
import { runHelmConnect } from './with-connect.ts';

const [image] = images;

test('helm-scaling: a release is updated and scaled under load', ({ cluster, helm }) =>
  runHelmScaling(cluster, helm, images));

test('helm-brokers: the second broker of each pod serves clients, and is drained', ({ cluster, helm }) =>
  runHelmBrokers(cluster, helm, image));

test('helm-connect: a connector continues after crashes of containers', async ({ cluster, helm, folder, need }) =>
  runHelmConnect(cluster, helm, image, { folder, minioProgram: need(await findMinio()) }));

test('helm-accounts: a pod logs in with its token, while a secured cluster grows and restarts', ({
  cluster,
  helm,
  folder,
}) => runServiceAccounts(cluster, helm, images, folder));
