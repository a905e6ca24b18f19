/** The supervisor: its HTTP port, its processes and its errors. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { program } from '../../support/node-process.ts';
import { portStep } from '../../support/ports.ts';
import { childrenOf, residentBytesOf } from '../../support/process-stat.ts';
import { runToEnd } from '../../support/processes.ts';
import { until } from '../../support/wait.ts';
import { type Host, ottla, withinMs } from './host.ts';

export async function onePort(host: Host): Promise<void> {
  await host.startWith(3);
  await host.writeNumbers();
  const { text } = await host.get('/metrics');
  for (const id of [1, 100_001, 200_001]) {
    assert(text.includes(`\nottla_partitions_under_replicated{broker="${id}"} 0\n`));
    assert(host.events('node.ready').some((event) => event['fromBroker'] === id));
  }
  assert.match((await host.get('/', 'text/html')).text, /<html/);
  // Larger than one part of a request and of a response.
  const doc = 'x'.repeat(300_000);
  const registered = await fetch(`http://${host.at('http')}/subjects/large/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema: JSON.stringify({ type: 'record', name: 'Large', doc, fields: [] }) }),
  });
  assert.equal(registered.status, 200, await registered.text());
  assert((await host.get('/subjects/large/versions/1')).text.includes(doc));
  const doctor = await runToEnd([process.execPath, program, 'doctor', '--json', '--bootstrap-server', host.at('grpc')]);
  const findings = JSON.parse(doctor.stdout) as readonly { level: string; check: string }[];
  // Other suites share the disk.
  const problems = findings.filter(({ level, check }) => level === 'problem' && check !== 'sync of the disk');
  assert.deepEqual(problems, []);

  process.kill(host.pidOf(1), 'SIGSTOP');
  const [probe, page, live] = await Promise.all([host.get('/readyz'), host.get('/'), host.get('/livez')]);
  process.kill(host.pidOf(1), 'SIGCONT');
  assert.match(probe.text, /broker 1: its process does not respond/);
  assert.deepEqual([probe.status, page.status, live.status], [503, 200, 200]);
  await host.untilReady();

  // A terminal sends Ctrl-C to all processes.
  for (const pid of [...childrenOf(host.process.pid), host.process.pid]) process.kill(pid, 'SIGINT');
  await until('the supervisor has ended', () => !host.process.isRunning(), withinMs);
  await host.mustStop();
  const stopped = host.events('node.stopped').map((event) => event['fromBroker']);
  assert.deepEqual(stopped.slice(2), [1]);
}

export async function restarts(host: Host): Promise<void> {
  const ports = { kafka: 0, grpc: 0, peer: 0, http: 0 };
  const flags = ['--set', `log.journal.dir=${host.folder}/journal`];
  await host.startWith(2, { ports, flags });
  await host.writeNumbers();
  assert(existsSync(`${host.folder}/journal/brokers/1`));
  for (const [index, id] of [100_001, 100_001, 1].entries()) {
    process.kill(host.pidOf(id), 'SIGKILL');
    await host.untilLogged('supervisor.process_ended', index + 1);
    await host.untilReady();
  }
  await host.checkNumbers();
  assert.match((await host.get('/metrics')).text, /^ottla_supervisor_restarts_total\{broker="100001"\} 2$/m);

  // All ports are new.
  await host.kill();
  await host.startWith(1, { ports, flags });
  await host.untilLogged('supervisor.broker_removed');
  await host.checkNumbers();
  assert(!existsSync(`${host.folder}/journal/brokers/1`));
}

export async function hungBroker(host: Host): Promise<void> {
  await host.startWith(2);
  process.kill(host.pidOf(100_001), 'SIGSTOP');
  assert.match((await host.get('/metrics')).text, /^ottla_supervisor_broker_up\{broker="100001"\} 0$/m);
  await host.untilLogged('supervisor.process_ended');
  assert.match(host.process.output(), /it did not respond for 60 s, and was killed/);
  await host.untilReady();
}

export async function orphans(host: Host): Promise<void> {
  const hang = join(host.folder, 'hang.cjs');
  const block = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 120_000)';
  writeFileSync(hang, `process.on('SIGUSR2', () => { require('node:fs').writeSync(2, 'hanging\\n'); ${block}; });`);
  for (const native of ['true', 'false']) {
    await host.startWith(2, { nodeFlags: ['--require', hang], flags: ['--native-calls-enable', native] });
    await host.get('/');
    const pids = childrenOf(host.process.pid).flatMap((pid) => [pid, ...childrenOf(pid)]);
    assert.equal(pids.length, 3, 'two brokers and the HTTP routes');
    process.kill(host.pidOf(1), 'SIGUSR2');
    await host.untilLogged('supervisor.process_output');

    await host.kill();

    await until('no process is left', () => pids.every((pid) => residentBytesOf(pid) === 0), withinMs);
  }
}

export async function refusals(host: Host): Promise<void> {
  await host.startWith(1);
  assert.deepEqual(childrenOf(host.process.pid), []);
  await assert.rejects(host.startWith(2), /data directory .* is in use by process/);
  await host.mustStop();

  const other = createServer().listen(host.process.ports.kafka + portStep, host.address);
  await assert.rejects(host.startWith(2), /exit code 1.*broker 100001.* is in use/s).finally(() => other.close());
  await host.startWith(2);
  await host.mustStop();
  await assert.rejects(host.startWith(undefined), /exit code 2.*has the data of 2 brokers/s);
  renameSync(`${host.dataDir}/node.json`, `${host.folder}/node.json`);
  await assert.rejects(host.startWith(2), /has additional brokers in brokers\/, but no node.json/);
}

/** With a bucket too. The drain needs no login. */
export async function secure(host: Host): Promise<void> {
  const files = join(host.folder, 'secure');
  await ottla(['security', 'init', files]);
  mkdirSync(`${host.folder}/bucket`);
  const bucket = `file://${host.folder}/bucket`;
  const flags = ['--config', `${files}/node.yaml`, '--remote-storage-url', bucket, '--backup-enable', 'true'];
  host.clientFlags = ['--profile', files];
  await host.startWith(2, { flags });
  await host.writeNumbers();
  await host.run('topic alter numbers --config remote.storage.enable=true');
  await host.run('backup now');
  const statusFor = async (password: string): Promise<string> => {
    const curl = [
      'curl',
      '-s',
      '--noproxy',
      '*',
      '-o',
      '/dev/null',
      '-w',
      '%{http_code}',
      '--cacert',
      `${files}/ca.pem`,
    ];
    return (await runToEnd([...curl, '-u', `admin:${password}`, `https://${host.at('http')}/subjects`])).stdout;
  };
  assert.equal(await statusFor(readFileSync(`${files}/admin.password`, 'utf8').trim()), '200');
  assert.equal(await statusFor('wrong'), '401');
  assert.equal((await host.get('/subjects')).status, 400);
  await host.mustStop();

  await host.startWith(1, { flags });
  await host.untilLogged('supervisor.broker_removed');
  await host.checkNumbers();
  await host.mustStop();

  const dataDir = join(host.folder, 'restored');
  await ottla(['restore', bucket, '--data-dir', dataDir]);
  await host.startWith(2, { flags: flags.slice(0, 2), dataDir });
  await host.checkNumbers();
}
