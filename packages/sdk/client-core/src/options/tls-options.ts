/** The option `tls` of all clients. */
import type { RpcNetwork, TlsClient } from '@ottla/base';
import { createTlsClient, materialOf, type Pem, PemError, readPem, type TlsMaterial } from '@ottla/platform-node';
import { objectArgument, textArgument } from '../arguments/arguments.ts';
import { InvalidOptionError } from '../errors/errors.ts';

type PemText = string | Uint8Array;

/**
 * TLS settings. Certificates and keys are in PEM format. Files are read again for each new connection, so you can
 * replace them without a restart.
 */
export interface TlsOptions {
  /** The certificates of the CAs to trust. Default: Node's default CAs. */
  readonly ca?: PemText | readonly PemText[] | undefined;
  /** Like `ca`, but the path of a file. */
  readonly caFile?: string | undefined;
  /** The client's certificate, for a listener with `ssl.client.auth`. It may contain the key too. */
  readonly cert?: PemText | undefined;
  /** Like `cert`, but the path of a file. */
  readonly certFile?: string | undefined;
  /** The private key of the client's certificate. */
  readonly key?: PemText | undefined;
  /** Like `key`, but the path of a file. */
  readonly keyFile?: string | undefined;
  /** The password of an encrypted key. */
  readonly passphrase?: string | undefined;
  /** The host name that the certificates of all nodes must have. Default: the host of each address. */
  readonly servername?: string | undefined;
}

const names: readonly string[] = ['ca', 'caFile', 'cert', 'certFile', 'key', 'keyFile', 'passphrase', 'servername'];

/** Checks the option and its files. Throws an `InvalidOptionError`. */
export function tlsClientOf(given: true | TlsOptions): TlsClient {
  const options = checked(given);
  let last = materialFrom(options);
  return createTlsClient({
    trustOption: 'tls.caFile (--tls-ca-file)',
    servername: options.servername,
    load: () => {
      try {
        last = materialFrom(options);
      } catch {
        // A file is being replaced. If the earlier certificate is not valid any more, the handshake reports that.
      }
      return last;
    },
  });
}

/** The option as `https.request` takes it. Throws an `InvalidOptionError`. */
export function tlsRequestOptions(given: true | TlsOptions): TlsMaterial['options'] & { readonly servername?: string } {
  const options = checked(given);
  const { servername } = options;
  return { ...materialFrom(options).options, ...(servername === undefined ? {} : { servername }) };
}

/** The network whose channels use this TLS. */
export function withTls(rpc: RpcNetwork, tls: TlsClient | undefined): RpcNetwork {
  if (tls === undefined) return rpc;
  return {
    listen: (options, registrations) => rpc.listen(options, registrations),
    channel: (options) => rpc.channel({ ...options, tls }),
  };
}

/** An unknown name is an error here: a client that ignored `cafile` would trust other CAs than its user thinks. */
function checked(given: true | TlsOptions): TlsOptions {
  if (given === true) return {};
  objectArgument('tls', given, "true or an object, for example { caFile: 'ca.pem' }");
  for (const [name, value] of Object.entries(given)) {
    if (value === undefined || (name === 'rejectUnauthorized' && value === true)) continue;
    if (name === 'rejectUnauthorized')
      throw new InvalidOptionError(
        'tls.rejectUnauthorized cannot be turned off; set tls.caFile, and tls.servername if the host differs',
      );
    if (!names.includes(name))
      throw new InvalidOptionError(`tls has no option ${name}; its options are ${names.join(', ')}`);
  }
  if (given.servername !== undefined) textArgument('tls.servername', given.servername);
  return given;
}

function materialFrom(options: TlsOptions): TlsMaterial {
  try {
    const [authorities, certificate, key] = (['ca', 'cert', 'key'] as const).map((name) => pemOf(options, name));
    if (key !== undefined && certificate === undefined)
      throw new InvalidOptionError('tls has a key, but no certificate; set tls.cert or tls.certFile too');
    return materialOf({ authorities, certificate, key, passphrase: options.passphrase });
  } catch (error) {
    throw error instanceof PemError ? new InvalidOptionError(error.message) : error;
  }
}

function pemOf(options: TlsOptions, name: 'ca' | 'cert' | 'key'): Pem | undefined {
  const [content, path] = [options[name], options[`${name}File`]];
  if (content !== undefined && path !== undefined)
    throw new InvalidOptionError(`tls has both ${name} and ${name}File; give one of them`);
  if (path !== undefined) return readPem(`tls.${name}File`, textArgument(`tls.${name}File`, path));
  if (content === undefined) return undefined;
  const parts: readonly unknown[] = [content].flat();
  if (!parts.every((part) => typeof part === 'string' || ArrayBuffer.isView(part)))
    throw new InvalidOptionError(`tls.${name} must be PEM as text or bytes`);
  const bytes = Buffer.concat((parts as readonly PemText[]).flatMap((part) => [Buffer.from(part), Buffer.from('\n')]));
  return { name: `tls.${name} (a path belongs into tls.${name}File)`, bytes };
}
