/** The flags of client commands for TLS and logins, and the profile that holds them. No secret is a value of a flag. */
import { isUtf8 } from 'node:buffer';
import { readFileSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { Admin } from '@ottla/admin';
import { fileSystemError, foreignEncodingOf, passwordOfFile, spellingAdvice } from '@ottla/base';
import { type Command, Option } from 'commander';
import { homePath, pathOption } from '../input/home-path.ts';
import { smallFileBytesMax } from '../limits.ts';
import { UsageError } from '../usage-error.ts';

export interface SecurityFlags {
  readonly profile?: string;
  readonly tls?: boolean;
  readonly tlsCaFile?: string;
  readonly tlsCertFile?: string;
  readonly tlsKeyFile?: string;
  readonly tlsServerName?: string;
  readonly saslUsername?: string;
  readonly saslPasswordFile?: string;
  readonly saslTokenFile?: string;
}

type SecurityOptions = Pick<NonNullable<ConstructorParameters<typeof Admin>[0]>, 'tls' | 'sasl'>;

const descriptions: Readonly<Record<string, string>> = {
  'profile <file>': 'a YAML file with --bootstrap-server and the flags below, as `ottla security init` writes it',
  tls: 'use TLS with the CAs of Node; the other --tls flags imply it',
  'tls-ca-file <file>': 'the CAs to trust, in PEM',
  'tls-cert-file <file>': "the client's certificate, in PEM",
  'tls-key-file <file>': 'its key, if that is a file of its own (OTTLA_TLS_KEY_PASSWORD decrypts it)',
  'tls-server-name <host>': "the host in the nodes' certificates, if the address has another one",
  'sasl-username <name>': 'log in as this user, with --sasl-password-file or OTTLA_SASL_PASSWORD',
  'sasl-password-file <file>': 'a file with the password',
  'sasl-token-file <file>': 'log in with the OAuth token in this file',
};

/** Adds the flags. Those that are given neither on the command line nor in the environment come from the profile. */
export function withSecurityFlags(command: Command): Command {
  for (const [flag, description] of Object.entries(descriptions)) {
    const option = new Option(`--${flag}`, description).helpGroup('TLS and login:');
    // Commander takes any value of a switch's variable as true.
    if (option.required) option.env(`OTTLA_${option.name().toUpperCase().replaceAll('-', '_')}`);
    command.addOption(flag.endsWith('<file>') ? option.argParser(pathOption(`--${option.name()}`)) : option);
  }
  return command.hook('preAction', () => applyProfile(command));
}

/** The options `tls` and `sasl` of a client. Throws a `UsageError`. */
export function securityOptionsOf(flags: SecurityFlags): SecurityOptions {
  const { tlsCaFile: caFile, tlsCertFile: certFile, tlsKeyFile: keyFile, tlsServerName: servername } = flags;
  const hasTls = flags.tls === true || (caFile ?? certFile ?? keyFile ?? servername) !== undefined;
  const passphrase = process.env['OTTLA_TLS_KEY_PASSWORD'];
  return { ...(hasTls ? { tls: { caFile, certFile, keyFile, servername, passphrase } } : {}), ...loginOf(flags) };
}

function loginOf({ saslUsername: username, saslPasswordFile, saslTokenFile }: SecurityFlags): SecurityOptions {
  if (saslTokenFile !== undefined) {
    if (username !== undefined) throw new UsageError('give either --sasl-username or --sasl-token-file');
    secretIn('--sasl-token-file', saslTokenFile);
    return { sasl: { token: () => secretIn('--sasl-token-file', saslTokenFile) } };
  }
  if (username === undefined) {
    if (saslPasswordFile === undefined) return {};
    throw new UsageError('--sasl-password-file needs --sasl-username');
  }
  const password =
    saslPasswordFile === undefined
      ? process.env['OTTLA_SASL_PASSWORD']
      : secretIn('--sasl-password-file', saslPasswordFile);
  if (password !== undefined && password !== '') return { sasl: { username, password } };
  throw new UsageError(`the user ${username} needs a password: give --sasl-password-file, or set OTTLA_SASL_PASSWORD`);
}

/** A pipe can be read only once, and a command may create several clients. */
const pipedSecrets = new Map<string, string>();

function secretIn(flag: string, path: string): string {
  const secret = pipedSecrets.get(path) ?? passwordOfFile(smallFile(flag, path));
  if (secret === undefined) throw new UsageError(`${flag}: ${path} must have one line of text`);
  if (!statSync(path).isFile()) pipedSecrets.set(path, secret);
  return secret;
}

/** The content of a file that a flag names. Throws a `UsageError`. */
export function smallFile(flag: string, path: string): Buffer {
  try {
    if (statSync(path).size <= smallFileBytesMax) return readFileSync(path);
  } catch (error) {
    throw new UsageError(`${flag}: ${fileSystemError('read', path, error).message}`);
  }
  throw new UsageError(`${flag}: ${path} is larger than ${smallFileBytesMax} bytes; is it the right file?`);
}

async function applyProfile(command: Command): Promise<void> {
  const given = command.opts<SecurityFlags>();
  if (given.profile === undefined) return;
  const isDirectory = statSync(given.profile, { throwIfNoEntry: false })?.isDirectory() === true;
  const path = isDirectory ? join(given.profile, 'profile.yaml') : given.profile;
  const names = ['bootstrap-server', ...Object.keys(descriptions).slice(1)].map((flag) => flag.replace(/ .*/, ''));
  // The profile's password is not tried for another user.
  const hasOwnLogin = (given.saslUsername ?? given.saslTokenFile) !== undefined;
  for (const [name, text] of await entriesIn(path)) {
    const option = names.includes(name) ? command.options.find((one) => one.name() === name) : undefined;
    if (option === undefined)
      throw new UsageError(`the profile ${path} has the unknown name ${name}. ${spellingAdvice(name, names)}`);
    if (typeof text !== 'string' || text === '' || (name === 'tls' && !/^(true|false)$/.test(text)))
      throw new UsageError(`${name} in the profile ${path} must be ${name === 'tls' ? 'true or false' : 'a text'}`);
    const source = command.getOptionValueSource(option.attributeName()) ?? 'default';
    if (source !== 'default' || (hasOwnLogin && name.startsWith('sasl-'))) continue;
    const value = name.endsWith('-file') ? resolve(dirname(path), homePath(name, text)) : text;
    command.setOptionValueWithSource(option.attributeName(), name === 'tls' ? text === 'true' : value, 'config');
  }
}

async function entriesIn(path: string): Promise<readonly (readonly [string, unknown])[]> {
  const bytes = smallFile('--profile', path);
  const encoding = foreignEncodingOf(bytes, isUtf8);
  if (encoding !== undefined) throw new UsageError(`the profile ${path} is ${encoding}; save it as UTF-8`);
  const document = (await import('yaml')).parseDocument(bytes.toString(), { schema: 'failsafe' });
  // The message of the parser would quote the file, which may be a password by mistake.
  const content: unknown = document.errors.length === 0 ? document.toJS() : undefined;
  if (typeof content !== 'object' || content === null || Array.isArray(content))
    throw new UsageError(`the profile ${path} must be YAML with names and values, such as "tls-ca-file: ca.pem"`);
  return Object.entries(content).map(([name, value]) => [
    name,
    Array.isArray(value) && name === 'bootstrap-server' ? value.join() : value,
  ]);
}
