/**
 * An append in a transaction holds its key until the transaction ends. A transaction waits only for a key that sorts after all that it holds.
 * If one has `a` and wants `b`, and another has `b` and wants `a`, the second fails at once and the first continues. The wait also has a
 * limit, because `send` holds keys too, and because the holder may be a killed process.
 */
import { backoffMs, chanceOf } from '@ottla/base';
import { type TransactionalWriter, wait } from '@ottla/client-core';
import type { Appender, EncodedAppend } from './appender.ts';
import { nameOfKey } from './encoding.ts';
import { heldKeyWaitMsMax } from './limits.ts';
import type { TopicLink } from './topic-link.ts';
import type { Appended } from './types.ts';

/** The highest topic and key that each transaction holds. */
const highestKeys = new WeakMap<TransactionalWriter, string>();
/** Most transactions take a few rounds of replication. */
const pauses = { firstMs: 5, maxMs: 100 };

export function appendInTransaction(
  link: TopicLink,
  appender: Appender,
  writer: TransactionalWriter,
  append: EncodedAppend,
): Promise<Appended> {
  const { clock, timers, randomness } = link.connection.platform;
  const name = `${link.name} ${nameOfKey(append.key)}`;
  return writer.write(link.name, append.partition, async (sequence) => {
    const isHighest = name > (highestKeys.get(writer) ?? '');
    const untilMs = clock.monotonicMs() + heldKeyWaitMsMax;
    let waits = 0;
    const appended = await appender.append(append, {
      transaction: writer.identity,
      baseSequence: sequence.baseSequence,
      ensureUsable: () => writer.ensureUsable(),
      waitForKey: async () => {
        if (!isHighest || clock.monotonicMs() >= untilMs) return false;
        waits += 1;
        await wait(timers, backoffMs(pauses, waits, chanceOf(randomness)));
        return true;
      },
    });
    if (appended.isRepeated) return appended;
    sequence.advance(append.records.length);
    if (isHighest) highestKeys.set(writer, name);
    return appended;
  });
}
