/** Defines the cases of the SQL connectors for one kind of database. */
import { describe } from 'vitest';
import type { Found } from '../../support/requirements.ts';
import { test as base, shareIfFound } from '../../support/test.ts';
import { casesOfContract } from '../contract.ts';
import { adviceCases, mysqlAdviceCases, postgresAdviceCases } from './advice-cases.ts';
import { commonCases } from './common-cases.ts';
import { contractCases } from './contract-cases.ts';
import { copyCases, mysqlCopyCases, postgresCopyCases } from './copy-cases.ts';
import { mysqlCrossCases, postgresCrossCases } from './cross-cases.ts';
import { cursorCases, postgresCursorCases } from './cursor-cases.ts';
import { faultCases, mysqlFaultCases, postgresFaultCases } from './fault-cases.ts';
import { guideCases } from './guide-cases.ts';
import { healingCases, postgresHealingCases } from './healing-cases.ts';
import { compareHistories } from './histories/comparison.ts';
import { lateCommitCases, mysqlLateCommitCases, postgresLateCommitCases } from './late-commit-cases.ts';
import { lossCases } from './loss-cases.ts';
import { lostCopyCases } from './lost-copy-cases.ts';
import { pipelineCases, postgresPipelineCases } from './pipeline-cases.ts';
import { repairCases } from './repair-cases.ts';
import { replayCases } from './replay-cases.ts';
import { mysqlRestoreCases } from './restore-cases.ts';
import { findServer, type Server, type System, startServer } from './servers.ts';
import { poolerCases, sinkCases } from './sink-cases.ts';
import { postgresSinkKeyCases, sinkKeyCases } from './sink-key-cases.ts';
import { sinkWorkerCases } from './sink-worker-cases.ts';
import { mysqlCases, postgresCases } from './system-cases.ts';
import { type Cases, Trial } from './trial.ts';
import { unseenCommitCases } from './unseen-commit-cases.ts';

/** The cases of a database share its server, so they run one after another. Those of another database run beside them. */
export function describeConnectors(
  system: System,
  find: () => Promise<Found<string>> = () => findServer(system),
  ownCases: Cases = {},
): void {
  const test = base.extend<{ server: Found<Server> }>({
    server: [shareIfFound(find, (program) => startServer(system, program)), { scope: 'file' }],
  });
  const inTurn = { concurrent: false };

  describe(system, { concurrent: true }, () => {
    for (const [name, run] of Object.entries(casesOfContract<Server>((server) => contractCases(system, server))))
      test(name, inTurn, ({ need, server }) => run(need(server)));

    for (const [name, run] of Object.entries({ ...ownCases, ...casesOf(system === 'postgres') }))
      test(name, inTurn, async ({ need, server }) => {
        const trial = await Trial.begun(need(server));
        await run(trial, need).finally(() => trial.end());
      });

    test('generated histories leave no difference unnamed', inTurn, ({ need, server }) =>
      compareHistories(need(server), need),
    );
  });
}

function casesOf(isPostgres: boolean): Cases {
  return {
    ...commonCases,
    ...lossCases,
    ...faultCases,
    ...lateCommitCases,
    ...(isPostgres ? postgresLateCommitCases : mysqlLateCommitCases),
    ...cursorCases,
    ...(isPostgres && postgresCursorCases),
    ...copyCases,
    ...(isPostgres ? postgresCopyCases : mysqlCopyCases),
    ...adviceCases,
    ...healingCases,
    ...(isPostgres && postgresHealingCases),
    ...repairCases,
    ...pipelineCases,
    ...(isPostgres && postgresPipelineCases),
    ...(isPostgres ? postgresCrossCases : mysqlCrossCases),
    ...sinkCases,
    ...sinkKeyCases,
    ...(isPostgres && { ...poolerCases, ...postgresSinkKeyCases, ...sinkWorkerCases }),
    ...(isPostgres
      ? {
          ...postgresCases,
          ...postgresFaultCases,
          ...postgresAdviceCases,
          ...guideCases,
          ...replayCases,
          ...lostCopyCases,
          ...unseenCommitCases,
        }
      : { ...mysqlCases, ...mysqlFaultCases, ...mysqlAdviceCases, ...mysqlRestoreCases }),
  };
}
