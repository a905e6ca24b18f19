import { silentLogger } from '@ottla/base';
import { createSeededRandomness } from '@ottla/testing';
import { expect } from 'vitest';
import type { IdentityLoop, Removal } from '../../src/index.ts';
import { identityLoopOf, nodeFacts } from '../identity/node-facts.ts';
import type { ServiceCluster } from './service-cluster.ts';

/** The state that node 4 detects from now on. */
export function watched(cluster: ServiceCluster): { readonly loop: IdentityLoop; readonly reported: Removal[] } {
  const reported: Removal[] = [];
  const { clock, timers } = cluster.time;
  const loop = identityLoopOf(nodeFacts(4), {
    platform: {
      clock,
      timers,
      rpc: cluster.wires.of('n4'),
      randomness: createSeededRandomness(1),
      logger: silentLogger,
    },
    member: () => cluster.member(4).log?.member,
  });
  loop.noteStarted();
  loop.watch({ removed: (removal) => reported.push(removal), refused: ({ message }) => expect.fail(message) });
  return { loop, reported };
}
