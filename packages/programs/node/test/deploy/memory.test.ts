/** The memory limits of the Kubernetes manifests, against the limits that a node and the process of its HTTP routes derive from them. */
import { readFileSync } from 'node:fs';
import { memoryBytesMax } from '@ottla/broker';
import { expect, it } from 'vitest';
import { routesMemory } from '../../src/http/routes-process.ts';

const mebibyte = 2 ** 20;
/** The process of the routes beside its heap. */
const routesBaseBytes = 100 * mebibyte;

it.each(['node/stateful-set.yaml', 'overlays/production/brokers.yaml'])('%s has room for both processes', (file) => {
  const manifest = readFileSync(new URL(`../../../../../deploy/kubernetes/${file}`, import.meta.url), 'utf8');
  const containerBytes = Number(/limits: \{ memory: (\d+)Gi/.exec(manifest)?.[1]) * 1024 * mebibyte;
  // The default of Node.js, for containers of up to 4 GiB.
  const nodeHeapBytes = containerBytes / 2;

  const { heapBytes, unsentBytes } = routesMemory(nodeHeapBytes);

  const neededBytes = nodeHeapBytes + memoryBytesMax.default + routesBaseBytes + heapBytes + unsentBytes;
  expect(neededBytes).toBeLessThanOrEqual(containerBytes);
});
