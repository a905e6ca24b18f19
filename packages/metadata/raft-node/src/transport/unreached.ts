/** The reason why the peer port of another node does not respond, as text for operators. Pure. */
import type { RpcError } from '@ottla/base';

/** The reason as a clause that callers put into their own sentence. */
export function unreachedText({ code, reason, message }: RpcError, address: string): string {
  if (code === 'deadlineExceeded') return `${address} did not respond in time`;
  // The message of that error is advice for clients.
  if (reason === 'tlsRequired') return `${address} requires TLS`;
  if (code !== 'unavailable') return `${address} responded with ${code}: ${message}`;
  if (reason === 'refused') return `nothing listens at ${address}`;
  if (reason === 'unresolved') return `the host name of ${address} cannot be resolved`;
  if (reason === 'noRoute') return `there is no route to the host of ${address}`;
  if (reason === 'otherProtocol') return `${address} does not respond like a peer port`;
  return `no node responded at ${address} (${message})`;
}
