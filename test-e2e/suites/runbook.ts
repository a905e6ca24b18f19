/**
 * The procedures of docs/operations, with their commands, one after another on one cluster. Each ends with all records of
 * a topic, a new topic, a working group and a clean `ottla doctor`. The suite `upgrade` has the upgrade.
 */
import { messageOf } from '@ottla/base';
import { isChosen } from '../lib/settings.ts';
import { mustBeHealthy } from '../runbook/healthy.ts';
import { lostMajority } from '../runbook/lost-majority.ts';
import { lostNodes } from '../runbook/lost-nodes.ts';
import { maintenance } from '../runbook/maintenance.ts';
import { type Procedure, Stage } from '../runbook/stage.ts';

/** The problems that were found. */
export async function runRunbook(): Promise<string[]> {
  const problems: string[] = [];
  for (const group of [maintenance, lostNodes, lostMajority]) {
    const chosen = group.filter(([name]) => isChosen(name));
    if (chosen.length > 0) problems.push(...(await runInTurn(chosen)));
  }
  return problems;
}

/** Ends at the first problem, because the next procedure needs a healthy cluster. */
async function runInTurn(procedures: readonly Procedure[]): Promise<readonly string[]> {
  const stage = await Stage.started();
  let current = 'the start';
  try {
    await stage.fill();
    await mustBeHealthy(stage.cluster);
    for (const [name, run] of procedures) {
      current = name;
      await run(stage);
      await mustBeHealthy(stage.cluster);
      await stage.mustHaveOrders();
      console.log(`  ${name}`);
    }
    return [];
  } catch (error) {
    return [`${current}: ${messageOf(error)}`];
  } finally {
    await stage.cluster.close();
  }
}
