/**
 * The directory of `ottla security`: a CA, the certificates of nodes and clients, the first password, and settings. The key of the CA
 * and the clients' files are in subdirectories, which `kubectl create secret --from-file` leaves out.
 */
import { createPrivateKey, randomBytes, X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { chown, mkdir, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { dirname, join } from 'node:path';
import { domainToASCII } from 'node:url';
import { explainFileError, hostAndPort } from '@ottla/base';
import { authorityDays, certificateDaysDefault, clockSkewMs } from '../limits.ts';
import { invalidSettings, NodeError } from '../node-error.ts';
import { nodeSettings } from '../settings/node-settings.ts';
import { nodeIdMark, tlsSettings } from '../settings/tls-settings.ts';
import type { KeyedCertificate, Validity } from './certificates.ts';
import { clientProperties, nodeYaml, profileYaml } from './security-texts.ts';

export interface CertificateWishes {
  /** The host names and IP addresses of each node, by its id. The loopback addresses are always added. */
  readonly nodes?: ReadonlyMap<number, readonly string[]>;
  /** Further hosts of all these nodes. `{node.id}` stands for the id. */
  readonly hosts?: readonly string[];
  /** User names. */
  readonly clients?: readonly string[];
  /** The hosts of Connect workers. They get a certificate that is none of a node, and a password. */
  readonly connectHosts?: readonly string[];
  readonly days?: number | undefined;
}

/** A file that was written. */
export interface SecurityFile {
  readonly path: string;
  readonly purpose: string;
  /** For certificates: in ISO 8601. */
  readonly validUntil?: string;
}

export interface PlannedFile extends Omit<SecurityFile, 'path'> {
  readonly name: string;
  readonly text: string;
  readonly isSecret: boolean;
}

interface Subject {
  readonly name: string;
  readonly commonName: string;
  readonly hosts: readonly string[];
}

export const authorityKeyName: string = join('private', 'ca.key');

/** Writes a new CA with everything that nodes and the first user need. Replaces no file. Throws a `NodeError` or a `FileSystemError`. */
export async function initSecurity(directory: string, wishes: CertificateWishes): Promise<readonly SecurityFile[]> {
  const subjects = subjectsOf(wishes);
  const authority = await (await import('./certificates.ts')).createAuthority(validityOf(authorityDays));
  const password = randomBytes(18).toString('hex');
  const secret = (name: string, text: string, purpose: string): PlannedFile => ({
    name,
    text,
    purpose,
    isSecret: true,
  });
  const open = (name: string, text: string, purpose: string): PlannedFile => ({ name, text, purpose, isSecret: false });
  const files = [
    open('ca.pem', authority.certificate, 'the CA that nodes and clients trust'),
    secret(authorityKeyName, authority.key, 'the key of the CA; no node needs it'),
    ...(await issueFor(authority, subjects, wishes.days)),
    secret('admin.password', `${password}\n`, 'the password of the user admin'),
    ...connectPassword(directory, wishes),
    open('node.yaml', nodeYaml, 'the settings of all nodes'),
    open('profile.yaml', profileYaml(serversOf(wishes)), 'the ottla command as admin'),
    secret('client.properties', clientProperties(authority.certificate, password), "Kafka's tools as admin"),
  ];
  const existing = files.find(({ name }) => existsSync(join(directory, name)));
  if (existing !== undefined)
    throw new NodeError(
      'io',
      `${join(directory, existing.name)} exists, and nothing was written; choose another directory, or get certificates from its CA with \`ottla security issue\` or \`ottla security renew\``,
    );
  return written(directory, files);
}

/** Writes certificates from the CA in the directory. They replace those of the same nodes and clients. */
export async function issueCertificates(
  directory: string,
  wishes: CertificateWishes,
): Promise<readonly SecurityFile[]> {
  const subjects = subjectsOf(wishes);
  const certificates = await issueFor(await authorityIn(directory), subjects, wishes.days);
  return written(directory, [...certificates, ...connectPassword(directory, wishes)]);
}

/** Plans the password file of Connect workers. An existing one stays, because running workers use it. */
function connectPassword(directory: string, { connectHosts = [] }: CertificateWishes): readonly PlannedFile[] {
  const name = 'connect.password';
  if (connectHosts.length === 0 || existsSync(join(directory, name))) return [];
  const purpose = 'the password of the user connect, which the Helm chart creates';
  return [{ name, text: `${randomBytes(18).toString('hex')}\n`, purpose, isSecret: true }];
}

/** Replaces all certificates of nodes and clients in the directory by new ones with the same names and new keys. */
export async function renewCertificates(directory: string, days?: number): Promise<readonly SecurityFile[]> {
  return written(directory, await reissued(directory, await authorityIn(directory), days));
}

/** New certificates from this CA for all nodes and clients in the directory. */
export async function reissued(directory: string, authority: KeyedCertificate, days?: number): Promise<PlannedFile[]> {
  const names = (await readdir(directory, { recursive: true })).filter((name) =>
    /^(node-\d+|connect|clients[/\\].+)\.pem$/.test(name),
  );
  const subjects = await Promise.all(
    names.sort().map(async (name): Promise<Subject> => {
      const [certificate] = await certificatesIn(join(directory, name));
      const commonName = /^CN=(.*)$/m.exec(certificate?.subject ?? '')?.[1];
      if (commonName === undefined)
        throw new NodeError('io', `${join(directory, name)} has no certificate with a common name`);
      return { name, commonName, hosts: hostsIn(certificate).map(checkedHost) };
    }),
  );
  return issueFor(authority, subjects, days);
}

/** The DNS names and IP addresses for which a certificate is valid. */
export function hostsIn(certificate: X509Certificate | undefined): string[] {
  const names = certificate?.subjectAltName?.split(', ') ?? [];
  return names.map((name) => name.replace(/^(DNS|IP Address):/, ''));
}

function subjectsOf({
  nodes = new Map(),
  hosts = [],
  clients = [],
  connectHosts = [],
}: CertificateWishes): readonly Subject[] {
  const ofNodes = [...nodes].map(([id, own]: [number, readonly string[]]): Subject => {
    const all = [tlsSettings.peerName.default, ...own, ...hosts, 'localhost', '127.0.0.1', '::1'];
    const names = all.map((host) => checkedHost(host.replaceAll(nodeIdMark, String(id))));
    return { name: `node-${id}.pem`, commonName: `ottla-node-${id}`, hosts: [...new Set(names)] };
  });
  const ofClients = clients.map((user): Subject => {
    if (/^\w[\w.@-]{0,63}$/.test(user)) return { name: join('clients', `${user}.pem`), commonName: user, hosts: [] };
    throw invalidSettings(
      `the user of a certificate has 1 to 64 letters, digits and . _ @ -, but this one is "${user}"`,
    );
  });
  const ofConnect = {
    name: 'connect.pem',
    commonName: 'connect',
    hosts: [...new Set([...connectHosts, 'localhost', '127.0.0.1'].map(checkedHost))],
  };
  return [...ofNodes, ...ofClients, ...(connectHosts.length === 0 ? [] : [ofConnect])];
}

function checkedHost(text: string): string {
  const host = text.trim().replace(/^\[(.*)\]$/, '$1');
  if (host === '0.0.0.0' || host === '::')
    throw invalidSettings(`no client connects to ${host}; give the name or address of the machine`);
  if (isIP(host) === 4) return host;
  if (isIP(host) === 6 && !host.includes('%')) return new URL(`http://[${host}]`).hostname.slice(1, -1);
  const name = /[:/]/.test(host) ? '' : domainToASCII(host);
  if (name.length <= 253 && /^(\*\.)?[\w-]+(\.[\w-]+)*$/.test(name)) return name;
  throw invalidSettings(`"${text}" is no host name or IP address; write it without a port, as broker-1.example.com`);
}

/** The first host of each node, on the default port. */
function serversOf({ nodes = new Map(), hosts = [] }: CertificateWishes): readonly string[] {
  const firsts = [...nodes].map(([id, own]: [number, readonly string[]]) => {
    const host = [...own, ...hosts].find((one) => !one.includes('*')) ?? '127.0.0.1';
    return hostAndPort(checkedHost(host.replaceAll(nodeIdMark, String(id))), nodeSettings.grpcPort.default);
  });
  return [...new Set(firsts)];
}

async function issueFor(
  authority: KeyedCertificate,
  subjects: readonly Subject[],
  days = certificateDaysDefault,
): Promise<PlannedFile[]> {
  if (!Number.isInteger(days) || days < 1 || days > authorityDays)
    throw invalidSettings(`a certificate is valid for 1 to ${authorityDays} days, not for ${days}`);
  const { issueCertificate } = await import('./certificates.ts');
  const { notBefore, notAfter: wanted } = validityOf(days);
  const notAfter = new Date(Math.min(wanted.getTime(), Date.parse(new X509Certificate(authority.certificate).validTo)));
  if (notAfter.getTime() < Date.now())
    throw new NodeError('io', 'the CA has expired; replace it with `ottla security replace-ca`');
  return Promise.all(
    subjects.map(async ({ name, commonName, hosts }) => {
      const { certificate, key } = await issueCertificate(authority, { commonName, hosts, notBefore, notAfter });
      const purpose = `certificate and key for ${hosts.length === 0 ? `the user ${commonName}` : hosts.join(', ')}`;
      return { name, text: certificate + key, purpose, isSecret: true, validUntil: notAfter.toISOString() };
    }),
  );
}

export function validityOf(days: number): Validity {
  const nowMs = Math.floor(Date.now() / 1_000) * 1_000;
  return { notBefore: new Date(nowMs - clockSkewMs), notAfter: new Date(nowMs + days * 86_400_000) };
}

/** While a CA is being replaced, `ca.pem` has two certificates. */
export async function authorityIn(directory: string, keyName: string = authorityKeyName): Promise<KeyedCertificate> {
  const [path, keyPath] = [join(directory, 'ca.pem'), join(directory, keyName)];
  if (!existsSync(keyPath))
    throw new NodeError('io', `${keyPath} does not exist; give the directory that \`ottla security init\` wrote`);
  const key = await readFile(keyPath, 'utf8').catch(explainFileError('read', keyPath));
  const all = await certificatesIn(path);
  const own = parsed(keyPath, () => all.find((one) => one.checkPrivateKey(createPrivateKey(key))));
  if (own === undefined) throw new NodeError('io', `${path} has no certificate for the key in ${keyPath}`);
  return { certificate: own.toString(), key };
}

export async function certificatesIn(path: string): Promise<readonly X509Certificate[]> {
  const text = await readFile(path, 'utf8').catch(explainFileError('read', path));
  const blocks = text.match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g) ?? [];
  return parsed(path, () => blocks.map((block) => new X509Certificate(block)));
}

function parsed<Result>(path: string, parse: () => Result): Result {
  try {
    return parse();
  } catch (error) {
    throw new NodeError('io', `${path} is damaged: it is no valid PEM`, { cause: error });
  }
}

export async function written(directory: string, files: readonly PlannedFile[]): Promise<readonly SecurityFile[]> {
  for (const { name, text, isSecret } of files) {
    const path = join(directory, name);
    await replace(path, text, isSecret ? 0o600 : 0o644).catch(explainFileError('write', path));
  }
  return files.map(({ name, purpose, validUntil }) => ({
    path: join(directory, name),
    purpose,
    ...(validUntil && { validUntil }),
  }));
}

/** A running node never sees half a file. A replaced file keeps its owner and mode, so the node's user can still read it. */
async function replace(path: string, text: string, mode: number): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  const before = await stat(path).catch(() => undefined);
  const temporary = `${path}.new`;
  await rm(temporary, { force: true });
  await writeFile(temporary, text, { mode: before?.mode ?? mode, flag: 'wx', flush: true });
  // Only root may give a file away. For other users the file becomes their own.
  if (before !== undefined) await chown(temporary, before.uid, before.gid).catch(() => undefined);
  await rename(temporary, path);
}
