/** A real Kubernetes control plane accepts the manifests of deploy/kubernetes and the chart. No pods run. */
import { checkAcceptance } from './acceptance.ts';
import { checkChanges } from './chart-changes.ts';
import { checkForeignServices, checkRefusals, checkRenders, checkSettings, checkUsualValues } from './chart-renders.ts';
import { checkHandMadeChanges, checkUpgrade } from './chart-upgrade.ts';
import { testWithPlane as test } from './fixtures.ts';
import { overlays } from './overlays.ts';

for (const overlay of overlays)
  test(`the API server accepts the overlay ${overlay}`, ({ plane, folder }) => checkAcceptance(plane, folder, overlay));

test('the chart turns settings into variables, and keeps secret ones in the Secret', ({ helm }) => checkSettings(helm));

test('the chart has the values that most charts have', ({ helm }) => checkUsualValues(helm));

test('the chart renders the objects of the overlays', ({ helm, plane, folder }) => checkRenders(helm, plane, folder));

test('the chart refuses values that cannot work', ({ helm }) => checkRefusals(helm));

test('the chart refuses harmful changes, with advice that works', ({ helm, plane }) => checkChanges(helm, plane));

test('the values of 0.5.0 keep their meaning in an upgrade', ({ helm, plane }) => checkUpgrade(helm, plane));

test('changes that were made by hand survive an upgrade', ({ helm, plane }) => checkHandMadeChanges(helm, plane));

test('the security component leaves the Services of the user alone', ({ plane, folder }) =>
  checkForeignServices(plane, folder));
