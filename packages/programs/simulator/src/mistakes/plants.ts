/** Planted (deliberate) bugs for the `mistakes` scenario. Each removes the protection against one mistake of an operator. */
import { type RpcChannel, RpcError, type RpcNetwork } from '@ottla/base';
import { type MetadataPlanner, plan } from '@ottla/metadata-core';
import { voterResponseMsMax } from '@ottla/metadata-service';
import { introductionService } from '@ottla/rpc';
import { changedChannels } from '../plants/rewrite-calls.ts';
import type { Plant } from '../world/plant.ts';
import type { Mistake } from './mistakes.ts';
import type { Setup } from './site.ts';

/** The layout and the mistakes of one run. A planted bug has a fixed story that exposes it; other runs draw one from the seed. */
export interface Story extends Setup {
  readonly mistakes: readonly Mistake[];
}

const ignoringMarks: MetadataPlanner = (image, command, context) =>
  plan(image, { ...command, ...(command.kind === 'registerBroker' && { mark: undefined }) }, context);

const askingNoVoters = withUnary(
  (channel) => (method, request, options) =>
    method.path === introductionService.introduce.path && options?.deadlineMs === voterResponseMsMax
      ? Promise.reject(new RpcError('unavailable', 'not asked'))
      : channel.unary(method, request, options),
);

export const mistakePlants: readonly (Plant & { readonly story: Story })[] = [
  {
    name: 'clone-displaces',
    mistake: 'a copy of a broker gets its place while the original runs',
    story: { layout: 'brokers', minInsyncReplicas: 2, mistakes: ['clone'] },
    metadataPlanner: ignoringMarks,
    // No node asks which process the voters reach under its id, and all processes of another node appear the same.
    // The first node must still recognise itself, or no cluster starts.
    rpc: withUnary((channel) => async (method, request, options) => {
      if (method.path === introductionService.probeBack.path) throw new RpcError('unavailable', 'not asked');
      const response = await channel.unary(method, request, options);
      const { nodeId } = response as { readonly nodeId?: number };
      if (nodeId !== undefined && nodeId === (request as { readonly nodeId?: number }).nodeId) return response;
      return method.path.includes('.Introduction/') ? { ...response, processId: '' } : response;
    }),
  },
  {
    name: 'older-copy-leads',
    mistake: 'a reverted directory counts as an ordinary restart',
    story: { layout: 'brokers', minInsyncReplicas: 1, mistakes: ['revert', 'revert'] },
    metadataPlanner: ignoringMarks,
  },
  {
    name: 'old-voter-leads',
    mistake: 'the only voter of an old copy asks nobody before it leads',
    story: { layout: 'grown', minInsyncReplicas: 2, mistakes: ['old-voter'] },
    rpc: askingNoVoters,
  },
  {
    name: 'reverted-voter-votes',
    mistake: 'a reverted voter among several votes at once',
    story: { layout: 'voters', minInsyncReplicas: 2, mistakes: ['reverted-voter', 'reverted-voter'] },
    rpc: askingNoVoters,
  },
];

/** Replaces the unary calls that a node makes. */
function withUnary(unaryOf: (channel: RpcChannel) => RpcChannel['unary']): (rpc: RpcNetwork) => RpcNetwork {
  return (rpc) => changedChannels(rpc, (channel) => ({ unary: unaryOf(channel) }));
}
