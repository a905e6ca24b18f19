/** Small jobs that are added to a queue one at a time, each awaited, beside a server that only syncs them. */
import { once } from 'node:events';
import net from 'node:net';
import { Queue } from '@ottla/queue';
import { makeFolder, removeFolder } from '../lib/cleanup.ts';
import { withNode } from '../lib/nodes.ts';
import { withProgram } from '../lib/programs.ts';
import { median, ratiosOf, spreadOf } from '../lib/statistics.ts';
import { merged, nothing, type ScenarioResult } from '../report/result.ts';
import { spreadText } from '../report/text.ts';
import type { Scenario } from '../scenarios/scenario.ts';

type Send = () => Promise<unknown>;

/** 200 bytes as JSON. */
const job = { text: 'x'.repeat(189) };
const sendsPerBlock = { usual: 200, quick: 2 };
/** The servers take turns in blocks, because the time of a sync drifts. */
const blocks = { first: 5, warmUp: 45, warm: 50 };

export const singleSendsScenario: Scenario = {
  name: 'single-sends',
  about: 'awaited sends of 200 bytes to a new node, beside a server that only syncs them',
  run: ({ options }) => {
    const folder = makeFolder('single');
    return withProgram('limits/synced-echo.ts', (server) =>
      withNode(async ({ process: { ports } }) => {
        const socket = net.connect({ port: await server.call<number>({ folder }), host: '127.0.0.1', noDelay: true });
        const queue = new Queue<typeof job>('jobs', { bootstrapServers: `127.0.0.1:${ports.grpc}` });
        const bare: Send = () => {
          socket.write(JSON.stringify(job));
          return once(socket, 'data');
        };
        try {
          return await compare(bare, () => queue.add(job), sendsPerBlock[options.quick ? 'quick' : 'usual']);
        } finally {
          socket.destroy();
          await queue.close();
        }
      }),
    ).finally(() => removeFolder(folder));
  },
};

async function compare(bare: Send, ottla: Send, sends: number): Promise<ScenarioResult> {
  const phase = async (name: string, count: number, wanted: string): Promise<ScenarioResult> => {
    const times = { 'the bare server': [] as number[], Ottla: [] as number[] };
    for (let block = 0; block < count; block += 1) {
      times['the bare server'].push(await medianMs(bare, sends));
      times.Ottla.push(await medianMs(ottla, sends));
    }
    const rows = Object.entries(times).map(([server, values]) => [server, spreadText(spreadOf(values))]);
    return {
      ...nothing,
      measures: [{ name, unit: 'of the bare server', value: ratiosOf(times.Ottla, times['the bare server']), wanted }],
      tables: [{ title: `Medians of ${sends} sends: ${name}`, columns: ['server', 'ms'], rows }],
    };
  };
  await medianMs(bare, 2 * blocks.first * sends);
  const first = await phase('time of a send, first thousand', blocks.first, '<= 2.5');
  await medianMs(ottla, blocks.warmUp * sends);
  return merged([first, await phase('time of a send, warm', blocks.warm, '<= 1.5')]);
}

async function medianMs(send: Send, count: number): Promise<number> {
  const times: number[] = [];
  while (times.length < count) {
    const startMs = performance.now();
    await send();
    times.push(performance.now() - startMs);
  }
  return median(times);
}
