/**
 * Decides the steps by which the leader *seals* a promoted partition: it ends the copying, aborts the open transactions, and resets the
 * source's producers. The steps follow from the log and the metadata alone, so the next leader continues after a crash at any point.
 *
 *     commit the copied batches ─▶ store their end ─▶ append and commit the markers ─▶ report the partition as sealed
 *
 * INV-MIRROR-2: a partition takes its first write only when it has no open transaction and no state of a producer of the source.
 */
import { assert } from '@ottla/base';
import { type ProducerDescription, resetProducerId } from '@ottla/log';
import type { MirrorEnd } from '@ottla/metadata-core';

export interface SealingFacts {
  /** From the metadata. Undefined also if it is the end of another log: a replica that had copied up to 64 may lead after 23 was stored. */
  readonly stored: MirrorEnd | undefined;
  readonly endOffset: number;
  readonly highWatermark: number;
  readonly sourceEndOffset: number;
  readonly producers: readonly ProducerDescription[];
  /** False if no batch can have had a producer id. Expired states count, because a new replica reads them from the batches again. */
  readonly hadProducers: boolean;
  /**
   * Whether another replica may have copied batches that this leader lacks. Suppose this leader was elected with an empty log, and a replica
   * with 63 uncommitted batches leads next. Their producers would survive a seal without a marker. A committed marker rules that replica out.
   */
  readonly mayLackBatches: boolean;
}

/** The producer of an abort marker. */
export type MarkedProducer = Pick<ProducerDescription, 'producerId' | 'producerEpoch'>;

export type SealingStep =
  | { readonly kind: 'wait' }
  | { readonly kind: 'report'; readonly end: MirrorEnd }
  | { readonly kind: 'abort'; readonly producers: readonly MarkedProducer[] };

export const producerReset: MarkedProducer = Object.freeze({ producerId: resetProducerId, producerEpoch: 0 });

export function decideSealing(facts: SealingFacts): SealingStep {
  const { stored, endOffset, sourceEndOffset, producers, hadProducers } = facts;
  assert(facts.highWatermark <= endOffset, 'only copied batches are committed');
  if (stored?.isSealed === true || facts.highWatermark < endOffset) return { kind: 'wait' };
  const open = producers.filter(({ transactionStartOffset }) => transactionStartOffset >= 0);
  assert(
    hadProducers || open.length === 0,
    'a partition that is sealed without markers has no open transaction (INV-MIRROR-2)',
  );
  const needsMarkers = hadProducers || facts.mayLackBatches;
  if (stored === undefined)
    return {
      kind: 'report',
      end: { endOffset, sourceEndOffset, abortedTransactions: open.length, isSealed: !needsMarkers },
    };
  const hasReset = producers.length === 0 && endOffset > stored.endOffset + stored.abortedTransactions;
  return hasReset
    ? { kind: 'report', end: { ...stored, isSealed: true } }
    : { kind: 'abort', producers: [...open, producerReset] };
}
