/**
 * Random failures of brokers, changes of the ISR, reassignments and elections. No clean election loses a committed
 * record. FAULT-44, FAULT-46, FAULT-48, FAULT-54.
 */
import type { BrokerId } from '@ottla/base';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { awaitsMoveEnd, type PartitionState } from '../../src/index.ts';
import { ReplicatedModel } from './replicated-model.ts';

const broker = fc.integer({ min: 1, max: 4 }).map((id) => id as BrokerId);

/** Steps that are often needed for progress are listed several times. */
const step = fc.oneof(
  { weight: 4, arbitrary: fc.constant(['write', (model: ReplicatedModel) => model.write()] as const) },
  {
    weight: 8,
    arbitrary: broker.map((id) => [`replicate ${id}`, (model: ReplicatedModel) => model.replicate(id)] as const),
  },
  { weight: 8, arbitrary: broker.map((id) => [`expand ${id}`, (model: ReplicatedModel) => model.expand(id)] as const) },
  { weight: 2, arbitrary: broker.map((id) => [`shrink ${id}`, (model: ReplicatedModel) => model.shrink(id)] as const) },
  {
    weight: 5,
    arbitrary: fc
      .tuple(broker, fc.constantFrom(true, false, false), fc.boolean())
      .map(
        ([id, fenced, shuttingDown]) =>
          [
            `broker ${id} ${fenced ? 'fenced' : 'unfenced'} ${shuttingDown ? 'shutting down' : ''}`,
            (model: ReplicatedModel) => model.setBroker(id, { fenced, shuttingDown }),
          ] as const,
      ),
  },
  {
    weight: 2,
    arbitrary: fc
      .tuple(broker, fc.nat({ max: 5 }))
      .map(([id, kept]) => [`kill ${id}, ${kept} kept`, (model: ReplicatedModel) => model.kill(id, kept)] as const),
  },
  {
    weight: 3,
    arbitrary: fc
      .option(broker, { nil: undefined })
      .map((id) => [`${id ?? 'no broker'} is silent`, (model: ReplicatedModel) => model.silence(id)] as const),
  },
  { weight: 1, arbitrary: broker.map((id) => [`stop ${id}`, (model: ReplicatedModel) => model.stop(id)] as const) },
  {
    weight: 5,
    arbitrary: fc
      .tuple(broker, fc.boolean())
      .map(
        ([id, fenced]) => [`restart ${id} ${fenced}`, (model: ReplicatedModel) => model.restart(id, fenced)] as const,
      ),
  },
  {
    weight: 1,
    arbitrary: fc.constant([
      'preferred election',
      (model: ReplicatedModel) => void model.do({ kind: 'electLeaders', election: 'preferred', partitions: undefined }),
    ] as const),
  },
  {
    weight: 2,
    arbitrary: fc
      .option(fc.uniqueArray(broker, { minLength: 1, maxLength: 4 }), { nil: undefined, freq: 3 })
      .map(
        (replicas) =>
          [
            `reassign to ${replicas?.join() ?? 'the earlier replicas'}`,
            (model: ReplicatedModel) => model.reassign(replicas),
          ] as const,
      ),
  },
  {
    weight: 1,
    arbitrary: fc
      .integer({ min: 1, max: 3 })
      .map(
        (count) =>
          [`min.insync.replicas=${count}`, (model: ReplicatedModel) => model.setMinInsyncReplicas(count)] as const,
      ),
  },
  {
    weight: 1,
    arbitrary: fc.constant(['unclean election', (model: ReplicatedModel) => model.electUncleanly()] as const),
  },
);

test.each([
  { minInsyncReplicas: 1, flushPolicy: 'group' },
  { minInsyncReplicas: 2, flushPolicy: 'group' },
  { minInsyncReplicas: 3, flushPolicy: 'group' },
  { minInsyncReplicas: 1, flushPolicy: 'os' },
  { minInsyncReplicas: 2, flushPolicy: 'os' },
] as const)(
  'the leader has all committed records, with $minInsyncReplicas in sync, flush.policy=$flushPolicy',
  async (options) => {
    await fc.assert(
      fc.property(fc.array(step, { minLength: 10, maxLength: 120 }), (steps) => {
        const model = new ReplicatedModel(options);
        for (const [name, take] of steps) {
          const before = model.state;
          take(model);
          model.accept();
          checkStates(before, model.state);
          const { leader } = model.state;
          if (!model.isRunning(leader)) continue;
          expect(model.logOf(leader).slice(0, model.committed.length), name).toEqual(model.committed);
        }
      }),
      { numRuns: 40 },
    );
  },
);

/** INV-META-1, INV-META-2, INV-META-3 and INV-META-11. */
function checkStates(before: PartitionState, after: PartitionState): void {
  const { replicas, isr, eligibleLeaders, leader } = after;
  expect(isr.length).toBeGreaterThan(0);
  expect(new Set([...isr, ...eligibleLeaders]).size).toBe(isr.length + eligibleLeaders.length);
  for (const id of [...isr, ...eligibleLeaders]) expect(replicas).toContain(id);
  if (leader !== -1) expect(isr).toContain(leader);
  expect(after.leaderEpoch).toBeGreaterThanOrEqual(before.leaderEpoch);
  expect(after.partitionEpoch).toBeGreaterThanOrEqual(before.partitionEpoch);
  if (after.leader !== before.leader) expect(after.leaderEpoch).toBeGreaterThan(before.leaderEpoch);
  // A replica can lead from the moment in which it joins the ISR, if that completes a reassignment. With flush.policy=os, the move then
  // stays open until the new leader has confirmed it.
  const isMoved = before.reassignment !== undefined && (after.reassignment === undefined || awaitsMoveEnd(after));
  const couldLead = [...before.isr, ...before.eligibleLeaders, ...(isMoved ? isr : [])];
  if (leader !== -1 && !after.recovering) expect(couldLead).toContain(leader);
}
