/** Every route gets its heaviest requests, many at once. The routes come from the router, so none can lack a load. */
import { createHttpRoutes, type NodeAccess } from '@ottla/http';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { measureLoad, routeLoads, startLoadedNode, stopLoadedNode } from './loaded-node.ts';
import { loads } from './route-loads.ts';

const heapBytesMax = 160 * 2 ** 20;

beforeAll(startLoadedNode, 180_000);
afterAll(stopLoadedNode);

it('has a load for each route, and a route for each load', () => {
  const { names } = createHttpRoutes({ platform: {} } as NodeAccess);

  expect(new Set(Object.keys(loads))).toEqual(new Set(names));
});

it.each(routeLoads)(
  '%s responds as expected, and does not fill the heap of the node',
  async (name, ofRoute) => {
    for (const [index, load] of ofRoute.entries()) {
      const { unexpected, heapBytes } = await measureLoad(name, load);

      expect.soft(unexpected, `load ${index}`).toBeUndefined();
      expect.soft(heapBytes, `load ${index}`).toBeLessThan(heapBytesMax);
    }
  },
  300_000,
);
