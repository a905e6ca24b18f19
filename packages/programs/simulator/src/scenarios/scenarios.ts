/** All scenarios. The first one is the default. */
import { balancerScenario } from './balancer-scenario.ts';
import { clusterScenario } from './cluster-scenario.ts';
import { deletionScenario } from './deletion-scenario.ts';
import { electionsScenario } from './elections-scenario.ts';
import { growthScenario } from './growth-scenario.ts';
import { keysScenario } from './keys-scenario.ts';
import { metadataRestoresScenario, metadataScenario, votersScenario } from './metadata-scenario.ts';
import { mirrorScenario } from './mirror-scenario.ts';
import { mistakesScenario } from './mistakes-scenario.ts';
import { nodeScenario } from './node-scenario.ts';
import { queuesScenario } from './queues-scenario.ts';
import { raftScenario } from './raft-scenario.ts';
import { scaleScenario } from './scale-scenario.ts';
import type { Scenario } from './scenario.ts';
import { schemasScenario } from './schemas-scenario.ts';
import { siteMistakesScenario, standbyScenario } from './standby-scenario.ts';
import { tiersScenario } from './tiers-scenario.ts';
import { transactionsScenario } from './transactions-scenario.ts';
import { transfersScenario } from './transfers-scenario.ts';

export const scenarios: readonly [Scenario, ...Scenario[]] = [
  nodeScenario,
  raftScenario,
  metadataScenario,
  votersScenario,
  metadataRestoresScenario,
  clusterScenario,
  electionsScenario,
  mistakesScenario,
  growthScenario,
  transactionsScenario,
  schemasScenario,
  queuesScenario,
  balancerScenario,
  scaleScenario,
  tiersScenario,
  keysScenario,
  transfersScenario,
  deletionScenario,
  mirrorScenario,
  standbyScenario,
  siteMistakesScenario,
];

/** The scenario of this name. */
export function findScenario(name: string): Scenario | undefined {
  return scenarios.find((scenario) => scenario.name === name);
}
