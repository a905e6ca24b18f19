/** `ottla connect run` and `check`, as a user calls them. */
import { deepStrictEqual, match, strictEqual } from 'node:assert';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Producer } from '@ottla/producer';
import { startConnectRun } from '../../support/connect-worker.ts';
import { program } from '../../support/node-process.ts';
import { type Finished, runToEnd } from '../../support/processes.ts';
import { until } from '../../support/wait.ts';
import { type Environment, linesOf, pluginFile, readAll, sequenceLengths, waitMs } from './common.ts';

export async function finiteSource(environment: Environment): Promise<void> {
  const source = 'connector.class: numbers\ntopic: finite\nsequences: 2\ntasks.max: 2\nvalue.converter: string\n';
  const file = write(environment, 'finite.yaml', `${source}count: 1000`);
  const first = await ottla(environment, 'run', file, '--json');
  write(environment, 'finite.yaml', `${source}count: 1500`);
  const second = await ottla(environment, 'run', file, '--json');

  deepStrictEqual([first.code, second.code], [0, 0], first.stderr + second.stderr);
  deepStrictEqual(
    [first, second].map(({ stdout }) => JSON.parse(stdout).records as number),
    [2000, 1000],
  );
  deepStrictEqual(sequenceLengths(await readAll(environment, 'finite')), [1500, 1500]);

  write(environment, 'finite.yaml', `${source}count: 5`);
  const again = await ottla(environment, 'run', file, '--reset-offsets');
  match(again.stderr, /finite: 10 records/);
}

export async function checkNamesProblems(environment: Environment): Promise<void> {
  const wrong = write(environment, 'wrong.properties', 'connector.class=numbers\r\ntopic=a\r\nsequence=2\r\n');
  const down = write(
    environment,
    'down.json',
    JSON.stringify({
      name: 'down',
      config: { 'connector.class': 'numbers', topic: 'a', outage: wrong, password: 'marker-secret' },
    }),
  );

  const { code, stdout } = await ottla(environment, 'check', wrong, down);

  strictEqual(code, 1);
  match(stdout, /error +sequence is not a supported setting. Did you mean sequences\?/);
  match(stdout, /error +the server is down \(undefined \*{8}\)/);
}

/** C11: the second process takes the transactional id, and the first cannot commit afterwards. */
export async function replacedRunIsFenced(environment: Environment): Promise<void> {
  const file = write(
    environment,
    'twice.yaml',
    'connector.class: numbers\ntopic: twice\npause: 5ms\nvalue.converter: string',
  );
  const options = { grpc: environment.grpc, flags: ['--plugin', pluginFile] };
  const first = startConnectRun(file, options);
  await until(
    'the first one has committed',
    async () => (await readAll(environment, 'twice').catch(() => [])).length > 0,
    waitMs,
  );
  const second = startConnectRun(file, options);

  strictEqual(await first.exited, 1, first.output());
  const before = (await readAll(environment, 'twice')).length;
  await until(
    'the second one has committed',
    async () => (await readAll(environment, 'twice')).length > before,
    waitMs,
  );

  match(first.output(), /another producer has taken/);
  strictEqual(await second.stop(), 0, second.output());
  sequenceLengths(await readAll(environment, 'twice'));
}

export async function badRecords(environment: Environment): Promise<void> {
  const producer = new Producer({ bootstrapServers: environment.grpc });
  const values = ['"a1"', '{broken', '"quiet"', '"refused"', '"a2"'];
  await producer.sendMany(values.map((value) => ({ topic: 'mixed', partition: 0, value, headers: { own: 'x' } })));
  await producer.close();
  const output = join(environment.folder, 'mixed.txt');
  const sink = `connector.class: append\ntopics: [mixed]\nfile: ${output}\nvalue.converter: json\nvalue.converter.schemas.enable: false\ntransforms:\n  - type: shout\n`;

  const strict = await ottla(environment, 'run', write(environment, 'mixed.yaml', sink));
  strictEqual(strict.code, 1);
  match(strict.stderr, /The record at offset 1 of mixed, partition 0, failed in VALUE_CONVERTER/);

  const file = write(
    environment,
    'mixed.yaml',
    `${sink}errors:\n  tolerance: all\n  deadletterqueue.topic.name: letters`,
  );
  const tolerant = startConnectRun(file, { grpc: environment.grpc, flags: ['--plugin', pluginFile] });
  await until('the sink has written', () => linesOf(output).length > 1 || !tolerant.isRunning(), waitMs);
  strictEqual(await tolerant.stop(), 0, tolerant.output());

  deepStrictEqual(linesOf(output), ['A1', 'A2']);
  const letters = (await readAll(environment, 'letters')).map(({ value, headers }) => {
    const header = (name: string): string =>
      Buffer.from(headers.find(({ key }) => key === name)?.value ?? []).toString();
    return [value, ...['own', '__connect.errors.offset', '__connect.errors.stage'].map(header)];
  });
  deepStrictEqual(letters, [
    ['{broken', 'x', '1', 'VALUE_CONVERTER'],
    ['"refused"', 'x', '3', 'TASK_PUT'],
  ]);
}

function write({ folder }: Environment, name: string, content: string): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

function ottla({ grpc }: Environment, ...parameters: string[]): Promise<Finished> {
  const command = [
    process.execPath,
    program,
    'connect',
    ...parameters,
    '--bootstrap-server',
    grpc,
    '--plugin',
    pluginFile,
  ];
  return runToEnd(command, { timeoutMs: waitMs });
}
