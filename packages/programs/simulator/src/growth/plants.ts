/** Planted (deliberate) bugs for the `growth` scenario. Each removes a protection against empty disks that 0.7.0 did not have. */
import type { RpcNetwork } from '@ottla/base';
import { raftService } from '@ottla/rpc';
import { changedChannels, rewritingRequests } from '../plants/rewrite-calls.ts';
import type { Plant } from '../world/plant.ts';
import type { GrowthEvent } from './events.ts';
import type { Way } from './grown-site.ts';

/** The fixed steps that expose a bug. They replace those that the seed would draw. */
export interface GrowthStory {
  readonly way: Way;
  readonly events: readonly GrowthEvent[];
  readonly settings?: Readonly<Record<string, string>>;
}

export const growthPlants: readonly (Plant & { readonly story: GrowthStory })[] = [
  {
    name: 'first-node-bootstraps',
    mistake: 'an empty node that lists only itself creates a cluster at once',
    story: { way: 'list', events: ['no-volume'], settings: { 'bootstrap.wait.ms': '0' } },
  },
  {
    name: 'empty-disks-vote',
    mistake: 'votes and probes carry neither the id of the bootstrap nor that of the directory',
    story: { way: 'list', events: ['two-without-volumes'] },
    rpc: withoutIds,
  },
];

function withoutIds(rpc: RpcNetwork): RpcNetwork {
  const withoutHelloIds = rewritingRequests(rpc, raftService.deliver, ({ hello, messages }) => ({
    messages,
    hello: hello && { ...hello, bootstrapId: undefined, directoryId: undefined },
  }));
  return changedChannels(withoutHelloIds, (channel) => ({
    unary: async (method, request, call) => {
      const response = await channel.unary(method, request, call);
      return method.path.includes('.Introduction/') ? { ...response, bootstrapId: undefined } : response;
    },
  }));
}
