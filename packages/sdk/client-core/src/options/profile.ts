/** Address, TLS and login as the command `ottla` and `connect` read them: from flags, `OTTLA_*` variables and the file of a profile. */
import { readFileSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { decodeText, fileSystemError, notUtf8, passwordOfFile, spellingAdvice } from '@ottla/base';
import { InvalidOptionError } from '../errors/errors.ts';
import { smallFileBytesMax } from '../limits.ts';
import type { SaslOptions } from '../login/sasl-options.ts';
import type { TlsOptions } from './tls-options.ts';

/** `tlsCaFile` is `tls-ca-file` in a profile and as a flag, and `OTTLA_TLS_CA_FILE` as a variable. */
export interface Profile {
  readonly bootstrapServer?: string;
  readonly httpUrl?: string;
  readonly tls?: boolean;
  readonly tlsCaFile?: string;
  readonly tlsCertFile?: string;
  readonly tlsKeyFile?: string;
  readonly tlsServerName?: string;
  readonly saslUsername?: string;
  readonly saslPasswordFile?: string;
  readonly saslTokenFile?: string;
}

type Environment = Readonly<Record<string, string | undefined>>;

/** The module `yaml`. Callers load it, so that it gets into no bundle of a producer. */
interface Yaml {
  parseDocument(
    text: string,
    options: { schema: 'failsafe' },
  ): { readonly errors: readonly unknown[]; toJS(): unknown };
}

const profileNames = [
  'bootstrap-server',
  'http-url',
  'tls',
  'tls-ca-file',
  'tls-cert-file',
  'tls-key-file',
  'tls-server-name',
  'sasl-username',
  'sasl-password-file',
  'sasl-token-file',
];

export function variableOf(name: string): string {
  return `OTTLA_${name.toUpperCase().replaceAll('-', '_')}`;
}

/** The values of the variables. An empty one is refused, because a missing address or CA must not select the default. */
export function profileInEnvironment(env: Environment): Profile & { readonly profile?: string } {
  const entries = ['profile', ...profileNames].flatMap((name) => {
    const text = env[variableOf(name)]?.trim();
    if (text === '') throw new InvalidOptionError(`${variableOf(name)} is empty; give it a value, or unset it`);
    return text === undefined ? [] : [entryOf(name, text, variableOf(name), '.')];
  });
  return Object.fromEntries(entries);
}

/** Variables that look like those of a client and have no effect. Other names pass, because the settings of a node begin with `OTTLA_` too. */
export function variableMistakes(env: Environment, hasLogin: boolean): { variable: string; advice: string }[] {
  const known = ['profile', 'sasl-password', 'tls-key-password', ...profileNames].map(variableOf);
  const hasUser = hasLogin || env['OTTLA_SASL_USERNAME'] !== undefined;
  return Object.keys(env).flatMap((variable) => {
    if (variable === 'OTTLA_SASL_PASSWORD' && !hasUser) return { variable, advice: 'set OTTLA_SASL_USERNAME too' };
    if (!variable.startsWith('OTTLA_') || known.includes(variable)) return [];
    const meant = known.find(
      (name) => `${name}S` === variable || name.startsWith(variable) || name.replace('SASL_', '').startsWith(variable),
    );
    return meant === undefined ? [] : { variable, advice: `did you mean ${meant}?` };
  });
}

/** Reads a profile, or `profile.yaml` of a directory. Its login is left out if `given` has one, so its password is not tried for another user. */
export function readProfile(
  location: string,
  given: Profile,
  { yaml, subject }: { readonly yaml: Yaml; readonly subject: string },
): Profile {
  const path = profilePath(withHome(location));
  const text = decodeText(readSmallFile(subject, path));
  if (text === undefined) throw new InvalidOptionError(notUtf8(`the profile ${path}`));
  const document = yaml.parseDocument(text, { schema: 'failsafe' });
  // The message of the parser would quote the file, which may be a password by mistake.
  const content = document.errors.length === 0 ? document.toJS() : undefined;
  if (typeof content !== 'object' || content === null || Array.isArray(content))
    throw new InvalidOptionError(
      `the profile ${path} must be YAML with names and values, such as "tls-ca-file: ca.pem"`,
    );
  const entries = Object.entries(content).map(([name, value]: [string, unknown]) => {
    if (!profileNames.includes(name))
      throw new InvalidOptionError(
        `the profile ${path} has the unknown name ${name}. ${spellingAdvice(name, profileNames)}`,
      );
    const isList = Array.isArray(value) && (name === 'bootstrap-server' || name === 'http-url');
    return entryOf(name, isList ? value.join() : value, `${name} in the profile ${path}`, dirname(path));
  });
  const hasOwnLogin = (given.saslUsername ?? given.saslTokenFile) !== undefined;
  return Object.fromEntries(entries.filter(([name]) => !(hasOwnLogin && name.startsWith('sasl'))));
}

function profilePath(location: string): string {
  try {
    return statSync(location).isDirectory() ? join(location, 'profile.yaml') : location;
  } catch {
    // The read reports the cause.
    return location;
  }
}

function entryOf(name: string, text: unknown, subject: string, directory: string): [string, string | boolean] {
  if (typeof text !== 'string' || text === '' || (name === 'tls' && !/^(true|false)$/.test(text)))
    throw new InvalidOptionError(`${subject} must be ${name === 'tls' ? 'true or false' : 'a text'}`);
  if (name === 'tls') return [name, text === 'true'];
  const property = name.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
  return [property, name.endsWith('-file') ? resolve(directory, withHome(text)) : text];
}

/** Shells do not expand `~` in files and in quoted variables. */
function withHome(path: string): string {
  return /^~(?:[/\\]|$)/.test(path) ? join(homedir(), path.slice(1)) : path;
}

/** The option `tls` of a client. */
export function tlsOfProfile(profile: Profile, env: Environment): TlsOptions | undefined {
  const { tlsCaFile: caFile, tlsCertFile: certFile, tlsKeyFile: keyFile, tlsServerName: servername } = profile;
  const hasTls = profile.tls === true || (caFile ?? certFile ?? keyFile ?? servername) !== undefined;
  return hasTls ? { caFile, certFile, keyFile, servername, passphrase: env['OTTLA_TLS_KEY_PASSWORD'] } : undefined;
}

/** The option `sasl` of a client. `nameOf` turns a name of a profile into that of a flag or variable, for messages. */
export function saslOfProfile(
  profile: Profile,
  env: Environment,
  nameOf: (name: string) => string,
): SaslOptions | undefined {
  const { saslUsername: username, saslPasswordFile, saslTokenFile } = profile;
  if (saslTokenFile !== undefined) {
    if (username !== undefined)
      throw new InvalidOptionError(`give either ${nameOf('sasl-username')} or ${nameOf('sasl-token-file')}`);
    const token = (): string => secretIn(nameOf('sasl-token-file'), saslTokenFile);
    token();
    return { token };
  }
  const fileOption = nameOf('sasl-password-file');
  if (username === undefined) {
    if (saslPasswordFile === undefined) return undefined;
    throw new InvalidOptionError(`${fileOption} needs ${nameOf('sasl-username')}`);
  }
  const password = saslPasswordFile === undefined ? env['OTTLA_SASL_PASSWORD'] : secretIn(fileOption, saslPasswordFile);
  if (password !== undefined && password !== '') return { username, password };
  throw new InvalidOptionError(`the user ${username} needs a password: give ${fileOption}, or set OTTLA_SASL_PASSWORD`);
}

/** A pipe can be read only once, and a program may create several clients. */
const pipedSecrets = new Map<string, string>();

function secretIn(subject: string, path: string): string {
  const secret = pipedSecrets.get(path) ?? passwordOfFile(readSmallFile(subject, path));
  if (secret === undefined) throw new InvalidOptionError(`${subject}: ${path} must have one line of text`);
  if (!statSync(path).isFile()) pipedSecrets.set(path, secret);
  return secret;
}

/** The content of the file that `subject`, a flag or variable, names. Throws an `InvalidOptionError`. */
export function readSmallFile(subject: string, path: string): Buffer {
  try {
    if (statSync(path).size <= smallFileBytesMax) return readFileSync(path);
  } catch (error) {
    throw new InvalidOptionError(`${subject}: ${fileSystemError('read', path, error).message}`);
  }
  throw new InvalidOptionError(`${subject}: ${path} is larger than ${smallFileBytesMax} bytes; is it the right file?`);
}
