/** The check of a release runs this file with the packed chart, through `npm run with-kubernetes`. */
import { images, testWithPods as test } from './fixtures.ts';
import { runHelmSecure } from './releases.ts';

test('the chart installs a cluster with TLS, logins and two brokers in each pod', ({ cluster, helm, folder }) =>
  runHelmSecure(cluster, helm, images[0], folder));
