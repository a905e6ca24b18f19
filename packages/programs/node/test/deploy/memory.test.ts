/** The memory limits of the Kubernetes manifests, against the limits that a node and the process of its HTTP routes derive from them. */
import { readFileSync } from 'node:fs';
import { memoryBytesMax } from '@ottla/broker';
import { storageConfigs } from '@ottla/metadata-core';
import { expect, it } from 'vitest';
import { routesMemory } from '../../src/http/routes-process.ts';
import { storageSettings } from '../../src/settings/storage-settings.ts';

const mebibyte = 2 ** 20;
/** The process of the routes beside its heap. */
const routesBaseBytes = 100 * mebibyte;

/** The cache for downloads, and the uploads. */
const bucketBytes = storageSettings.cacheBytes.default + 4 * storageConfigs.segmentBytes.default;

it.each([
  ['node/stateful-set.yaml', 0],
  ['overlays/production/brokers.yaml', 0],
  ['overlays/tiered/kustomization.yaml', bucketBytes],
])('%s has room for both processes', (file, moreBytes) => {
  const manifest = readFileSync(new URL(`../../../../../deploy/kubernetes/${file}`, import.meta.url), 'utf8');
  const containerBytes = Number(/limits: \{ memory: (\d+)Gi/.exec(manifest)?.[1]) * 1024 * mebibyte;
  // The default of Node.js, for containers of up to 4 GiB.
  const nodeHeapBytes = containerBytes / 2;

  const { heapBytes, unsentBytes } = routesMemory(nodeHeapBytes);

  const neededBytes = nodeHeapBytes + memoryBytesMax.default + routesBaseBytes + heapBytes + unsentBytes;
  expect(neededBytes + moreBytes).toBeLessThanOrEqual(containerBytes);
});
