/** Reads the new password of a user. It is never an argument, because other users of the machine can list those. */
import { createInterface } from 'node:readline';
import { Writable } from 'node:stream';
import { passwordOfFile } from '@ottla/base';
import { readUpTo } from '../files/input-file.ts';
import { passwordFileBytesMax } from '../limits.ts';
import { progressOutput } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';

/** From the file; without one, from standard input. A terminal asks twice and shows nothing. */
export async function readNewPassword(user: string, file: string | undefined): Promise<string> {
  const path = file === '-' ? undefined : file;
  if (path === undefined && process.stdin.isTTY) return askTwice(user);
  const bytes = await readUpTo(path, passwordFileBytesMax);
  const password = bytes.length > passwordFileBytesMax ? undefined : passwordOfFile(bytes);
  if (password !== undefined) return password;
  if (path !== undefined || bytes.length > 0)
    throw new UsageError(`${path ?? 'standard input'} must contain the password as one short line of text`);
  throw new UsageError('the new password is missing; pipe it in, or use --new-password-file or --generate');
}

async function askTwice(user: string): Promise<string> {
  const silent = new Writable({ write: (_chunk, _encoding, done) => done() });
  const terminal = createInterface({ input: process.stdin, output: silent, terminal: true, historySize: 0 });
  terminal.once('SIGINT', () => {
    terminal.close();
    process.kill(process.pid, 'SIGINT');
  });
  const lines = terminal[Symbol.asyncIterator]();
  const ask = async (question: string): Promise<string> => {
    progressOutput().write(question);
    const line = await lines.next();
    progressOutput().write('\n');
    if (line.done === true || line.value === '') throw new UsageError('no password was typed; nothing was changed');
    return line.value;
  };
  try {
    const password = await ask(`New password of ${user}: `);
    if ((await ask('The same again: ')) !== password) throw new UsageError('the passwords differ; nothing was changed');
    return password;
  } finally {
    terminal.close();
  }
}
