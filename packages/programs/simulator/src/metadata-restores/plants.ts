/**
 * Deliberate bugs for the runs in which voters start from older copies of their disks. Each removes a protection against a fork, in which
 * nodes commit different entries at one position of the metadata log. The simulation must find them.
 */
import type { RpcNetwork, RpcRegistration, RpcStream } from '@ottla/base';
import { introductionService } from '@ottla/rpc';
import type { MetadataPlant } from '../metadata/plant.ts';
import { changedFollower } from '../metadata/plants.ts';
import { changedPort } from '../plants/changed-port.ts';
import { interceptCalls } from '../plants/rewrite-calls.ts';

/** After a restore, voters must jump to a new range of Raft terms (a generation). This log does not. */
const withOldTerms: NonNullable<MetadataPlant['log']> = (log) =>
  changedFollower(log, () => ({ pendingGeneration: () => 0 }));

export const restorePlants: readonly MetadataPlant[] = [
  {
    name: 'generation-reuses-terms',
    mistake: 'restored voters continue with the terms of their copies',
    log: withOldTerms,
  },
  { name: 'no-comparison', mistake: 'a node serves without comparing its metadata', rpc: withoutChecksums },
  {
    name: 'unguarded-restore',
    mistake: 'restored voters continue with the terms of their copies, and no node compares its metadata',
    log: withOldTerms,
    rpc: withoutChecksums,
  },
];

/** The node asks itself for the checksums of its peers, so it always accepts its own metadata. */
function withoutChecksums(rpc: RpcNetwork): RpcNetwork {
  const { compareMetadata } = introductionService;
  let own: RpcRegistration | undefined;
  const askItself = (request: unknown): Promise<never> =>
    new Promise((resolve, reject) => {
      const stream = { write: resolve, end: () => undefined, abort: reject } as unknown as RpcStream<unknown>;
      const serving = own?.handler(stream, { peer: 'itself', metadata: new Map(), deadlineMs: undefined });
      serving?.message(request);
    });
  return changedPort(interceptCalls(rpc, compareMetadata, askItself), {
    listen: (options, registrations) => {
      own = registrations.find(({ method }) => method.path === compareMetadata.path) ?? own;
      return rpc.listen(options, registrations);
    },
  });
}
