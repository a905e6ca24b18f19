/** A real Kubernetes control plane accepts the manifests of deploy/kubernetes and the chart, and their pods form clusters. */
import { describe } from 'vitest';
import { findMinio } from '../../support/programs/minio.ts';
import { checkAcceptance } from './acceptance.ts';
import { checkChanges } from './chart-changes.ts';
import { checkRefusals, checkRenders, checkSettings, checkUsualValues } from './chart-renders.ts';
import { checkUpgrade } from './chart-upgrade.ts';
import { DockerRuntime } from './containers.ts';
import { images, onProcesses, test } from './fixtures.ts';
import { runHelmUpgrade } from './from-release.ts';
import { overlays } from './overlays.ts';
import { runProduction } from './production.ts';
import { runHelmBrokers, runHelmScaling } from './releases.ts';
import { runRestoreJob } from './restore.ts';
import { runSecure } from './secure.ts';
import { runSmall } from './small.ts';
import { runHelmConnect } from './with-connect.ts';

const [image] = images;

describe('without running pods', () => {
  for (const overlay of overlays)
    test(`the API server accepts the overlay ${overlay}`, ({ plane, folder }) =>
      checkAcceptance(plane, folder, overlay));

  test('the chart turns settings into variables, and keeps secret ones in the Secret', ({ helm }) =>
    checkSettings(helm));

  test('the chart has the values that most charts have', ({ helm }) => checkUsualValues(helm));

  test('the chart renders the objects of the overlays', ({ helm, plane, folder }) => checkRenders(helm, plane, folder));

  test('the chart refuses values that cannot work', ({ helm }) => checkRefusals(helm));

  test('the chart refuses harmful changes, with advice that works', ({ helm, plane }) => checkChanges(helm, plane));

  test('the values of 0.5.0 keep their meaning in an upgrade', ({ helm, plane }) => checkUpgrade(helm, plane));
});

describe('with running pods', () => {
  test('the overlay small survives an eviction and a rolling update', ({ cluster }) => runSmall(cluster, images));

  test('the overlay secure requires TLS and logins', ({ cluster, folder }) =>
    runSecure(cluster, folder, (check) => cluster.with('secure', image, check)));

  test('the overlay production has racks, and gains and loses a broker', ({ cluster }) =>
    runProduction(cluster, image));

  test('helm-scaling: a release is updated and scaled under load', ({ cluster, helm }) =>
    runHelmScaling(cluster, helm, images));

  test('helm-brokers: the second broker of each pod serves clients, and is drained', ({ cluster, helm }) =>
    runHelmBrokers(cluster, helm, image));
});

if (!onProcesses)
  describe('with the image', () => {
    const reason = 'the pods do not run as containers';

    test('helm-connect: a connector continues after crashes of containers', async ({
      cluster,
      helm,
      folder,
      need,
      skip,
    }) => {
      skip(!(cluster.runtime instanceof DockerRuntime), reason);
      await runHelmConnect(cluster, helm, image, { folder, minioProgram: need(await findMinio()) });
    });

    test('helm-upgrade: the last release is upgraded and rolled back under load', async ({ cluster, helm, skip }) => {
      skip(!(cluster.runtime instanceof DockerRuntime), reason);
      await runHelmUpgrade(cluster, helm, image);
    });

    test('the restore Job brings back a destroyed cluster', async ({ cluster, need, skip }) => {
      skip(!(cluster.runtime instanceof DockerRuntime), reason);
      await runRestoreJob(cluster, image, need(await findMinio()));
    });
  });
