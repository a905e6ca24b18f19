/** Opens a connection of either driver, with TLS. Only this file reads files and uses zlib and hashes. */
import { createHash, getHashes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { inflateRawSync, inflateSync } from 'node:zlib';
import { messageOf } from '@ottla/base';
import { ConnectConfigError } from '@ottla/connect';
import { type Address, codeOf } from './database.ts';

export interface TlsOptions {
  readonly rejectUnauthorized: boolean;
  readonly checksName: boolean;
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
}

/** A wrong login or database, as PostgreSQL and MySQL report it. */
const refusals = [
  '28000',
  '28P01',
  '3D000',
  '42501',
  'ER_ACCESS_DENIED_ERROR',
  'ER_DBACCESS_DENIED_ERROR',
  'ER_BAD_DB_ERROR',
];

/** Calls `open` with TLS, and again without if the address only prefers it and the server has none. */
export async function connect<Connection>(
  address: Address,
  open: (tls: TlsOptions | undefined) => Promise<Connection>,
): Promise<Connection> {
  const { host, port, user, tls } = address;
  // The driver would take a path for a Unix socket, outside the allowed directories.
  if (host === '' || host.includes('/'))
    throw new ConnectConfigError('The host of a database must be a name or an IP address.');
  if (user === '') throw new ConnectConfigError('The user of the database is missing. Set connection.user.');
  try {
    return await open(tls === 'disable' ? undefined : await tlsOptionsOf(address)).catch((error: unknown) => {
      if (tls !== 'prefer' || !/does not support (SSL|secure)/.test(messageOf(error))) throw error;
      return open(undefined);
    });
  } catch (cause) {
    const message = `Cannot connect to the database at ${host}:${port} as ${user}: ${messageOf(cause) || codeOf(cause)}`;
    const isRefusal = cause instanceof ConnectConfigError || refusals.includes(codeOf(cause));
    throw isRefusal ? new ConnectConfigError(message, { cause }) : new Error(message, { cause });
  }
}

async function tlsOptionsOf({ tls, caFile, certificateFile, keyFile }: Address): Promise<TlsOptions> {
  return {
    // As in libpq, a given authority is also checked by `require`.
    rejectUnauthorized: tls.startsWith('verify') || caFile !== undefined,
    checksName: tls === 'verify-full',
    ...(caFile !== undefined && { ca: await readFile(caFile, 'utf8') }),
    ...(certificateFile !== undefined && { cert: await readFile(certificateFile, 'utf8') }),
    ...(keyFile !== undefined && { key: await readFile(keyFile, 'utf8') }),
  };
}

export function inflate(bytes: Uint8Array, isRaw: boolean): Buffer {
  return isRaw ? inflateRawSync(bytes) : inflateSync(bytes);
}

export function hasDigest(algorithm: string): boolean {
  return getHashes().includes(algorithm);
}

export function hexDigestOf(algorithm: string, bytes: Uint8Array): string {
  return createHash(algorithm).update(bytes).digest('hex');
}
