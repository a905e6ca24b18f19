/** Planted (deliberate) bugs of streams by key. Each `swarm` overrides the drawn configuration to expose its bug. */
import type { KeyIndex } from '@ottla/log';
import { type ConditionalAppend, keysService } from '@ottla/rpc';
import type { ClusterPlant } from '../cluster/plants/cluster-plant.ts';
import { rewritingRequests } from '../plants/rewrite-calls.ts';

export interface KeyPlant extends ClusterPlant {
  /** Changes an open index. It is called many times for each one. */
  readonly tamper?: (index: KeyIndex) => void;
}

export const calm: ClusterPlant['swarm'] = {
  faults: [],
  safetyMs: 3000,
  syncMs: [1, 10],
  wireMs: [1, 5],
  newcomer: 'none',
};

export const keyPlants: readonly KeyPlant[] = [
  {
    name: 'writes-in-flight-ignored',
    mistake: 'a write between the check of a condition and its append does not count (FAULT-801, FAULT-803)',
    tamper: (index) => void (index.isUnchangedSince = () => true),
    swarm: calm,
    seed: 1,
  },
  {
    name: 'repetition-conflicts',
    mistake: 'a repeated append conflicts with its own records (FAULT-810)',
    ...withAppends((append) => ({ ...append, firstAttempt: true })),
    swarm: { ...calm, faults: ['kill'], safetyMs: 5000, syncMs: [2, 60] },
    seed: 1,
  },
  {
    name: 'append-torn',
    mistake: 'only the last record of an append is stored (FAULT-806)',
    ...withAppends((append) => ({ ...append, records: append.records.slice(-1) })),
    swarm: calm,
    seed: 1,
  },
  {
    name: 'aborted-records-read',
    mistake: 'a history has the records of aborted transactions',
    rpc: (rpc) => rewritingRequests(rpc, keysService.readKey, (request) => ({ ...request, readUncommitted: true })),
    swarm: calm,
    seed: 1,
  },
  {
    name: 'tiered-rows-dropped',
    mistake: 'the rows of a record are dropped when it leaves the disk for the bucket',
    tamper: (index) => {
      if (Object.hasOwn(index, 'find')) return;
      const find = index.find.bind(index);
      index.find = (query) =>
        find({ ...query, startOffset: Math.max(query.startOffset, index.source.log.startOffset) });
    },
    swarm: calm,
    seed: 1,
  },
];

export function withAppends(rewrite: (append: ConditionalAppend) => ConditionalAppend): Pick<KeyPlant, 'rpc'> {
  return {
    rpc: (rpc) =>
      rewritingRequests(rpc, keysService.appendToKeys, (request) => ({
        ...request,
        appends: request.appends.map(rewrite),
      })),
  };
}
