/** The SQL connectors with real databases and without a cluster. */

import { isChosen } from '../lib/settings.ts';
import { adviceCases, mysqlAdviceCases, postgresAdviceCases } from '../sql/advice-cases.ts';
import { commonCases } from '../sql/common-cases.ts';
import { contractCases } from '../sql/contract-cases.ts';
import { copyCases, mysqlCopyCases, postgresCopyCases } from '../sql/copy-cases.ts';
import { mysqlCrossCases, postgresCrossCases } from '../sql/cross-cases.ts';
import { faultCases, mysqlFaultCases, postgresFaultCases } from '../sql/fault-cases.ts';
import { guideCases } from '../sql/guide-cases.ts';
import { healingCases, postgresHealingCases } from '../sql/healing-cases.ts';
import { generatedCase } from '../sql/histories/comparison.ts';
import { lossCases } from '../sql/loss-cases.ts';
import { pipelineCases } from '../sql/pipeline-cases.ts';
import { repairCases } from '../sql/repair-cases.ts';
import { replayCases } from '../sql/replay-cases.ts';
import { chosenSystems, type Server, withServer } from '../sql/servers.ts';
import { poolerCases, sinkCases } from '../sql/sink-cases.ts';
import { postgresSinkKeyCases, sinkKeyCases } from '../sql/sink-key-cases.ts';
import { sinkWorkerCases } from '../sql/sink-worker-cases.ts';
import { mysqlCases, postgresCases } from '../sql/system-cases.ts';
import { Trial } from '../sql/trial.ts';

/** The problems that were found. */
export async function runSqlConnectors(): Promise<string[]> {
  return (await Promise.all(chosenSystems().map((system) => withServer(system, runCases)))).flat();
}

async function runCases(server: Server): Promise<string[]> {
  const own = Object.entries({
    ...commonCases,
    ...lossCases,
    ...faultCases,
    ...copyCases,
    ...(server.isPostgres ? postgresCopyCases : mysqlCopyCases),
    ...adviceCases,
    ...healingCases,
    ...(server.isPostgres && postgresHealingCases),
    ...repairCases,
    ...pipelineCases,
    ...(server.isPostgres ? postgresCrossCases : mysqlCrossCases),
    ...sinkCases,
    ...sinkKeyCases,
    ...(server.isPostgres && { ...poolerCases, ...postgresSinkKeyCases, ...sinkWorkerCases }),
    ...(server.isPostgres
      ? { ...postgresCases, ...postgresFaultCases, ...postgresAdviceCases, ...guideCases, ...replayCases }
      : { ...mysqlCases, ...mysqlFaultCases, ...mysqlAdviceCases }),
  }).map(([name, body]) => ({
    name,
    run: async () => {
      const trial = await Trial.begun(server);
      await body(trial).finally(() => trial.end());
    },
  }));
  const problems: string[] = [];
  for (const { name, run } of [...contractCases(server), ...own, generatedCase(server)]) {
    if (!isChosen(name)) continue;
    const startMs = performance.now();
    const problem = await run().then(
      () => '',
      (error: unknown) => String(error instanceof Error ? error.stack : error).slice(0, 2_000),
    );
    console.log(`  ${server.system}: ${name} (${(performance.now() - startMs).toFixed(0)} ms) ${problem}`);
    if (problem !== '') problems.push(`${server.system}: ${name}: ${problem.split('\n')[0] ?? ''}`);
  }
  return problems;
}
