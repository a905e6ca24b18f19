/** Known bugs of mirrors, as changed rules. Ids such as M1 refer to the list in packages/broker/mirror/README.md. */
import { resetProducerId } from '@ottla/log';
import { type MirrorRules, mirrorRules } from '@ottla/mirror';
import { batchIsControl, batchSizeBytes } from '@ottla/record-batch';

const { decideFetched, decideSealing } = mirrorRules;

export const mirrorPlants: Readonly<Record<string, Partial<MirrorRules>>> = {
  // M1: the states of the source's producers outlast the promotion.
  'keeps-producers': {
    decideSealing: (facts) => {
      const step = decideSealing(facts);
      if (step.kind !== 'abort' || facts.stored === undefined) return step;
      const producers = step.producers.filter(({ producerId }) => producerId !== resetProducerId);
      return producers.length > 0
        ? { ...step, producers }
        : { kind: 'report', end: { ...facts.stored, isSealed: true } };
    },
  },
  // M3: open transactions are forgotten instead of aborted.
  'forgets-transactions': { decideSealing: (facts) => decideSealing({ ...facts, producers: [] }) },
  // M8: markers are left out, as a consumer would.
  'drops-markers': {
    decideFetched: (facts, fetched) => {
      const decision = decideFetched(facts, fetched);
      if (decision.kind !== 'append' || decision.batches.length === 0 || !batchIsControl(decision.batches, 0))
        return decision;
      const batches = decision.batches.subarray(batchSizeBytes(decision.batches, 0));
      return batches.length === 0 ? decision : { ...decision, batches };
    },
  },
  // M11: the start of the source is taken for its last deleted offset.
  'deletes-one-more': { startToFollow: (start, highWatermark) => Math.min(start === 0 ? 0 : start + 1, highWatermark) },
  // M11: an idle source without records leaves the copy behind.
  'stalls-when-empty': {
    decideFetched: (facts, fetched) =>
      facts.position.kind === 'skipping' && fetched.records.length === 0
        ? { kind: 'repeat' }
        : decideFetched(facts, fetched),
  },
};
