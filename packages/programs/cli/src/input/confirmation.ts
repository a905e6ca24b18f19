/** The question before a possible loss. */
import { createInterface } from 'node:readline';
import { progressOutput } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';

export function canAsk(): boolean {
  return process.stdin.isTTY && progressOutput().isTerminal;
}

/** Throws unless the user confirms. Without a terminal it asks nothing, so that scripts go on. */
export async function confirmOnTerminal(question: string, refusal: string): Promise<void> {
  if (!canAsk()) return;
  progressOutput().write(`${question} [y/N] `);
  const lines = createInterface({ input: process.stdin, terminal: false });
  const reply = await lines[Symbol.asyncIterator]().next();
  lines.close();
  if (reply.done === true || !/^y(es)?$/i.test(reply.value.trim())) throw new UsageError(refusal);
}
