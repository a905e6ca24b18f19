/** The overlays of deploy/kubernetes on real Kubernetes. Run it with `npm run with-kubernetes`. */
import { findMinio } from '../../support/programs/minio.ts';
import { images, testWithPods as test } from './fixtures.ts';
import { runProduction } from './production.ts';
import { runRestoreJob } from './restore.ts';
import { runSecure } from './secure.ts';
import { runSmall } from './small.ts';

const [image] = images;

test('the overlay small survives an eviction and a rolling update', ({ cluster }) => runSmall(cluster, images));

test('the overlay secure requires TLS and logins', ({ cluster, folder }) =>
  runSecure(cluster, folder, (check) => cluster.with('secure', image, check)));

test('the overlay production has racks, and gains and loses a broker', ({ cluster }) => runProduction(cluster, image));

test('the restore Job brings back a destroyed cluster', async ({ cluster, need }) =>
  runRestoreJob(cluster, image, need(await findMinio())));
