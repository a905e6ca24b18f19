/** Writes with compression and TLS to one node, beside Apache Kafka. */
import { makeFolder, removeFolder } from '../lib/cleanup.ts';
import { withProgram } from '../lib/programs.ts';
import type { TlsFloorCall } from '../loads/tls-floor.ts';
import type { Scenario } from '../scenarios/scenario.ts';
import { besideKafka } from '../versus/kafka-scenario.ts';
import { withTlsServers } from '../versus/tls-servers.ts';
import { report, sideNames } from './kafka-report.ts';
import { chosenLoads, prepareLoads } from './loads.ts';
import { findReplayer } from './replayer.ts';
import { kafkaSide, measureLoads, ottlaSide, type Side } from './turns.ts';

export const deployedScenario: Scenario = besideKafka(
  { name: 'kafka-deployed', part: 'deployed', findClient: findReplayer },
  (context, classPath, program) => {
    const chosen = chosenLoads(context.options);
    const folder = makeFolder('deployed');
    return withTlsServers(classPath, context, ({ kafka, ottla }) =>
      withProgram('loads/tls-floor.ts', async (floor) => {
        const port = await floor.call<number>({ keystore: ottla.keystore } satisfies TlsFloorCall);
        const sides: Side[] = [
          kafkaSide(kafka),
          ottlaSide(sideNames.strict, ottla),
          {
            ...ottlaSide(sideNames.relaxed, ottla, { 'batch.validation': 'relaxed' }),
            takes: ({ codec }) => codec !== 'none',
          },
          {
            name: sideNames.floor,
            server: { pids: [floor.pid], port, bootstrap: `127.0.0.1:${port}`, caFile: ottla.caFile },
            warmUpSeconds: 0.6,
            takes: ({ codec, usesTls }) => codec === 'none' && usesTls,
          },
        ];
        context.progress('the Java producer makes the batches');
        const loads = await prepareLoads(chosen, ottla, folder);
        return report(await measureLoads({ ...context, sides, program, folder }, loads));
      }),
    ).finally(() => removeFolder(folder));
  },
);
