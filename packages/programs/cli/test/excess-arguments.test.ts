/** Excess arguments of a command. */
import { Command, CommanderError } from 'commander';
import { expect, it } from 'vitest';
import { namesExcessArguments } from '../src/excess-arguments.ts';

/** The error for a command line; undefined if it ran. */
async function errorFor(...words: readonly string[]): Promise<string | undefined> {
  let printed: string | undefined;
  const program = namesExcessArguments(new Command('ottla')).exitOverride();
  program.configureOutput({
    writeErr: (text) => {
      printed ??= text.trim();
    },
  });
  const topic = program.command('topic');
  topic.command('list').action(() => undefined);
  topic.command('create <name>').action(() => undefined);
  topic.command('delete <name...>').action(() => undefined);
  try {
    await program.parseAsync(words, { from: 'user' });
  } catch (error) {
    expect(error).toBeInstanceOf(CommanderError);
    expect(error).toMatchObject({ exitCode: 2 });
  }
  return printed;
}

it('excess arguments are named in the error', async () => {
  expect(await errorFor('topic', 'create', 'orders', '3')).toBe(
    "error: 'create' does not accept '3'; it accepts <name> and options",
  );
  expect(await errorFor('topic', 'list', 'a', 'b')).toBe(
    "error: 'list' does not accept 'a', nor 'b'; it accepts only options",
  );
});

it('a command with a variable number of arguments has no excess ones', async () => {
  expect(await errorFor('topic', 'delete', 'a', 'b', 'c')).toBeUndefined();
  expect(await errorFor('topic', 'create', 'orders')).toBeUndefined();
});
