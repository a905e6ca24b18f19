/** Lets a transactional producer commit a consumer's offsets (`sendOffsets`), and rewind the consumer after an abort. */
import { detach, InvalidStateError, integerArgument, type TransactionalReader } from '@ottla/client-core';
import type { ConsumerParts } from './consumer-parts.ts';
import type { ConsumerGroup } from './groups/consumer-group.ts';

type Parts = Pick<ConsumerParts<unknown, unknown>, 'connection' | 'assignment' | 'settings' | 'runs' | 'changed'>;

/**
 * Its `positions` throws whenever the offsets might not match exactly the records that the transaction has processed.
 * Throws an `InvalidStateError` if the consumer commits automatically.
 */
export function transactionalReader(
  { connection, assignment, settings, runs, changed }: Parts,
  group: ConsumerGroup,
): TransactionalReader {
  if (settings.group?.enableAutoCommit === true)
    throw new InvalidStateError(
      'the consumer commits offsets outside of the transaction; create it with enableAutoCommit: false',
    );
  return {
    positions: (chosen) => {
      // An abort rewinds the consumer, so a failing record would return with all of its attempts.
      if (runs.current?.mayRepeat === true) {
        const error = new InvalidStateError(
          'a run with attempts, backoff or a deadLetterTopic cannot commit its offsets in a transaction; use run without them, and catch errors in the handler',
        );
        // Otherwise this error would make a dead letter of each record.
        runs.current.fail(error);
        throw error;
      }
      if (assignment.isParallel)
        throw new InvalidStateError(
          "the offsets would not match the records of this transaction; run with concurrency 1 and orderBy 'partition'",
        );
      // The offsets would not cover these records, so their results would be committed twice.
      if (assignment.holdsRewoundRecords)
        throw new InvalidStateError(
          'an abort has rewound the consumer, which returns the same records again; drop those that you hold and poll again, or seek behind them',
        );
      group.membership.expire();
      // A lost partition may be assigned again by now. Its records would be committed twice: with these offsets, and when they return.
      if (chosen === undefined ? assignment.hasLostRecords : assignment.hasLostWithoutNotice)
        throw group.commits.lossError();
      const named = chosen?.map(({ topic, partition, offset, metadata = '' }) => {
        const owner = assignment.find({ topic, partition });
        if (owner === undefined) throw group.commits.lossError();
        return { owner, position: { topic, partition, offset: integerArgument('offset', offset, 0), metadata } };
      });
      const entries =
        named ??
        assignment.owners.flatMap((owner) => {
          const position = owner.delivered;
          return position === undefined ? [] : [{ owner, position }];
        });
      return {
        offsets: entries.map(({ owner, position }) => ({ ...position, topicId: owner.terms?.topicId })),
        member: () => {
          if (entries.some(({ owner }) => !owner.isOwned)) throw group.commits.lossError();
          return group.metadata;
        },
        committed: () => {
          for (const { owner, position } of entries) owner.transacted(position.offset);
        },
      };
    },
    rewind: () => {
      detach(connection.platform.timers, group.handover.restore(assignment.restore()));
      changed();
    },
  };
}
