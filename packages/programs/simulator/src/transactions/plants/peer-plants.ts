/** Deliberate bugs, which the simulation must find. Each rewrites the calls between transaction coordinators and partition leaders. */
import { peerTransactionsService } from '@ottla/rpc';
import { rewritingCalls } from '../../plants/rewrite-calls.ts';
import type { Plant } from '../../world/plant.ts';
import { copiesTopic, ledgerTopic } from '../topics.ts';

const { writeMarkers, enlistPartitions } = peerTransactionsService;

export const peerPlants: readonly Plant[] = [
  {
    name: 'wrong-marker',
    seed: 1,
    mistake: 'other brokers get an abort marker for some commits',
    rpc: (rpc) =>
      rewritingCalls(rpc, writeMarkers, (request) => ({
        ...request,
        commit: request.commit && request.producerEpoch % 4 !== 3,
      })),
  },
  {
    name: 'aborted-offsets-count',
    seed: 1,
    mistake: 'a group takes the offsets of an aborted transaction',
    rpc: (rpc) =>
      rewritingCalls(rpc, writeMarkers, (request) => ({
        ...request,
        commit: request.commit || request.partitions.every(({ topic }) => topic === '__consumer_offsets'),
      })),
  },
  {
    name: 'partition-not-added',
    seed: 1,
    mistake: 'a leader accepts a write that the coordinator does not know, so no marker follows it',
    rpc: (rpc) =>
      rewritingCalls(rpc, enlistPartitions, (request) => ({
        ...request,
        partitions: request.partitions.map((one) => (one.topic === copiesTopic ? { ...one, topic: ledgerTopic } : one)),
      })),
  },
];
