/** The `ottla connect` commands that call the REST API of a worker. */
import { readFile } from 'node:fs/promises';
import { request as plainRequest } from 'node:http';
import { json } from 'node:stream/consumers';
import { messageOf } from '@ottla/base';
import type { ConnectorInfo, ConnectorStatus } from '@ottla/connect-worker';
import { type Command, Option } from 'commander';
import { explainNamedFile } from '../files/input-file.ts';
import { printJson, printLines } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';
import { type ClientFlags, clientCommand, print, printOutcome } from './client-options.ts';
import { readConnectors } from './connect-flags.ts';
import { securityOptionsOf } from './security-flags.ts';

interface RestFlags extends ClientFlags {
  readonly url: string;
}

/** Reading offsets may wait for the timeout of a transaction. */
const requestTimeoutMs = 120_000;

const changes = {
  pause: ['PUT', '/pause', 'paused', 'pause connectors; their tasks stop until you resume them'],
  resume: ['PUT', '/resume', 'resumed', 'resume paused or stopped connectors'],
  stop: ['PUT', '/stop', 'stopped', 'stop connectors and remove their tasks, so that you can change their offsets'],
  restart: ['POST', '/restart?includeTasks=true', 'restarted', "restart the connectors' tasks now"],
} as const;

export function addConnectRestCommands(connect: Command): void {
  const add = (usage: string, description: string): Command =>
    clientCommand(connect, usage)
      .description(description)
      .addOption(
        new Option('--url <url>', "the URL of a worker's REST API")
          .default('http://127.0.0.1:8083')
          .env('OTTLA_CONNECT_URL'),
      );
  add('apply <file...>', 'create or update connectors on the workers from the given files')
    .alias('create')
    .action(apply);
  add('status [name...]', 'show the connectors and their tasks, with the cause of each failure')
    .alias('list')
    .action(status);
  add('config <name>', "show a connector's configuration, with secrets masked").action(
    async (name: string, flags: RestFlags) => {
      const { config } = await call<ConnectorInfo>(flags, 'GET', pathOf(name));
      printOutcome(
        flags,
        Object.entries(config).map(([key, value]) => `${key}: ${JSON.stringify(value)}`),
        config,
      );
    },
  );
  for (const [verb, [method, path, done, description]] of Object.entries(changes))
    add(`${verb} <name...>`, description).action(async (names: readonly string[], flags: RestFlags) => {
      for (const name of names) {
        await call(flags, method, pathOf(name) + path);
        printOutcome(flags, `${done} ${name}`, { [done]: name });
      }
    });
  add('delete <name...>', 'delete connectors; their offsets and topics are kept')
    .addOption(
      new Option(
        '--drop-slot',
        "drop a PostgreSQL source's replication slot, which frees its write-ahead log",
      ).conflicts('keepSlot'),
    )
    .option('--keep-slot', 'keep that slot, so that a connector of the same name can continue')
    .action(remove);
  add('offsets <name>', "show a connector's offsets, or change them while the connector is stopped")
    .addOption(
      new Option('--set <file>', 'set the offsets from this file, which has the format that --json prints').conflicts(
        'reset',
      ),
    )
    .option('--reset', 'delete all offsets, so that the connector starts over')
    .action(offsets);
  add(
    'plugins [name]',
    "list a worker's connector, converter and transform plugins, or show the settings of one plugin",
  ).action(plugins);
}

async function apply(files: readonly string[], flags: RestFlags): Promise<void> {
  for (const config of await readConnectors(files)) {
    const { name = '' } = config;
    if (name === '') throw new UsageError('each connector of a file with several needs a name');
    const info = await call<ConnectorInfo>(flags, 'PUT', `${pathOf(name)}/config`, JSON.stringify(config));
    printOutcome(flags, `applied ${name}; \`ottla connect status\` shows its tasks`, info);
  }
}

async function status(names: readonly string[], flags: RestFlags): Promise<void> {
  const all =
    names.length > 0
      ? await Promise.all(names.map((name) => call<ConnectorStatus>(flags, 'GET', `${pathOf(name)}/status`)))
      : Object.values(
          await call<Record<string, { status: ConnectorStatus }>>(flags, 'GET', '/connectors?expand=status'),
        ).map((one) => one.status);
  if (flags.json === true) {
    printJson(all);
    return;
  }
  const rows = all.flatMap(({ name, type, connector, tasks }) =>
    (tasks.length > 0 ? tasks : [{ ...connector, id: '-', worker_id: null }]).map((task) => ({ name, type, ...task })),
  );
  print(flags, rows, {
    CONNECTOR: (row) => row.name,
    TYPE: (row) => row.type,
    TASK: (row) => row.id,
    STATE: (row) => row.state,
    WORKER: (row) => row.worker_id ?? '-',
  });
  printLines(
    ...rows.flatMap(({ name, id, trace }) =>
      trace === undefined ? [] : `\n${name}, task ${id}: ${trace}`.split('\n'),
    ),
    ...rows.flatMap(({ name, id, warnings = [] }) =>
      warnings.flatMap((one) => `\n${name}, task ${id}, warning: ${one}`.split('\n')),
    ),
  );
}

/** A slot that nobody reads fills the database's disk, and a source cannot continue without its slot. So neither is a default. */
async function remove(
  names: readonly string[],
  flags: RestFlags & { readonly dropSlot?: boolean; readonly keepSlot?: boolean },
): Promise<void> {
  for (const name of names) {
    const path = pathOf(name);
    const explain = (cause: unknown): never => {
      if (statusOf(cause) !== 400) throw cause;
      const advice = `To delete ${name} and drop its slot yourself, add --keep-slot.`;
      throw new Error(`${messageOf(cause).replace(/\.?$/, '.')} ${advice}`, { cause });
    };
    const slot = flags.keepSlot === true ? null : await slotOf(flags, path).catch(explain);
    if (slot !== null) {
      if (flags.dropSlot !== true)
        throw new UsageError(
          `${name} uses the replication slot ${slot}, which would keep the database's log until its disk is full. Add --drop-slot, or --keep-slot if you will create the connector again.`,
        );
      await call(flags, 'PUT', `${path}/stop`);
      await call(flags, 'DELETE', `${path}/slot`).catch(explain);
    }
    await call(flags, 'DELETE', path);
    printOutcome(flags, `deleted ${name}${slot === null ? '' : ` and its slot ${slot}`}`, { deleted: name });
  }
}

/** Workers up to 0.10.0 and Kafka Connect lack the route. They cannot drop a slot, so `--drop-slot` must not succeed there. */
async function slotOf(flags: RestFlags & { readonly dropSlot?: boolean }, path: string): Promise<string | null> {
  try {
    return (await call<{ slot: string | null }>(flags, 'GET', `${path}/slot`)).slot;
  } catch (error) {
    if (statusOf(error) === 404 && flags.dropSlot !== true) return null;
    throw error;
  }
}

function statusOf(error: unknown): number | undefined {
  return (error as { status?: number }).status;
}

async function offsets(
  name: string,
  flags: RestFlags & { readonly set?: string; readonly reset?: boolean },
): Promise<void> {
  const path = `${pathOf(name)}/offsets`;
  if (flags.reset === true) await call(flags, 'DELETE', path);
  if (flags.set !== undefined) {
    const { readTextFile } = await import('@ottla/connect-worker');
    await call(flags, 'PATCH', path, readTextFile(flags.set));
  }
  const found = await call<{ offsets: { partition: object; offset: object }[] }>(flags, 'GET', path);
  if (flags.json === true) printJson(found);
  else
    print(flags, found.offsets, {
      PARTITION: (one) => JSON.stringify(one.partition),
      OFFSET: (one) => JSON.stringify(one.offset),
    });
}

async function plugins(name: string | undefined, flags: RestFlags): Promise<void> {
  if (name === undefined) {
    const all = await call<{ class: string; type: string }[]>(flags, 'GET', '/connector-plugins?connectorsOnly=false');
    print(flags, all, { NAME: (one) => one.class, TYPE: (one) => one.type });
    return;
  }
  type Definition = { name: string; required: boolean; default_value: string | null; documentation: string };
  print(flags, await call<Definition[]>(flags, 'GET', `/connector-plugins/${encodeURIComponent(name)}/config`), {
    SETTING: (one) => one.name,
    DEFAULT: (one) => (one.required ? '(required)' : (one.default_value ?? '-')),
    MEANING: (one) => one.documentation,
  });
}

function pathOf(name: string): string {
  if (name === '') throw new UsageError('the name of the connector is empty');
  return `/connectors/${encodeURIComponent(name)}`;
}

/** Redirects are not followed, so a login goes to no other server. */
async function call<Result>(flags: RestFlags, method: string, path: string, body?: string): Promise<Result> {
  const text = flags.url.includes('://') ? flags.url : `http://${flags.url}`;
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || !/^https?:$/.test(url.protocol))
    throw new UsageError('--url must be like http://127.0.0.1:8083');
  const { sasl } = securityOptionsOf(flags);
  const headers: Record<string, string> = body === undefined ? {} : { 'content-type': 'application/json' };
  if (sasl !== undefined && 'token' in sasl)
    headers['authorization'] = `Bearer ${typeof sasl.token === 'string' ? sasl.token : await sasl.token()}`;
  else if (sasl !== undefined)
    headers['authorization'] = `Basic ${Buffer.from(`${sasl.username}:${sasl.password}`).toString('base64')}`;
  const ca =
    flags.tlsCaFile === undefined
      ? undefined
      : await readFile(flags.tlsCaFile).catch(explainNamedFile('read', flags.tlsCaFile));
  const request = url.protocol === 'https:' ? (await import('node:https')).request : plainRequest;
  const options = {
    method,
    headers,
    ca,
    path: url.pathname.replace(/\/$/, '') + path,
    signal: AbortSignal.timeout(requestTimeoutMs),
  };
  const { code, type, content } = await new Promise<{ code: number; type: string | undefined; content: unknown }>(
    (resolve, reject) => {
      const outgoing = request(url, options, (response) => {
        const {
          statusCode: code = 0,
          headers: { 'content-type': type },
        } = response;
        void json(response)
          .catch(() => undefined)
          .then((content) => resolve({ code, type, content }));
      });
      outgoing.on('error', (cause) => {
        reject(
          new Error(
            `no worker responds at ${url.origin} (${messageOf(cause)}); start \`ottla connect worker\`, or give --url`,
            { cause },
          ),
        );
      });
      outgoing.end(body);
    },
  );
  if (code < 300 && (content !== undefined || (method !== 'GET' && type?.includes('html') !== true)))
    return content as Result;
  const message =
    (content as { message?: string } | undefined)?.message ??
    `${url.origin} answers ${code} and is no Connect worker; check --url`;
  throw Object.assign(new Error(message), { code: code === 400 ? 'invalidSettings' : 'failed', status: code });
}
