/** Ownerships and their work, without a consumer around them. */
import { Assignment } from '../../src/ownership/assignment.ts';
import type { Ownership, Work } from '../../src/ownership/ownership.ts';
import { ports } from '../batches.ts';

export const topicPartition = { topic: 't', partition: 0 };

/** A partition of a group that is read from its committed offset on. */
export function reading(offset: number, assignment = new Assignment(ports)): Ownership {
  const owner = assignment.open(topicPartition, { topicId: 'id', commitsStart: false });
  owner.restored({ kind: 'committed', offset, leaderEpoch: undefined });
  owner.announce();
  owner.read();
  return owner;
}

/** The next records leave the buffer. */
export function take(owner: Ownership, count: number, leaderEpoch = -1) {
  const { position: fromOffset, positionEpoch: fromEpoch } = owner.state.reader;
  owner.state.setPosition(fromOffset + count, undefined, leaderEpoch);
  const records = Array.from({ length: count }, (_, index) => ({ offset: fromOffset + index }));
  return { owner, fromOffset, fromEpoch, records };
}

export function add(owner: Ownership, leaderEpoch = -1): Work {
  const { fromOffset: offset, fromEpoch } = take(owner, 1, leaderEpoch);
  return owner.add({ fromOffset: offset, fromEpoch, offset, endOffset: offset + 1, size: 1, isUnordered: true });
}

export function process(owner: Ownership, work = add(owner)): void {
  owner.start(work);
  owner.finish(work);
}
