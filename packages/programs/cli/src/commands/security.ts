/** `ottla security`: certificates and settings for TLS and logins. It works on files and needs no running node. */
import { hostname } from 'node:os';
import { join } from 'node:path';
import { hostAndPort } from '@ottla/base';
import {
  initSecurity,
  issueCertificates,
  nodeSettings,
  renewCertificates,
  replaceAuthority,
  type SecurityFile,
} from '@ottla/node';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { homePath } from '../input/home-path.ts';
import { printJson, printLines, printTable } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';

type Nodes = ReadonlyMap<number, readonly string[]>;

interface SecurityFlags {
  readonly node?: Nodes;
  readonly host?: readonly string[];
  readonly client?: readonly string[];
  readonly connect?: readonly string[];
  readonly days?: number;
  readonly json?: boolean;
}

/** The ids in one range of `--node`. */
const rangeMax = 1_000;

export function addSecurityCommands(program: Command): void {
  const security = program.command('security').description('create certificates and settings for TLS and logins');
  withSubjects(security.command('init <dir>'), ' (default: 1-3)')
    .description('create a CA, node certificates, a password for the admin user, node.yaml and a client profile')
    .action(init);
  withSubjects(security.command('issue <dir>'), '')
    .description('issue or replace node and client certificates, using the CA in the directory')
    .action(async (dir: string, flags: SecurityFlags) => {
      if (flags.node === undefined && ((flags.client ?? flags.connect) === undefined || flags.host !== undefined))
        throw new UsageError('name the certificates: --node 4=broker-4.example.com, or --client alice');
      report(flags, await issueCertificates(homePath('the directory', dir), wishesOf(flags)));
    });
  withValidity(security.command('renew <dir>'))
    .description('replace all node and client certificates in the directory; running nodes pick up the new files')
    .action(async (dir: string, flags: SecurityFlags) => {
      report(flags, await renewCertificates(homePath('the directory', dir), flags.days));
    });
  withValidity(security.command('replace-ca <dir>'))
    .description('switch to a new CA in three steps, without a restart; passwords stay the same')
    .addOption(
      new Option('--step <number>', '1 trusts a new CA, 2 issues all certificates from it, 3 removes the old CA')
        .choices(['1', '2', '3'])
        .default('1'),
    )
    .action(replaceCa);
}

async function replaceCa(dir: string, flags: SecurityFlags & { readonly step: string }): Promise<void> {
  const step = Number(flags.step);
  if (flags.days !== undefined && step !== 2)
    throw new UsageError('--days belongs to --step 2, which issues the certificates');
  report(flags, await replaceAuthority(homePath('the directory', dir), step, flags.days));
  if (flags.json === true) return;
  printLines(
    '',
    'Copy these files, except those in private/, to the nodes and clients that use them.',
    step < 3
      ? `When all of them use the new files, run this command with --step ${step + 1}.`
      : 'Open connections stay open. If a key has leaked, also restart the nodes, one at a time.',
  );
}

async function init(dir: string, flags: SecurityFlags): Promise<void> {
  const directory = homePath('the directory', dir);
  const node = flags.node ?? nodesFrom('1-3', undefined);
  const isLocal = flags.host === undefined && [...node.values()].flat().length === 0;
  const here = isLocal && /^[\w.-]+$/.test(hostname()) ? { host: ['127.0.0.1', hostname()] } : {};
  report(flags, await initSecurity(directory, wishesOf({ ...flags, node, ...here })));
  if (flags.json === true) return;
  printLines(
    '',
    ...startLines(join(directory, 'node.yaml'), node, flags.host ?? []),
    `Use it:        ottla topic list --profile ${join(directory, 'profile.yaml')}`,
  );
  if (process.platform === 'win32')
    printLines('', `The keys have the rights of ${directory}. Let nobody else read that folder.`);
}

/** One command for each machine, with the host by which the profile reaches it. More nodes on a machine would need ports of their own. */
function startLines(config: string, nodes: Nodes, sharedHosts: readonly string[]): readonly string[] {
  const start = `ottla start --config ${config}`;
  const idsByHost = new Map<string, number>();
  for (const [id, own] of nodes) {
    const host = [...own, ...sharedHosts].find((one) => !one.includes('*'))?.replaceAll('{node.id}', String(id));
    if (host !== undefined && !idsByHost.has(host)) idsByHost.set(host, id);
  }
  const [firstId] = nodes.keys();
  const [firstHost] = idsByHost.keys();
  if (firstHost === undefined) return [`Start a node:  ${start}${nodes.has(1) ? '' : ` --node-id ${firstId}`}`];
  return [...idsByHost].map(([host, id]) => {
    const joining = host === firstHost ? '' : ` --join ${hostAndPort(firstHost, nodeSettings.peerPort.default)}`;
    return `Start node ${id}:  ${start} --node-id ${id} --host ${host}${joining}`;
  });
}

function withSubjects(command: Command, nodesDefault: string): Command {
  return withValidity(
    command
      .option(
        '--node <id[=hosts]>',
        `a node id or range of ids, optionally with hosts, as in 1=a.example,10.0.0.1; may be repeated${nodesDefault}`,
        nodesFrom,
      )
      .option(
        '--host <hosts>',
        "additional hosts for all of these nodes; {node.id} is replaced with each node's id; may be repeated",
        listFrom,
      )
      .option(
        '--connect <hosts>',
        'create a certificate for Connect workers on these hosts, and a password for the connect user',
        listFrom,
      )
      .option(
        '--client <users>',
        'create a client certificate for each of these users, for mutual TLS; may be repeated',
        listFrom,
      ),
  );
}

function withValidity(command: Command): Command {
  return command
    .option('--days <number>', 'how many days the certificates are valid (default: 730)', daysFrom)
    .option('--json', 'print the output as JSON');
}

function wishesOf({
  node = new Map(),
  host = [],
  client = [],
  connect = [],
  days,
}: SecurityFlags): Parameters<typeof initSecurity>[1] {
  return { nodes: node, hosts: host, clients: client, connectHosts: connect, days };
}

function report({ json }: SecurityFlags, files: readonly SecurityFile[]): void {
  if (json === true) {
    printJson(files);
    return;
  }
  printTable(
    ['file', 'valid until', 'purpose'],
    files.map(({ path, validUntil, purpose }) => [path, validUntil?.slice(0, 10) ?? '-', purpose]),
  );
}

function nodesFrom(text: string, before: Nodes | undefined): Nodes {
  const [, first = '', last = first, hosts = ''] = /^\s*(\d{1,9})(?:-(\d{1,9}))?\s*(?:=(.*))?$/.exec(text) ?? [];
  const count = Number(last) - Number(first) + 1;
  if (first === '' || count < 1 || count > rangeMax)
    throw new InvalidArgumentError(
      `Write an id or a range of at most ${rangeMax}, and optionally hosts: 1, 1-3 or 1=a.example,10.0.0.1`,
    );
  const nodes = new Map(before);
  for (let id = Number(first); id <= Number(last); id += 1) nodes.set(id, listFrom(hosts, nodes.get(id)));
  return nodes;
}

function listFrom(text: string, before: readonly string[] = []): readonly string[] {
  return [...before, ...text.split(',').map((item) => item.trim())].filter((item) => item !== '');
}

function daysFrom(text: string): number {
  if (/^\d+d?$/.test(text.trim())) return Number.parseInt(text, 10);
  throw new InvalidArgumentError('Write a whole number of days.');
}
