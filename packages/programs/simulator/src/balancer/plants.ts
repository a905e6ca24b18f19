/** Plants (deliberate bugs that the checks must find) for the balancer. Each changes the planner's input or its result. */
import type { BrokerId } from '@ottla/base';
import {
  type BalancerInput,
  type BalancerPlanner,
  type MetadataImage,
  planRound,
  type ReassignedPartition,
} from '@ottla/metadata-core';
import type { ClusterPlant } from '../cluster/plants/cluster-plant.ts';
import { noHandOver } from '../cluster/plants/hand-over-plants.ts';
import { undisturbed } from './workload.ts';

function plannerWithInput(change: (input: BalancerInput) => Partial<BalancerInput>): BalancerPlanner {
  return (input) => planRound({ ...input, ...change(input) });
}

export const balancerPlants: readonly ClusterPlant[] = [
  {
    name: 'hasty-repair',
    seed: 1,
    mistake: 'A broker counts as lost as soon as it is out of service (FAULT-303).',
    swarm: {},
    planner: plannerWithInput(({ observed }) => ({
      observed: { ...observed, awayMsOf: () => Number.MAX_SAFE_INTEGER },
    })),
  },
  {
    name: 'missed-loss',
    seed: 1,
    mistake: 'The loss of a broker is never noticed (FAULT-312).',
    swarm: {},
    planner: plannerWithInput(({ observed }) => ({ observed: { ...observed, awayMsOf: () => 0 } })),
  },
  {
    name: 'unlimited-moves',
    seed: 1,
    mistake: 'All moves of a plan begin at once.',
    swarm: {},
    planner: plannerWithInput(({ settings }) => ({ settings: { ...settings, movesMax: 100 } })),
  },
  {
    name: 'manual-placement-ignored',
    seed: 1,
    mistake: 'Partitions that were placed by hand are moved like all others.',
    swarm: {},
    planner: plannerWithInput(({ image }) => ({ image: withoutManualPlacement(image) })),
  },
  {
    name: 'disks-ignored',
    seed: 1,
    mistake: 'A full volume is neither relieved nor named.',
    swarm: {},
    planner: plannerWithInput(({ settings }) => ({ settings: { ...settings, diskPercentMax: 100 } })),
  },
  {
    name: 'restless-balancer',
    seed: 1,
    mistake: 'Any difference between two brokers causes a move (FAULT-302).',
    swarm: {},
    *planner(input) {
      const round = yield* planRound(input);
      return round.status.moves.length > 0 ? round : { ...round, changes: needlessMove(input.image) };
    },
  },
  {
    name: 'late-move',
    seed: 1,
    mistake: 'A balancer that has come to rest begins a needless move every few seconds (FAULT-302).',
    swarm: {},
    *planner(input) {
      const round = yield* planRound(input);
      const isDue = (input.observed.disks.get(input.leaderId)?.receivedMs ?? 0) % 3200 < 400;
      return round.status.moves.length === 0 && isDue ? { ...round, changes: needlessMove(input.image) } : round;
    },
  },
  {
    ...noHandOver,
    name: 'careless-hand-over',
    seed: 20,
    mistake: 'A leader gives up its replica while it alone has records that it has acknowledged with acks=1.',
    swarm: undisturbed,
  },
];

function withoutManualPlacement(image: MetadataImage): MetadataImage {
  let { topics } = image;
  for (const topic of image.topics.values())
    topics = topics.set(topic.id, {
      ...topic,
      partitions: topic.partitions.map(({ placedByHand: _, ...state }) => state),
    });
  return { ...image, topics };
}

function needlessMove({ topics, topicIds, brokers }: MetadataImage): readonly ReassignedPartition[] {
  const topicId = topicIds.get('topic-1');
  const [state] = (topicId && topics.get(topicId)?.partitions) ?? [];
  const other = [...brokers.values()].find(({ id, fenced }) => !fenced && state?.replicas.includes(id) === false);
  if (state === undefined || other === undefined) return [];
  const replicas: BrokerId[] = [...state.replicas.slice(1), other.id];
  return [{ topic: 'topic-1', partition: 0, replicas, reason: 'bytes' }];
}
