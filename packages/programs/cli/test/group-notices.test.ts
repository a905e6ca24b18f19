/** A member that cannot join its group is reported, with the reason, and not too often. */
import { expect, test } from 'vitest';
import { GroupNotices } from '../src/reading/group-notices.ts';

test('a group without a coordinator is reported after a while, and not again at once', () => {
  let nowMs = 0;
  const sentences: string[] = [];
  const notices = new GroupNotices(
    'billing',
    (sentence) => void sentences.push(sentence),
    () => nowMs,
  );

  notices.logger.debug('consumer.group.disconnected', { reason: 'node 2 is down' });
  for (nowMs = 0; nowMs < 9_000; nowMs += 250) notices.check(0);
  notices.check(1);
  notices.check(0);

  expect(sentences).toEqual(['group billing cannot be joined, trying again: node 2 is down']);
});
