/** A node of Apache Kafka and one of Ottla with the same certificate. kcat uses TLS; topics are managed on a second, plain listener. */
import { join } from 'node:path';
import { initSecurity } from '@ottla/node';
import { freePort } from '../../packages/programs/node/test/support/free-port.ts';
import { newClusterId } from '../../test-e2e/lib/kafka-process.ts';
import { makeFolder, removeFolder } from '../lib/cleanup.ts';
import { withNode } from '../lib/nodes.ts';
import { isChosen } from '../lib/options.ts';
import type { BenchContext } from '../scenarios/scenario.ts';
import { type Candidate, oneNode } from './candidate.ts';
import { startKafka } from './kafka-server.ts';
import type { Match } from './throughput.ts';

/** Runs a function with both servers. */
export async function withTlsServers<Result>(
  classPath: string,
  { options, progress }: BenchContext,
  use: (match: Match) => Promise<Result>,
): Promise<Result> {
  const folder = makeFolder('kafka');
  try {
    await initSecurity(folder, { nodes: new Map([[1, []]]) });
    const keystore = ['ssl.keystore.type=PEM', `ssl.keystore.location=${join(folder, 'node-1.pem')}`];
    const [theirs, ours, controllerPort] = [await listeners(), await listeners(), await freePort()];
    const member = {
      id: 1,
      port: theirs.plain,
      controllerPort,
      voters: `1@127.0.0.1:${controllerPort}`,
      clusterId: newClusterId(),
    };
    const settings = [
      `listeners=${theirs.text},CONTROLLER://127.0.0.1:${controllerPort}`,
      `advertised.listeners=${theirs.text}`,
      'listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL',
      ...keystore,
    ];
    const candidate = (name: Candidate['name'], { plain, tls }: Listeners, pid: number): Candidate => ({
      ...oneNode(name, plain, pid),
      bootstrap: `127.0.0.1:${tls}`,
      kcatSettings: ['security.protocol=SSL', `ssl.ca.location=${join(folder, 'ca.pem')}`],
    });
    const kafka = await startKafka(classPath, folder, { member, settings });
    try {
      return await withNode(
        ({ process: { pid } }) =>
          use({
            kafka: candidate('Kafka', theirs, kafka.pid),
            ottla: candidate('Ottla', ours, pid),
            pairs: options.pairs,
            progress,
            isChosen: (label) => isChosen(options, label),
          }),
        [`listeners=${ours.text}`, ...keystore].flatMap((setting) => ['--set', setting]),
      );
    } finally {
      await kafka.stop();
    }
  } finally {
    removeFolder(folder);
  }
}

interface Listeners {
  readonly plain: number;
  readonly tls: number;
  readonly text: string;
}

async function listeners(): Promise<Listeners> {
  const [plain, tls] = [await freePort(), await freePort()];
  return { plain, tls, text: `PLAINTEXT://127.0.0.1:${plain},SSL://127.0.0.1:${tls}` };
}
