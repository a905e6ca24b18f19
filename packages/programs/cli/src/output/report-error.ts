import { isError, messageOf, RpcError } from '@ottla/base';
import { jsonText, notice } from './print.ts';

/**
 * Writes an error to standard error: one sentence, or one object with `--json`, so that programs need not parse sentences. `servers` is the
 * value of `--bootstrap-server`.
 */
export function reportError(error: unknown, isJson: boolean, servers = ''): void {
  const code = error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : 'failed';
  const message = plainMessage(error);
  // Wrong settings have one line each. In other messages, a newline is part of a name.
  const [first = '', ...more] = ['invalidSettings', 'CONNECT_CONFIG'].includes(code) ? message.split('\n') : [message];
  if (isJson) process.stderr.write(`${jsonText({ error: { code, message } })}\n`);
  else notice(withStartAdvice(first, error, servers), ...more);
}

/** The failed call behind an error, if nothing listens at its port. */
function refusedCallOf(error: unknown): RpcError | undefined {
  if (error instanceof RpcError && error.reason === 'refused') return error;
  return isError(error) ? refusedCallOf(error.cause) : undefined;
}

/** Other addresses, such as the source of a mirror, keep their message: `--bootstrap-server` does not change them. */
function withStartAdvice(message: string, error: unknown, servers: string): string {
  const call = refusedCallOf(error);
  const port = /^(?:127\.0\.0\.1|::1):(\d+)$/.exec(call?.address ?? '')?.[1];
  if (port === undefined || !servers.split(',').some((server) => server.trim().endsWith(`:${port}`))) return message;
  return message.replace(
    plainMessage(call),
    `no node listens on port ${port} of localhost; run "ottla start" and wait until it is ready. If a node runs already, give its gRPC address in --bootstrap-server; a node with --join and "ottla demo" print theirs when they start. For an embedded node, give its directory in --data-dir`,
  );
}

/** `/ottla.v1.Topics/List did not reach a node` becomes `the request did not reach a node`. */
export function plainMessage(error: unknown): string {
  return messageOf(error).replace(/(?<!\S)(?:the method )?\/ottla(?:\.\w+)+\/\w+/g, 'the request');
}
