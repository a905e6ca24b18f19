/** Sends an append with the identity and the next sequence number of a transaction. */
import type { Appender, EncodedAppend } from './appender.ts';
import type { KeyTurn } from './key-turn.ts';
import type { TopicLink } from './topic-link.ts';
import type { Appended } from './types.ts';

export function appendInTransaction(
  link: TopicLink,
  appender: Appender,
  turn: KeyTurn,
  append: EncodedAppend,
): Promise<Appended> {
  const { writer } = turn;
  return writer.write(link.name, append.partition, async (sequence) => {
    const appended = await appender.append(append, {
      transaction: writer.identity,
      baseSequence: sequence.baseSequence,
      ensureUsable: () => writer.ensureUsable(),
      waitForKey: () => turn.pause(),
    });
    const { id } = append.options;
    writer.appended(id, appended.isRepeated);
    if (appended.isRepeated) {
      const watched = {
        ...appended,
        // The commit must know whether the application has seen the repetition.
        get isRepeated() {
          if (id !== undefined) writer.repetitionChecked(id);
          return true;
        },
      };
      // A logger that writes the result as JSON has checked nothing.
      return Object.defineProperty(watched, 'toJSON', { value: () => appended });
    }
    sequence.advance(append.records.length);
    turn.acquired();
    return appended;
  });
}
