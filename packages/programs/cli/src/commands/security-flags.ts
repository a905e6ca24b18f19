/** The flags of client commands for TLS and logins, and the profile that holds them. No secret is a value of a flag. */
import {
  type ClientOptions,
  InvalidOptionError,
  type Profile,
  readProfile,
  readSmallFile,
  saslOfProfile,
  tlsOfProfile,
  variableOf,
} from '@ottla/client-core';
import { type Command, Option } from 'commander';
import { pathOption } from '../input/home-path.ts';
import { UsageError } from '../usage-error.ts';

export interface SecurityFlags extends Omit<Profile, 'bootstrapServer' | 'httpUrl'> {
  readonly profile?: string;
}

type SecurityOptions = Pick<ClientOptions, 'tls' | 'sasl'>;

const descriptions: Readonly<Record<string, string>> = {
  'profile <file>': 'a YAML file that sets --bootstrap-server and the flags below; `ottla security init` writes one',
  tls: 'use TLS with the default CAs of Node.js; implied by the other --tls flags',
  'tls-ca-file <file>': 'the CA certificates to trust, in PEM format',
  'tls-cert-file <file>': 'the client certificate, in PEM format',
  'tls-key-file <file>':
    "the client's private key, if it is in a separate file; set OTTLA_TLS_KEY_PASSWORD if it is encrypted",
  'tls-server-name <host>':
    "the host name to expect in the nodes' certificates, if it differs from the address you connect to",
  'sasl-username <name>': 'log in as this user, with --sasl-password-file or OTTLA_SASL_PASSWORD',
  'sasl-password-file <file>': 'read the password from this file',
  'sasl-token-file <file>': 'log in with the OAuth token in this file',
};

/** Adds the flags. Those that are given neither on the command line nor in the environment come from the profile. */
export function withSecurityFlags(command: Command): Command {
  for (const [flag, description] of Object.entries(descriptions)) {
    const option = new Option(`--${flag}`, description).helpGroup('TLS and login:');
    // Commander takes any value of a switch's variable as true.
    if (option.required) option.env(variableOf(option.name()));
    command.addOption(flag.endsWith('<file>') ? option.argParser(pathOption(`--${option.name()}`)) : option);
  }
  return command.hook('preAction', () => applyProfile(command));
}

/** The options `tls` and `sasl` of a client. Throws a `UsageError`. */
export function securityOptionsOf(flags: SecurityFlags): SecurityOptions {
  const tls = tlsOfProfile(flags, process.env);
  const sasl = asUsage(() => saslOfProfile(flags, process.env, (name) => `--${name}`));
  return { ...(tls && { tls }), ...(sasl && { sasl }) };
}

/** The content of a file that a flag names. Throws a `UsageError`. */
export function smallFile(flag: string, path: string): Buffer {
  return asUsage(() => readSmallFile(flag, path));
}

/** The profile of a second cluster. The command line and the environment describe the first one. */
export async function flagsOfProfile(subject: string, path: string): Promise<Profile> {
  const yaml = await import('yaml');
  return asUsage(() => readProfile(path, {}, { yaml, subject }));
}

async function applyProfile(command: Command): Promise<void> {
  const { profile: path, ...given } = command.opts<SecurityFlags>();
  if (path === undefined) return;
  const yaml = await import('yaml');
  // `http-url` is only for `connect`.
  const { httpUrl: _httpUrl, ...profile } = asUsage(() => readProfile(path, given, { yaml, subject: '--profile' }));
  for (const [name, value] of Object.entries(profile))
    if ((command.getOptionValueSource(name) ?? 'default') === 'default')
      command.setOptionValueWithSource(name, value, 'config');
}

function asUsage<Result>(read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    throw error instanceof InvalidOptionError ? new UsageError(error.message) : error;
  }
}
