/**
 * The procedures of docs/operations, with their commands and the settings of the Helm chart, on plain nodes and on hosts of two brokers. Each
 * ends with all records of a topic, a new topic, a working group, a clean `ottla doctor`, and equal records and metadata on all brokers.
 * The suite `upgrade` has the upgrade.
 */

import { afterAll, describe } from 'vitest';
import { findHelm } from '../../deploy/kubernetes/programs.ts';
import { leftovers, mustBeHealthy } from '../../support/cluster/healthy.ts';
import type { Found } from '../../support/requirements.ts';
import { test } from '../../support/test.ts';
import { backups, topicRestores } from './backups.ts';
import { mustHaveEqualBrokers } from './equal-brokers.ts';
import { damagedMetadata, forkedMetadata } from './forked-metadata.ts';
import { fullDisk } from './full-disk.ts';
import { lostCluster } from './lost-cluster.ts';
import { lostMajority } from './lost-majority.ts';
import { lostNodes } from './lost-nodes.ts';
import { lostRecords } from './lost-records.ts';
import { maintenance } from './maintenance.ts';
import { partitions } from './partitions.ts';
import { expectAllSections } from './sections.ts';
import { type Procedure, Stage, type StageOptions } from './stage.ts';
import { wholeHosts } from './whole-hosts.ts';

/** The procedures of a group run one after another on one cluster. */
interface Group extends Pick<StageOptions, 'isSingle' | 'hasBucket'> {
  readonly procedures: readonly Procedure[];
  readonly needsHosts?: boolean;
  /** The leftovers that `doctor` may report. Default: `ofReplacedDirectories`. */
  readonly leaves?: readonly RegExp[];
}

/** Most procedures wipe a directory, put back a copy of it, or start a host with fewer brokers. */
const ofReplacedDirectories = [leftovers.olderCopy, leftovers.removedBroker];
const ofRecovery = [...ofReplacedDirectories, leftovers.recovery];

const groups: Readonly<Record<string, Group>> = {
  maintenance: { procedures: maintenance },
  'a full volume': { procedures: fullDisk, isSingle: true, leaves: [] },
  'lost nodes': { procedures: lostNodes },
  partitions: { procedures: partitions },
  'whole hosts': { procedures: wholeHosts, needsHosts: true },
  backups: { procedures: backups, hasBucket: true },
  'a lost cluster': { procedures: lostCluster, hasBucket: true, leaves: ofRecovery },
  'lost records': { procedures: lostRecords },
  'damaged metadata': { procedures: damagedMetadata, isSingle: true },
  'forked metadata': { procedures: forkedMetadata },
  'a lost majority': { procedures: lostMajority, leaves: ofRecovery },
};

let helm: Found<string> | undefined;

/** Defines a case for each procedure of this layout. */
export function testRunbook(layout: StageOptions['layout']): void {
  test('each section of the runbook and the pages on backups has a case, or a reason why it needs none', () => {
    expectAllSections(Object.values(groups).flatMap(({ procedures }) => procedures));
  });

  for (const [name, { procedures, needsHosts = false, leaves = ofReplacedDirectories, ...options }] of Object.entries(
    groups,
  )) {
    if (needsHosts && layout !== 'hosts') continue;
    const chosen = procedures.filter((one) => layout === 'hosts' || !topicRestores.includes(one));
    describe(name, () => testInTurn(chosen, leaves, { ...options, layout }));
  }
}

/** After a failure, the next procedure gets a new cluster. */
function testInTurn(
  procedures: readonly Procedure[],
  leaves: readonly RegExp[],
  options: Omit<StageOptions, 'helm'>,
): void {
  let stage: Stage | undefined;
  const close = async (): Promise<void> => {
    await stage?.close();
    stage = undefined;
  };
  afterAll(close);
  for (const [name, run] of procedures)
    test(name, async ({ need, skip }) => {
      helm ??= await findHelm();
      try {
        if (stage === undefined) {
          stage = await Stage.started({ ...options, helm: `${need(helm)}helm` });
          await stage.fill();
        }
        await run(stage, skip);
        await mustBeHealthy(stage.cluster, ...leaves);
        await stage.mustHaveOrders();
        await mustHaveEqualBrokers(stage);
      } catch (error) {
        if (stage !== undefined) console.log(stage.cluster.lastOutput());
        await close();
        throw error;
      }
    });
}
