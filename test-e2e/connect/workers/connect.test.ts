/** The runtime of Connect, with connectors that need no other system. */

import { realpathSync } from 'node:fs';
import { shortSessionFlags } from '../../support/connect-worker.ts';
import { testWithNode } from '../../support/test.ts';
import type { Environment } from './common.ts';
import { continuingBatches } from './continuing.ts';
import { deployedWorkers } from './deployed.ts';
import { badRecords, checkNamesProblems, finiteSource, replacedRunIsFenced } from './foreground.ts';
import { backPressure, logins, outageAndSecrets } from './in-process.ts';
import { crashLoop, deletedPositions, deletedTopic } from './losses.ts';
import { nodeLoadsNoConnect } from './not-loaded.ts';
import { storedSecrets } from './stored-secrets.ts';
import { workersTakeOver } from './takeover.ts';

const test = testWithNode({ flags: shortSessionFlags });

const cases: Record<string, (environment: Environment) => Promise<void>> = {
  'a finite source ends, continues at its position, and begins again after a reset': finiteSource,
  'batches that continue are committed together or not at all': continuingBatches,
  'check names a misspelled setting and a server that is down': checkNamesProblems,
  'a second run of a source fences the first one': replacedRunIsFenced,
  'a bad record stops a sink, or goes to the dead-letter topic': badRecords,
  'tasks recover from an outage, and no secret is shown': outageAndSecrets,
  'stored secrets are encrypted, and only workers with the key can use them': storedSecrets,
  'the REST API follows the logins and ACLs of the cluster': logins,
  'a source waits while the broker stands still': backPressure,
  'workers take over the tasks of a frozen and of a killed one': workersTakeOver,
  'a task whose worker dies three times in a row fails': crashLoop,
  'a source and a sink warn of their deleted topic until a reset': deletedTopic,
  'a source warns of its deleted positions until a reset': deletedPositions,
  'the commands of Compose and Kubernetes start a worker whose probes succeed': deployedWorkers,
  'a node loads no module of Connect': nodeLoadsNoConnect,
};

for (const [name, run] of Object.entries(cases))
  test(name, ({ node, folder }) => run({ grpc: node.bootstrap(), folder: realpathSync(folder) }));
