/** Workers that die again and again, and topics that are deleted under connectors which cannot publish or write again. */
import { deepStrictEqual, match } from 'node:assert';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { closingAdmin } from '../../support/closing-admin.ts';
import { startConnectRun, startConnectWorker } from '../../support/connect-worker.ts';
import { sleep, until } from '../../support/wait.ts';
import { type Environment, linesOf, pluginFile, text, waitMs } from './common.ts';

const source = { ...text, 'connector.class': 'numbers', pause: '200ms' };

export async function crashLoop({ grpc }: Environment): Promise<void> {
  const flags = ['--plugin', pluginFile, '--group', 'crashing', '--session-timeout', '2s'];
  let worker = await startConnectWorker({ grpc, flags });
  try {
    await worker.put('in', { ...source, topic: 'crashing' });
    for (let crashes = 1; crashes <= 3; crashes++) {
      await worker.untilState('in', 'RUNNING');
      await worker.kill();
      await untilDoctorFinds(grpc, new RegExp(`crashing/in, task 0 has no worker.* ${crashes} time`));
      worker = await startConnectWorker({ grpc, flags });
    }
    match((await worker.untilState('in', 'FAILED')).tasks[0].trace, /ended abruptly 3 times in a row/);
    await untilDoctorFinds(grpc, /crashing\/in, task 0 has failed/);

    await worker.stop();
    worker = await startConnectWorker({ grpc, flags });

    deepStrictEqual((await worker.untilState('in', 'RUNNING')).tasks[0].warnings, undefined);
  } finally {
    await worker.stop();
  }
}

export async function deletedTopic({ grpc, folder }: Environment): Promise<void> {
  await using admin = closingAdmin(grpc);
  const file = join(folder, 'out.txt');
  const configs = [
    { ...source, name: 'in', topic: 'losing' },
    { ...text, name: 'out', 'connector.class': 'append', topics: 'losing', file },
  ];
  writeFileSync(join(folder, 'both.yaml'), configs.map((one) => JSON.stringify(one)).join('\n---\n'));
  for (const round of ['delete', 'restart', 'reset']) {
    const flags = ['--plugin', pluginFile, '--group', 'losing', ...(round === 'reset' ? ['--reset-offsets'] : [])];
    const run = startConnectRun(join(folder, 'both.yaml'), { grpc, flags });
    const before = linesOf(file).length;
    try {
      await until('the sink writes', () => linesOf(file).length > before, waitMs);
      if (round === 'delete') await admin.deleteTopics(['losing']);
      if (round === 'reset') deepStrictEqual(/deleted or replaced/.exec(run.output()), null);
      else
        for (const name of ['in', 'out'])
          await untilDoctorFinds(grpc, new RegExp(`losing/${name}, task 0 warns: The topic losing was deleted`));
    } finally {
      await run.stop();
    }
  }
}

export async function deletedPositions({ grpc, folder }: Environment): Promise<void> {
  await using admin = closingAdmin(grpc);
  const file = join(folder, 'in.yaml');
  const topic = 'forgetting';
  const endOffset = async (): Promise<number> =>
    (await admin.listOffsets([{ topic, partition: 0 }], 'latest'))[0]!.offset;
  writeFileSync(file, JSON.stringify({ ...source, name: 'in', topic }));
  await admin.createTopics([{ name: topic, partitions: 1 }]);
  for (const round of ['first', 'deleted', 'restart', 'reset']) {
    if (round === 'deleted') await admin.deleteTopics(['forgetting-offsets.in']);
    const flags = ['--plugin', pluginFile, '--group', topic, ...(round === 'reset' ? ['--reset-offsets'] : [])];
    const before = await endOffset();
    const run = startConnectRun(file, { grpc, flags });
    await until('the source writes', async () => (await endOffset()) > before + 1, waitMs).finally(() => run.stop());
    deepStrictEqual(run.output().includes('the source has begun again'), ['deleted', 'restart'].includes(round), round);
  }
}

async function untilDoctorFinds(grpc: string, pattern: RegExp): Promise<void> {
  await using admin = closingAdmin(grpc);
  await until(
    `doctor finds ${pattern}`,
    async () => {
      await sleep(200);
      return (await admin.diagnose()).some(({ found }) => pattern.test(found));
    },
    waitMs,
  );
}
