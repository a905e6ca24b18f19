/** A replica set of one MongoDB server as a child process, on the loopback interface, with a new directory. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MongoClient } from 'mongodb';
import { endWithUs, gatherOutput } from '../node-process.ts';
import { freePort } from '../ports.ts';
import { hasProgram, root, runToEnd } from '../processes.ts';
import type { Found } from '../requirements.ts';
import { until } from '../wait.ts';

const mongodbVersion = '8.3.7';
const startMsMax = 120_000;

/** The path of the server, which is installed once from conda-forge. */
export async function findMongodb(): Promise<Found<string>> {
  const folder = join(root, '.cache', 'mongodb');
  const found = join(folder, 'bin', 'mongod');
  if (!existsSync(found) && hasProgram('micromamba'))
    await runToEnd(['micromamba', 'create', '-y', '-p', folder, '-c', 'conda-forge', `mongodb=${mongodbVersion}`]);
  return existsSync(found) ? { found } : { missing: 'MongoDB could not be installed with micromamba' };
}

export class Mongodb {
  readonly uri: string;
  readonly client: MongoClient;
  readonly #folder = mkdtempSync(join(tmpdir(), 'ottla-mongodb-'));
  readonly #backup = `${this.#folder}-backup`;
  readonly #program: string;
  readonly #port: number;
  #server: ChildProcess | undefined;

  private constructor(program: string, port: number) {
    this.#program = program;
    this.#port = port;
    this.uri = `mongodb://127.0.0.1:${port}/?replicaSet=rs0`;
    this.client = new MongoClient(`mongodb://127.0.0.1:${port}/?directConnection=true`, {
      writeConcern: { w: 'majority' },
    });
  }

  /** The oplog has 1 MB at first, and each second a checkpoint lets it shrink, so that a test can fill it. */
  static async started(program: string): Promise<Mongodb> {
    const server = new Mongodb(program, await freePort());
    try {
      await server.start(true);
      return server;
    } catch (error) {
      await server.close();
      throw error;
    }
  }

  /** Resolves when the server accepts writes. */
  async start(isNew = false): Promise<void> {
    const server = spawn(this.#program, [
      ...[
        '--dbpath',
        this.#folder,
        '--bind_ip',
        '127.0.0.1',
        '--port',
        String(this.#port),
        '--nounixsocket',
        '--quiet',
      ],
      ...['--replSet', 'rs0', '--oplogSize', '1', '--syncdelay', '1', '--wiredTigerCacheSizeGB', '0.25'],
      ...['--setParameter', 'diagnosticDataCollectionEnabled=false', '--setParameter', 'periodicNoopIntervalSecs=1'],
    ]);
    this.#server = server;
    endWithUs(server);
    const printed = gatherOutput(server);
    const admin = this.client.db('admin');
    const untilHello = (sentence: string, holds: (hello: Record<string, unknown>) => boolean): Promise<boolean> =>
      until(
        sentence,
        () => {
          if (server.exitCode !== null) throw new Error(`MongoDB has ended: ${printed().slice(-2_000)}`);
          return admin.command({ hello: 1 }).then(holds, () => false);
        },
        startMsMax,
      );
    await untilHello('MongoDB responds', () => true);
    if (isNew)
      await admin.command({ replSetInitiate: { _id: 'rs0', members: [{ _id: 0, host: `127.0.0.1:${this.#port}` }] } });
    await untilHello('MongoDB is the primary', (hello) => hello['isWritablePrimary'] === true);
  }

  async kill(): Promise<void> {
    if (this.#server?.kill('SIGKILL') === true) await once(this.#server, 'close');
  }

  /** Copies the files while the server is down. Its restart is an election, as in a failover. */
  async backUp(): Promise<void> {
    await this.kill();
    cpSync(this.#folder, this.#backup, { recursive: true });
    await this.start();
  }

  /** Replaces the files with those of `backUp`. */
  async restore(): Promise<void> {
    await this.kill();
    rmSync(this.#folder, { recursive: true });
    renameSync(this.#backup, this.#folder);
    await this.start();
  }

  /** The documents as bytes, in the order of their ids. */
  rawDocuments(database: string, collection: string): AsyncIterable<Uint8Array> & { toArray(): Promise<Uint8Array[]> } {
    return this.client
      .db(database)
      .collection(collection)
      .find<Uint8Array>({}, { raw: true, sort: { _id: 1 } });
  }

  async close(): Promise<void> {
    await this.client.close();
    await this.kill();
    for (const folder of [this.#folder, this.#backup]) rmSync(folder, { recursive: true, force: true });
  }
}
