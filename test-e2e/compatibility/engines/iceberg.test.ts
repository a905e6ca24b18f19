/** The files of docs/guides/iceberg.md, with Apache Iceberg's unmodified sink in Kafka Connect, and PyIceberg as the reader. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Producer } from '@ottla/producer';
import { expect } from 'vitest';
import { killed } from '../../support/cluster/node-faults.ts';
import { allReportInSync } from '../../support/cluster/under-replicated.ts';
import { guideBlocks, guideCommands } from '../../support/guide-blocks.ts';
import { endWithUs, gatherOutput } from '../../support/node-process.ts';
import { freePort } from '../../support/ports.ts';
import { runToEnd } from '../../support/processes.ts';
import { lightJava } from '../../support/programs/java.ts';
import { findIcebergSink, findKafkaConnect, icebergArtifacts } from '../../support/programs/kafka-distribution.ts';
import { pythonWith } from '../../support/python-environment.ts';
import type { Found } from '../../support/requirements.ts';
import { test } from '../../support/test.ts';
import { sleep, until } from '../../support/wait.ts';

const page = 'iceberg.md';
const topic = 'checkouts';
const chunk = { records: 30, pauseMs: 200 };

test('the guide lists the jars that run here', () => {
  const pattern = /<dependency>\s*<groupId>(.*)<\/groupId><artifactId>(.*)<\/artifactId><version>(.*)<\/version>/g;
  const listed = [...guideBlocks(page, 'xml').join().matchAll(pattern)].map((parts) => parts.slice(1).join(':'));

  expect(listed).toEqual(icebergArtifacts);
});

test('the table gets each record once, while each node is killed', async ({ need, folder, startCluster }) => {
  // The guide says why this is not the latest version.
  const connect = need(await findKafkaConnect(console.log, '4.3.0'));
  const sink = need(await findIcebergSink(console.log));
  const python = need(await findPyIceberg());
  const cluster = await startCluster({ withoutProxies: true });
  const producer = new Producer({ bootstrapServers: cluster.bootstrap() });
  const rest = `127.0.0.1:${await freePort()}`;
  const adapted = (text: string): string =>
    text
      .replaceAll('/srv/lake', folder)
      .replace('127.0.0.1:9092', cluster.kafkaBootstrap())
      .replace('127.0.0.1:8083', rest);
  const files = guideBlocks(page, 'properties').map((text, index) => {
    const file = join(folder, `${index}.properties`);
    writeFileSync(file, adapted(text));
    return file;
  });
  mkdirSync(join(folder, 'plugins'));
  symlinkSync(dirname(sink), join(folder, 'plugins', 'iceberg'));
  for (const command of guideCommands(page)) await cluster.mustCli(...command);

  const worker = startWorker(connect, folder, files);
  const written: string[] = [];
  const write = async (): Promise<void> => {
    const ids = Array.from({ length: chunk.records }, (_, index) => written.length + index);
    await producer.sendMany(
      ids.map((id) => ({ topic, key: `${id}`, value: JSON.stringify({ id, item: `item-${id}` }) })),
    );
    written.push(...ids.map((id) => `${id} item-${id}`));
  };
  /** The rows, once they include all that is written now. The reader fails until the sink has created the table. */
  const caughtUp = async (): Promise<string[]> => {
    const wanted = [...written];
    let rows: string[] = [];
    await until(`the table has ${wanted.length} records`, async () => {
      expect(worker.isRunning(), 'Kafka Connect runs').toBe(true);
      // Each read starts a Python, which must leave the processors to the sink.
      await sleep(2_000);
      const { stdout } = await runToEnd([python, '-c', adapted(guideBlocks(page, 'python').join(''))]);
      rows = stdout.split('\n').filter((row) => row !== '');
      const found = new Set(rows);
      return wanted.every((row) => found.has(row));
    });
    return rows;
  };

  const input = { isOpen: true };
  try {
    await write();
    const writing = (async () => {
      while (input.isOpen) {
        await write();
        await sleep(chunk.pauseMs);
      }
    })();
    // It is awaited after the faults.
    writing.catch(() => undefined);
    for (const member of cluster.members) {
      console.log(`  node ${member.id} is killed at ${(await caughtUp()).length} rows`);
      await killed.run(cluster, member);
      await until('all replicas are in sync', () => allReportInSync(cluster.members));
    }
    input.isOpen = false;
    await writing;
    await caughtUp();
    // Files that the sink commits a second time would be in the table by the end of its next commit.
    await write();
    const rows = await caughtUp();

    console.log(`  ${rows.length} rows for ${written.length} records`);
    expect(rows.sort()).toEqual(written.sort());
  } catch (error) {
    console.error(
      worker
        .output()
        .replaceAll(/^\tat .*\n/gm, '')
        .slice(-6_000),
    );
    throw error;
  } finally {
    input.isOpen = false;
    await worker.kill();
    await producer.close(0);
  }
});

/** What `connect-standalone.sh` starts. */
function startWorker(classPath: string, folder: string, files: readonly string[]) {
  const [java = '', ...flags] = lightJava;
  const properties = [`-Djava.io.tmpdir=${folder}`, '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn'];
  const main = ['-cp', classPath, 'org.apache.kafka.connect.cli.ConnectStandalone'];
  const child = spawn(java, [...flags, ...properties, ...main, ...files], { stdio: ['ignore', 'pipe', 'pipe'] });
  endWithUs(child);
  return {
    output: gatherOutput(child),
    isRunning: (): boolean => (child.exitCode ?? child.signalCode) === null,
    kill: async (): Promise<void> => {
      if (child.kill('SIGKILL')) await once(child, 'close');
    },
  };
}

/** A Python with the guide's PyIceberg. It has an environment of its own, because other suites need another version of pyarrow. */
function findPyIceberg(): Promise<Found<string>> {
  const [, wanted = ''] = /^pip install '(.*)'$/m.exec(guideBlocks(page, 'sh').join('')) ?? [];
  return pythonWith('e2e-pyiceberg', [wanted]);
}
