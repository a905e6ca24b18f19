/** The consumers of a transactional producer. Their offsets go into a transaction, and they are rewound if it does not commit. */
import {
  type ChosenOffset,
  type TransactionalPositions,
  type TransactionalReader,
  TransactionFailedError,
  transactionalReaderOf,
} from '@ottla/client-core';
import type { CommitOffsetsRequest } from '@ottla/rpc';

export class ConsumerOffsets {
  /** The consumers of the last transaction that committed offsets, and of later ones. A transaction may fail before `sendOffsets`. */
  #readers = new Map<object, TransactionalReader>();
  #added: { consumer: object; reader: TransactionalReader; positions: TransactionalPositions }[] = [];
  /** The consumers that the last abort has rewound; undefined before the first abort. */
  #rewound: WeakSet<object> | undefined;

  /** The positions for the open transaction. Throws a client error if the transaction must not commit. */
  add(consumer: object, chosen?: readonly ChosenOffset[]): TransactionalPositions {
    const reader = transactionalReaderOf(consumer);
    this.#readers.set(consumer, reader);
    // This consumer was not rewound, so it may be past the records of the aborted transaction. A commit would skip them forever.
    if (this.#rewound?.has(consumer) === false)
      throw new TransactionFailedError(
        'an earlier transaction was aborted before the first sendOffsets, so the consumer must be rewound now',
      );
    const positions = reader.positions(chosen);
    this.#added.push({ consumer, reader, positions });
    return positions;
  }

  committed(): void {
    const added = this.#added.splice(0);
    for (const { positions } of added) positions.committed();
    if (added.length > 0) this.#readers = new Map(added.map(({ consumer, reader }) => [consumer, reader]));
  }

  /** Rewinds the consumers to their committed offsets. That is safe after an unknown outcome too, since they wait for stable offsets. */
  rewind(): void {
    this.#added = [];
    this.#rewound = new WeakSet(this.#readers.keys());
    for (const reader of this.#readers.values()) reader.rewind();
  }
}

/** The request for one attempt. Throws if one of the partitions has moved to another member. */
export function commitRequestOf(positions: TransactionalPositions): CommitOffsetsRequest {
  const { groupId, memberId, generationId, groupInstanceId = '' } = positions.member();
  const offsets = positions.offsets.map(
    ({ topic, topicId = '', partition, offset, leaderEpoch = -1, metadata = '' }) => {
      return { topic, topicId, partition, offset, leaderEpoch, metadata };
    },
  );
  return { groupId, memberId, memberEpoch: generationId, instanceId: groupInstanceId, offsets };
}
