/** The shop of `examples/` as it would run in production: from the installed package, on three secured nodes, with a distant database. */
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { delayingProxy } from '../../../packages/formats/rpc/test/grpc/delaying-proxy.ts';
import { run } from '../../deploy/install/tools.ts';
import type { RealCluster } from '../../support/cluster/real-cluster.ts';
import { endWithUs } from '../../support/node-process.ts';
import { root } from '../../support/processes.ts';
import { Postgres } from '../../support/programs/postgres.ts';
import type { Fixtures } from '../../support/test.ts';
import { until } from '../../support/wait.ts';

const databaseRoundTripMs = 30;
/** As `docker stop` does it. */
const graceMs = 10_000;

/** A warning or an error of one of the processes. */
export interface Warning {
  readonly source: string;
  readonly atMs: number;
  readonly text: string;
}

export interface Stage {
  readonly cluster: RealCluster;
  readonly postgres: Postgres;
  readonly shops: readonly [Service, Service];
  readonly connect: Service;
  /** The directory with the login of `admin`. */
  readonly profile: string;
  /** Those of the shops and of Connect. */
  readonly warnings: readonly Warning[];
}

/** `defer` gets the functions that end what this has started. The cluster is closed by its fixture. */
export async function setUpStage(
  { folder, startCluster }: Pick<Fixtures, 'folder' | 'startCluster'>,
  postgresPrograms: string,
  defer: (close: () => unknown) => void,
): Promise<Stage> {
  const program = await install(folder);
  const profile = join(folder, 'secure');
  await run(folder, [process.execPath, program, 'security', 'init', profile]);
  const nodeEnv = {
    OTTLA_CONFIG: join(profile, 'node.yaml'),
    OTTLA_HTTP_TOKEN_SECRETS: randomBytes(32).toString('hex'),
  };
  const cluster = await startCluster({ program, withoutProxies: true, env: nodeEnv, logLevel: 'warn' });
  const asAdmin = (...parameters: string[]): Promise<string> =>
    run(folder, [
      process.execPath,
      program,
      ...parameters,
      '--profile',
      profile,
      '--bootstrap-server',
      cluster.bootstrap(),
    ]);
  const passwordFile = join(folder, 'password');
  writeFileSync(passwordFile, randomBytes(18).toString('hex'));
  for (const user of ['shop', 'etl']) await asAdmin('user', 'create', user, '--new-password-file', passwordFile);
  await asAdmin('apply', 'shop/cluster.yaml');

  const postgres = await Postgres.started(postgresPrograms, ['wal_level=logical']);
  defer(() => postgres.close());
  await postgres.query(readFileSync(join(folder, 'shop/schema.sql'), 'utf8'));
  await postgres.query(roles);
  const proxy = await delayingProxy(postgres.port, databaseRoundTripMs);
  defer(() => proxy.close());

  const warnings: Warning[] = [];
  const serviceOf = (name: string, user: string, parameters: readonly string[]): Service => {
    const env = {
      ...postgres.env,
      PGPORT: String(proxy.port),
      PGUSER: user,
      PGPASSWORD: 'not checked',
      OTTLA_BOOTSTRAP_SERVER: cluster.bootstrap(),
      OTTLA_HTTP_URL: cluster.members.map(({ ports }) => `https://127.0.0.1:${ports.http}`).join(),
      OTTLA_TLS_CA_FILE: join(profile, 'ca.pem'),
      OTTLA_SASL_USERNAME: user,
      OTTLA_SASL_PASSWORD_FILE: passwordFile,
      DATA_DIR: join(folder, name),
      PORT: '0',
    };
    const service = new Service(name, { folder, parameters, env }, warnings);
    defer(() => service.kill());
    return service;
  };
  // The young generation grows and shrinks with the traffic. That would hide a leak, or look like one.
  const shop = ['--max-semi-space-size=16', '--import', 'tsx', 'shop/shop.ts'];
  const shops = [serviceOf('shop 1', 'shop', shop), serviceOf('shop 2', 'shop', shop)] as const;
  const worker = ['connect', 'worker', '--group', 'etl', '--port', '0', '--allow-env', 'PG*', '--log-level', 'warn'];
  const connect = serviceOf('Connect', 'etl', [program, ...worker, '--secret-key-file', passwordFile]);
  await Promise.all([...shops, connect].map((service) => service.start()));
  await asAdmin('connect', 'apply', 'shop/capture.yaml', 'shop/sink.yaml', '--url', String(connect.url));
  return { cluster, postgres, shops, connect, profile, warnings };
}

/** The outbox and the sink create their own tables. */
const roles = `
  create role shop login;
  grant select, insert on sales to shop;
  create schema ottla authorization shop;
  create role etl login replication;
  grant select on sales to etl;
  grant select, insert, update, delete on report to etl;
  grant create on schema public to etl;
`;

/** Makes a project with the packed package and a copy of the shop. Returns the path of its `ottla`. */
async function install(folder: string): Promise<string> {
  const packed = await run(root, ['npm', 'pack', '--ignore-scripts', '--silent', '--pack-destination', folder]);
  const tarball = join(folder, packed.trim().split('\n').at(-1) ?? '');
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ name: 'shop', private: true, type: 'module' }));
  await run(folder, ['npm', 'install', '--no-audit', '--no-fund', '--prefer-offline', tarball, 'pg@8', 'tsx@4']);
  cpSync(`${root}examples/shop`, join(folder, 'shop'), { recursive: true });
  return join(folder, 'node_modules/.bin/ottla');
}

interface Command {
  readonly folder: string;
  readonly parameters: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/** A program that prints its URL once it is ready. Each other line that it prints is a warning, except receipts and stack frames. */
export class Service {
  readonly name: string;
  /** Set while a load balancer would send it requests. */
  url: string | undefined;
  /** The path of the last address that it has printed. For a shop with an embedded node, that is the secret path of its console. */
  path: string | undefined;
  /** Set while it runs. */
  pid: number | undefined;
  readonly #command: Command;
  readonly #warnings: Warning[];
  #kill: (signal: NodeJS.Signals) => void = () => undefined;
  #exited: Promise<string> = Promise.resolve('0');

  constructor(name: string, command: Command, warnings: Warning[]) {
    this.name = name;
    this.#command = command;
    this.#warnings = warnings;
  }

  async start(): Promise<void> {
    const { folder, parameters, env } = this.#command;
    const child = spawn(process.execPath, parameters, { cwd: folder, env, stdio: ['ignore', 'pipe', 'pipe'] });
    endWithUs(child);
    this.pid = child.pid;
    this.#kill = (signal) => void child.kill(signal);
    this.#exited = once(child, 'close').then(([code, signal]) => {
      this.pid = undefined;
      this.url = undefined;
      return String(code ?? signal);
    });
    for (const stream of [child.stdout, child.stderr])
      createInterface(stream).on('line', (text) => {
        const [, url, path] = /(?:^|REST API is at )(http:\/\/[\d.:]+)(\S*)$/.exec(text) ?? [];
        if (url !== undefined) [this.url, this.path] = [url, path];
        else if (!/^(receipt for |\s+at )/.test(text))
          this.#warnings.push({ source: this.name, atMs: Date.now(), text });
      });
    await until(`${this.name} is ready`, () => this.url !== undefined || this.pid === undefined);
    if (this.pid === undefined)
      throw new Error(`${this.name} has exited:\n${this.#warnings.map(({ text }) => text).join('\n')}`);
  }

  /** Resolves with the exit code, or with the name of the signal that has ended it. */
  stop(): Promise<string> {
    this.url = undefined;
    this.#kill('SIGTERM');
    const timer = setTimeout(this.#kill, graceMs, 'SIGKILL');
    return this.#exited.finally(() => clearTimeout(timer));
  }

  async kill(): Promise<void> {
    this.#kill('SIGKILL');
    await this.#exited;
  }
}
