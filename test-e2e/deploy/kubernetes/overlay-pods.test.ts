/** The overlays of deploy/kubernetes on real Kubernetes. Run it with `npm run with-kubernetes`. */
import { findMinio } from '../../support/programs/minio.ts';
import { images, testWithPods as test } from './fixtures.ts';
import { runOverlayGrowth } from './growth.ts';
import { runProduction } from './production.ts';
import { runRestoreJob } from './restore.ts';
import { replaceCa, runSecure } from './secure.ts';
import { runSmall } from './small.ts';

const [image] = images;

test('the overlay single grows to three pods', ({ cluster }) => runOverlayGrowth(cluster, image));

test('the overlay small survives an eviction and a rolling update', ({ cluster }) => runSmall(cluster, images));

test('the overlay secure requires TLS and logins, and gets a new CA', ({ cluster, folder }) =>
  runSecure(cluster, folder, (check, directory) =>
    cluster.with('secure', image, async () => {
      await check();
      await replaceCa(cluster, directory);
    }),
  ));

test('the overlay production has racks, and gains and loses a broker', ({ cluster }) => runProduction(cluster, image));

test('the restore Job brings back a destroyed cluster', async ({ cluster, need }) =>
  runRestoreJob(cluster, image, need(await findMinio())));
