/** The state that an interrupted command leaves behind. */
import type { Admin } from '@ottla/admin';
import { expect } from 'vitest';

/** Sets a throttle for another replication factor of a topic, and is aborted before the first move. */
export async function leaveThrottle(admin: Admin, topic: string, replicationFactor: number): Promise<void> {
  const interruption = new AbortController();
  const moving = admin.moves.run(
    { kind: 'replicationFactor', topic, replicationFactor },
    { throttleBytesPerSecond: 1_000_000, signal: interruption.signal, onEvent: () => interruption.abort() },
  );
  await expect(moving).rejects.toMatchObject({ name: 'AbortError' });
}
