/** Every message of the core survives the wire. */
import type { Entry, Membership, Message, NodeId, Snapshot } from '@ottla/raft-core';
import { RaftMessage } from '@ottla/rpc';
import { expect, test } from 'vitest';
import { fromWire, toWire } from '../../src/transport/wire-messages.ts';

const membership: Membership = {
  voters: [1, 2] as NodeId[],
  outgoing: [1, 3] as NodeId[],
  learners: [4] as NodeId[],
  labels: new Map([[1 as NodeId, 'n1:9094']]),
};
const entryId = (index: number, term: number) => ({ index, term }) as Snapshot;
const snapshot = { ...entryId(7, 2), bytes: 300, membership } as Snapshot;
const entries = [
  { ...entryId(8, 2), kind: 'command', bytes: Uint8Array.of(1, 2) },
  { ...entryId(9, 2), kind: 'command', bytes: new Uint8Array(0) },
  { ...entryId(10, 3), kind: 'noop' },
  { ...entryId(11, 3), kind: 'membership', membership },
] as Entry[];

const contents = [
  { kind: 'preVote', last: entryId(7, 2) },
  { kind: 'preVoteReply', granted: true },
  { kind: 'preVoteReply', granted: false },
  { kind: 'vote', last: entryId(0, 0), transfer: true },
  { kind: 'voteReply', granted: false },
  { kind: 'append', previous: entryId(7, 2), entries, commit: 5 },
  { kind: 'append', previous: entryId(0, 0), entries: [], commit: 0 },
  { kind: 'appendAccepted', match: 0 },
  { kind: 'appendRejected', rejected: 9, hint: entryId(4, 1) },
  { kind: 'heartbeat', commit: 3, round: 2 ** 40 },
  { kind: 'heartbeatReply', round: 1 },
  { kind: 'commitNotice', commit: 9 },
  { kind: 'snapshotChunk', snapshot, offset: 100, bytes: Uint8Array.of(9) },
  { kind: 'snapshotReply', index: 7, received: 101 },
  { kind: 'timeoutNow' },
  { kind: 'newerTerm' },
  { kind: 'readRequest', life: 0xffff_ffff, read: 1 },
  { kind: 'readReply', life: 1, read: 1, index: 0 },
  { kind: 'readReply', life: 1, read: 1, index: undefined },
] as const;

test.each(contents)('$kind', (content) => {
  const message = { ...content, from: 1, to: 2, term: 3 } as unknown as Message;

  expect(fromWire(RaftMessage.decode(RaftMessage.encode(toWire(message))))).toEqual(message);
});

test('a message without content or with a missing part is invalid', () => {
  const envelope = { from: 1, to: 2, term: 3 };

  expect(fromWire(envelope)).toBeUndefined();
  expect(fromWire({ ...envelope, content: { kind: 'append', value: { entries: [], commit: 1 } } })).toBeUndefined();
  expect(
    fromWire({ ...envelope, content: { kind: 'snapshotChunk', value: { offset: 0, bytes: new Uint8Array(0) } } }),
  ).toBeUndefined();
});

/** Each number of a message, at any depth, with a function that replaces it. */
function* withOtherNumbers(value: object, other: number): Generator<object> {
  for (const [key, part] of Object.entries(value)) {
    if (typeof part === 'number') yield { ...value, [key]: other };
    else if (Array.isArray(part))
      for (const [at, one] of part.entries())
        for (const changed of typeof one === 'number' ? [other] : withOtherNumbers(one as object, other))
          yield { ...value, [key]: part.with(at, changed) };
    else if (typeof part === 'object' && part !== null && !(part instanceof Uint8Array))
      for (const changed of withOtherNumbers(part as object, other)) yield { ...value, [key]: changed };
  }
}

test.each([-1, -(2 ** 52), 2 ** 48, Number.MAX_SAFE_INTEGER])(
  'a message with the number %d in any field is dropped',
  (other) => {
    let positions = 0;
    for (const content of contents) {
      const sent = toWire({ ...content, from: 1, to: 2, term: 3 } as unknown as Message);
      const wire = RaftMessage.decode(RaftMessage.encode(sent));
      for (const changed of withOtherNumbers(wire, other)) {
        positions += 1;
        expect(fromWire(changed as RaftMessage), JSON.stringify(changed)).toBeUndefined();
      }
    }

    expect(positions).toBeGreaterThan(60);
  },
);
