/** Upgrades and failures of a release on real Kubernetes. Run it with `npm run with-kubernetes`. */
import { findVersion, releases } from '../../support/programs/earlier-version.ts';
import { images, testWithPods as test } from './fixtures.ts';
import { runHelmUpgrade } from './from-release.ts';
import { runGrowth } from './growth.ts';
import { runBadSetting, runRestartDuringMove } from './mishaps.ts';

const [image] = images;
const findRelease = () => findVersion(releases.at(-1)!.commit);

test('helm-growth: one pod of the last release is upgraded, grows to three, is drained and loses its volume', async ({
  cluster,
  helm,
  need,
}) => {
  need(await findRelease());
  await runGrowth(cluster, helm, image);
});

test('helm-upgrade: the last release is upgraded and rolled back under load', async ({ cluster, helm, need }) =>
  runHelmUpgrade(cluster, helm, image, need(await findRelease())));

test('helm-setting: a bad setting stops only the first updated pod', ({ cluster, helm }) =>
  runBadSetting(cluster, helm, image));

test('helm-move: all pods restart during a throttled move, and serve new clients', ({ cluster, helm }) =>
  runRestartDuringMove(cluster, helm, image));
