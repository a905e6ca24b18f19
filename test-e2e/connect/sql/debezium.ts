/** The same connectors on Kafka Connect with Debezium, or with `ottla connect run`. */
import { type ChildProcess, spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { endWithUs, gatherOutput, program, type RunningNode } from '../../support/node-process.ts';
import { sleep, until } from '../../support/wait.ts';
import type { Config, Server } from './servers.ts';

export interface Engine {
  readonly child: ChildProcess;
  /** Throws with the engine's output if it ends or takes too long. */
  until(sentence: string, condition: () => Promise<boolean> | boolean): Promise<unknown>;
}

export interface Environment {
  readonly node: RunningNode;
  readonly folder: string;
}

const classes = {
  postgres: 'postgresql.PostgresConnector',
  mariadb: 'mariadb.MariaDbConnector',
  mysql: 'mysql.MySqlConnector',
};
const hangMsMax = 180_000;

/** A config that both engines accept. `name` is also the prefix of its topics. */
export function debeziumConfig(server: Server, schema: string, name: string, { node }: Environment): Config {
  const json = ['key', 'value'].flatMap((part) => [
    [`${part}.converter`, 'org.apache.kafka.connect.json.JsonConverter'],
    [`${part}.converter.schemas.enable`, 'false'],
  ]);
  const own: Config = server.isPostgres
    ? {
        'plugin.name': 'pgoutput',
        'slot.name': name,
        'publication.name': name,
        'publication.autocreate.mode': 'filtered',
      }
    : {
        ...{
          'database.server.id': String(100 + name.length),
          'include.schema.changes': 'false',
          'database.ssl.mode': 'disable',
        },
        'schema.history.internal.kafka.bootstrap.servers': `127.0.0.1:${node.ports.kafka}`,
        'schema.history.internal.kafka.topic': `${name}-history`,
      };
  const connector = { name, 'connector.class': `io.debezium.connector.${classes[server.system]}` };
  return { ...server.source(schema), ...connector, 'topic.prefix': name, ...Object.fromEntries(json), ...own };
}

/** `java` is the command line up to the class. */
export function startDebezium(
  java: readonly string[],
  configs: readonly Config[],
  { node, folder }: Environment,
  workerSettings: Config = {},
): Engine {
  const worker = {
    ...workerSettings,
    ...{ name: 'worker', 'bootstrap.servers': `127.0.0.1:${node.ports.kafka}`, listeners: 'http://127.0.0.1:0' },
    ...{ 'plugin.discovery': 'service_load', 'offset.storage.file.filename': join(folder, 'offsets') },
    ...Object.fromEntries(
      ['key', 'value'].map((part) => [`${part}.converter`, 'org.apache.kafka.connect.json.JsonConverter']),
    ),
  };
  const files = [worker, ...configs].map((config) => propertiesFile(config, folder));
  return startEngine([
    ...java,
    '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn',
    'org.apache.kafka.connect.cli.ConnectStandalone',
    ...files,
  ]);
}

export function startOurs(config: Config, { node, folder }: Environment): Engine {
  const server = ['--bootstrap-server', `127.0.0.1:${node.ports.grpc}`];
  return startEngine([process.execPath, program, 'connect', 'run', propertiesFile(config, folder), ...server]);
}

function propertiesFile(config: Config, folder: string): string {
  const file = join(folder, `${config['name'] ?? ''}.properties`);
  writeFileSync(
    file,
    Object.entries(config)
      .map(([key, value]) => `${key}=${value.replaceAll('\\', '\\\\')}\n`)
      .join(''),
  );
  return file;
}

function startEngine([command = '', ...parameters]: readonly string[]): Engine {
  const child = spawn(command, parameters, { stdio: ['ignore', 'pipe', 'pipe'] });
  endWithUs(child);
  const output = gatherOutput(child);
  const whileRunning: Engine['until'] = (sentence, condition) =>
    until(
      sentence,
      async () => {
        await sleep(30);
        if (child.exitCode !== null || output().includes('unrecoverable exception'))
          throw new Error(`the engine has failed before ${sentence}`);
        return condition();
      },
      hangMsMax,
    ).catch((cause: unknown) => {
      throw new Error(
        `${String(cause)}\n${output()
          .replaceAll(/^\tat .*\n/gm, '')
          .slice(-3_000)}`,
        { cause },
      );
    });
  return { child, until: whileRunning };
}
