/** Logs that have forked, because voters started from older copies of their disks. */
import { expect, it } from 'vitest';
import { entries, entryId, indexOf, LoneNode } from '../cluster/lone-node.ts';

const commit = indexOf(0);
const intact = (): LoneNode => new LoneNode({ log: [1, 1, 2, 2, 2], commit: 5 });

it('a restored voter leads in the terms of its generation', () => {
  const node = new LoneNode({ log: [1, 1], generation: () => 3 });

  node.lead(2);

  expect(node.status).toMatchObject({ role: 'leader', term: 300_000 });
});

it('a follower confirms nothing to a leader that lacks its committed entries', () => {
  const node = intact();

  const first = node.receive(2, 100_000, 'append', { previous: entryId(2, 1), entries: entries(3, 100_000), commit });
  const later = node.receive(2, 100_000, 'append', { previous: entryId(2, 1), entries: [], commit });

  expect([...first, ...later]).toEqual([]);
  expect(node.status).toMatchObject({ hasForked: true, lastIndex: 5 });
});

it('a leader of a later generation gets a confirmation only for the entries that it has sent', () => {
  const sent = intact().receive(2, 100_000, 'append', { previous: entryId(1, 1), entries: entries(2, 1), commit });

  expect(sent).toMatchObject([{ kind: 'appendAccepted', match: 2 }]);
});

it('a follower whose committed entries the restored leader has follows it into the generation', () => {
  const node = intact();

  node.receive(2, 100_000, 'append', { previous: entryId(5, 2), entries: entries(6, 100_000), commit: indexOf(6) });

  expect(node.status).toMatchObject({ hasForked: false, commit: 6 });
});

it('a snapshot of a later generation does not replace committed entries unnoticed', () => {
  const node = intact();
  const snapshot = { ...entryId(9, 100_000), bytes: 1, membership: node.status.membership };

  node.receive(2, 100_000, 'snapshotChunk', { snapshot, offset: 0, bytes: Uint8Array.of(1) });

  expect(node.status).toMatchObject({ hasForked: true, commit: 5 });
});

it('a voter that has set a long log aside campaigns with a short log of a later term', () => {
  const joinedAt = entryId(50, 2);

  expect(new LoneNode({ log: [1, 2], joinedAt }).status.abstains).toBe(true);
  expect(new LoneNode({ log: [1, 3], joinedAt }).status.abstains).toBe(false);
});
