/** A MariaDB or MySQL server as a child process, on the loopback interface, with a new directory and a binary log. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { delimiter, join } from 'node:path';
import mysql from 'mysql2/promise';
import { endWithUs, gatherOutput } from '../node-process.ts';
import { freePort } from '../ports.ts';
import { hasProgram, root, runToEnd } from '../processes.ts';
import type { Found } from '../requirements.ts';
import { hangMs, until } from '../wait.ts';

const startMsMax = 120_000;
const mysqlVersion = '9.6.0';

/** The path of MariaDB's server. */
export function findMariaDb(): Found<string> {
  const folders = [...(process.env['PATH'] ?? '').split(delimiter), '/usr/sbin'];
  const found = folders.map((folder) => join(folder, 'mariadbd')).find((path) => existsSync(path));
  return found === undefined ? { missing: 'MariaDB is not installed (Debian package mariadb-server)' } : { found };
}

/** The path of MySQL's server, from `PATH`, or else installed once from conda-forge. */
export async function findMySql(): Promise<Found<string>> {
  // MariaDB has a link with the same name.
  const given = (process.env['PATH'] ?? '')
    .split(delimiter)
    .find((one) => existsSync(join(one, 'mysqld')) && !existsSync(join(one, 'mariadbd')));
  if (given !== undefined) return { found: join(given, 'mysqld') };
  const folder = join(root, '.cache', 'mysql');
  const found = join(folder, 'bin', 'mysqld');
  if (!existsSync(found) && hasProgram('micromamba')) {
    await runToEnd(['micromamba', 'create', '-y', '-p', folder, '-c', 'conda-forge', `mysql-server=${mysqlVersion}`]);
  }
  return existsSync(found) ? { found } : { missing: 'MySQL could not be installed with micromamba' };
}

export class MySql {
  readonly port: number;
  readonly #folder = mkdtempSync(join(tmpdir(), 'ottla-mysql-'));
  readonly #program: string;
  #options: readonly string[];
  #server: ChildProcess | undefined;

  private constructor(program: string, port: number, options: readonly string[]) {
    this.#options = options;
    this.port = port;
    this.#program = program;
  }

  /** `program` is the result of `findMariaDb` or `findMySql`. The user `root` has no password. */
  static async started(program: string, options: readonly string[] = []): Promise<MySql> {
    const server = new MySql(program, await freePort(), options);
    try {
      await server.#initialize();
      await server.start();
      return server;
    } catch (error) {
      await server.close();
      throw error;
    }
  }

  /** Another new server of the same program. */
  another(options: readonly string[]): Promise<MySql> {
    return MySql.started(this.#program, options);
  }

  get isMariaDb(): boolean {
    return this.#program.endsWith('mariadbd');
  }

  /** Resolves when the server accepts queries. */
  async start(): Promise<void> {
    const server = spawn(this.#program, [
      ...this.#flags(),
      ...['--bind-address=127.0.0.1', `--port=${this.port}`, `--socket=${this.#folder}/socket`],
      ...['--server-id=1', '--log-bin=binlog', '--binlog-format=ROW', '--binlog-row-metadata=FULL'],
      ...['--character-set-server=utf8mb4', '--performance-schema=OFF', ...(this.isMariaDb ? [] : ['--mysqlx=OFF'])],
      ...this.#options,
    ]);
    this.#server = server;
    endWithUs(server);
    const printed = gatherOutput(server);
    await until(
      'the database accepts queries',
      async () => {
        if (server.exitCode !== null) throw new Error(`the database has ended: ${printed()}`);
        return (await this.query('select 1').catch(() => [])).length === 1;
      },
      startMsMax,
    );
  }

  /** Ends the server in good order, and starts it with other options. */
  async restart(options: readonly string[]): Promise<void> {
    if (this.#server?.kill('SIGTERM') === true) await once(this.#server, 'close');
    this.#options = options;
    await this.start();
  }

  /** Copies the files of the running server, like a snapshot of its disk. The result restarts the server from that copy. */
  backUp(): () => Promise<void> {
    const data = join(this.#folder, 'data');
    const backup = mkdtempSync(join(this.#folder, 'backup-'));
    this.#server?.kill('SIGSTOP');
    cpSync(data, backup, { recursive: true });
    this.#server?.kill('SIGCONT');
    return async () => {
      await this.crash();
      rmSync(data, { recursive: true });
      cpSync(backup, data, { recursive: true });
      await this.start();
    };
  }

  async crash(): Promise<void> {
    if (this.#server?.kill('SIGKILL') === true) await once(this.#server, 'close');
  }

  /** The rows of a statement, on a connection of its own. The text may also be several statements without a result. */
  async query<Row extends object>(text: string, database?: string): Promise<Row[]> {
    const connection = await mysql.createConnection({
      ...{ host: '127.0.0.1', port: this.port, user: 'root', charset: 'utf8mb4', ...(database && { database }) },
      ...{ multipleStatements: true, dateStrings: true, supportBigNumbers: true, jsonStrings: true },
      connectTimeout: hangMs,
    });
    // The query reports a broken connection.
    connection.on('error', () => undefined);
    try {
      return (await connection.query(text))[0] as Row[];
    } finally {
      await connection.end().catch(() => connection.destroy());
    }
  }

  async close(): Promise<void> {
    await this.crash();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  #flags(): string[] {
    const log = this.isMariaDb ? '--innodb-log-file-size=32M' : '--innodb-redo-log-capacity=32M';
    // A starting server deletes the temporary tables in its tmpdir, also those of another server.
    const folders = [`--datadir=${this.#folder}/data`, `--tmpdir=${this.#folder}`];
    return ['--no-defaults', `--user=${userInfo().username}`, ...folders, log];
  }

  async #initialize(): Promise<void> {
    const command = this.isMariaDb
      ? ['mariadb-install-db', ...this.#flags(), '--auth-root-authentication-method=normal', '--skip-test-db']
      : [this.#program, ...this.#flags(), '--initialize-insecure'];
    const { code, stdout, stderr } = await runToEnd(command);
    if (code !== 0) throw new Error(`the database could not be initialized: ${stdout}${stderr}`);
  }
}
