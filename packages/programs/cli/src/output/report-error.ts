import { plainMessage } from './plain-message.ts';
import { jsonText, notice } from './print.ts';

/** Writes an error to standard error: one sentence, or one object with `--json`, so that programs need not parse sentences. */
export function reportError(error: unknown, isJson: boolean): void {
  const code = error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : 'failed';
  const message = plainMessage(error);
  // Wrong settings have one line each. In other messages, a newline is part of a name.
  const [first = '', ...more] = ['invalidSettings', 'CONNECT_CONFIG'].includes(code) ? message.split('\n') : [message];
  if (isJson) process.stderr.write(`${jsonText({ error: { code, message } })}\n`);
  else notice(first, ...more);
}
