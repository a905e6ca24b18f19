/** The end of `programs.ts` inside the program. */
import type { Reply } from './programs.ts';

type Handle = (input: never) => unknown;

/** Handles calls with a function, whose input comes from the benchmark, until the benchmark ends. */
export function serve(handle: Handle): void {
  process.on('message', (input) => {
    void respond(handle, input).then((reply) => process.send?.(reply));
  });
  process.on('disconnect', () => process.exit(0));
}

async function respond(handle: Handle, input: unknown): Promise<Reply> {
  try {
    return { output: await handle(input as never) };
  } catch (error) {
    return { failure: error instanceof Error ? (error.stack ?? error.message) : String(error) };
  }
}
