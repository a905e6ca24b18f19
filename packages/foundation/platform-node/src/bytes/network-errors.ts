/** Converts socket errors of the operating system to a `NetworkError` with the address and what to do. */
import { isError, messageOf, NetworkError, type NetworkErrorCode } from '@ottla/base';

interface Explanation {
  readonly code: NetworkErrorCode;
  readonly why: (host: string, port: number) => string;
}

const listening = new Map<string, Explanation>([
  [
    'EADDRINUSE',
    {
      code: 'addressInUse',
      why: (host, port) => `port ${port} on ${host} is in use by another program; stop it or choose another port`,
    },
  ],
  [
    'EACCES',
    {
      code: 'accessDenied',
      why: (host, port) =>
        port < 1024
          ? `this user may not listen on port ${port} of ${host}; choose a port from 1024 on`
          : `the system has reserved port ${port} of ${host}; choose another port`,
    },
  ],
  ['EADDRNOTAVAIL', { code: 'addressNotAvailable', why: notOurs }],
  ['ENOTFOUND', { code: 'addressNotAvailable', why: notOurs }],
  ['EAI_AGAIN', { code: 'addressNotAvailable', why: notOurs }],
]);

const connecting = new Map<string, Explanation>([
  [
    'ECONNREFUSED',
    { code: 'refused', why: (host, port) => `nothing listens on port ${port} of ${host}; check the address` },
  ],
  ['ETIMEDOUT', { code: 'timedOut', why: (host, port) => `${host}:${port} did not answer in time` }],
  ['EHOSTUNREACH', { code: 'unreachable', why: (host) => `there is no route to ${host}; check the network` }],
  ['ENETUNREACH', { code: 'unreachable', why: (host) => `there is no route to ${host}; check the network` }],
  [
    'ENOTFOUND',
    { code: 'unreachable', why: (host) => `the host name ${host} does not exist; check its spelling and DNS` },
  ],
  ['EAI_AGAIN', { code: 'unreachable', why: (host) => `the name ${host} cannot be looked up now; check DNS` }],
  ['ECONNRESET', { code: 'reset', why: (host, port) => `${host}:${port} dropped the connection` }],
  ['EPIPE', { code: 'reset', why: (host, port) => `${host}:${port} closed the connection during a write` }],
]);

export function listenError(host: string, port: number, thrown: unknown): NetworkError {
  return explain(listening, 'listen', { host, port }, thrown);
}

export function connectError(host: string, port: number, thrown: unknown): NetworkError {
  return explain(connecting, 'connect', { host, port }, thrown);
}

export function connectionError(host: string, port: number, thrown: unknown): NetworkError {
  return explain(connecting, 'keep the connection', { host, port }, thrown);
}

function explain(
  table: ReadonlyMap<string, Explanation>,
  action: string,
  address: { readonly host: string; readonly port: number },
  thrown: unknown,
): NetworkError {
  if (thrown instanceof NetworkError) return thrown;
  const systemCode = isError(thrown) && 'code' in thrown ? String(thrown.code) : '';
  const known = table.get(systemCode);
  const why = known?.why(address.host, address.port) ?? `${address.host}:${address.port}: ${messageOf(thrown)}`;
  return new NetworkError(known?.code ?? 'io', `cannot ${action}: ${why}`, { cause: thrown });
}

function notOurs(host: string): string {
  return `${host} is not an address of this machine; choose one that is, or 0.0.0.0 for all`;
}
