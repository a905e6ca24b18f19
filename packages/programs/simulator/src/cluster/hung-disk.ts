/** The liveness check for hung disks. It runs after all other faults, because these may leave no broker that could take over. */
import type { BrokerId } from '@ottla/base';
import { isActive } from '@ottla/metadata-core';
import { clusterRecoverWithinMs, hungDiskReplacedWithinMs, recoveryCheckMs } from '../limits.ts';
import type { RunControl } from '../run-control.ts';
import type { Cluster, Member } from './cluster.ts';
import type { ClusterView } from './invariants/cluster-invariant.ts';

/** Freezes the disk of a leader. It must become unready, be fenced and lose its partitions, and be ready again after the thaw. */
export async function checkHungDisk(control: RunControl, view: ClusterView, cluster: Cluster): Promise<void> {
  const { members } = cluster;
  const brokers = members.filter((member) => cluster.brokers.includes(member));
  const { keys, states, history, report } = view;
  const must = async (withinMs: number, what: string, condition: () => boolean): Promise<void> => {
    if (!(await control.until(withinMs, recoveryCheckMs, condition)))
      report('hung-disk', `not true after ${withinMs} ms: ${what}`);
  };
  const areReady = (): boolean => brokers.every(({ machine }) => machine.node?.broker.ready === true);
  const leads = ({ id }: Member): boolean => keys().some((key) => states.of(key)?.leader === id);
  await must(clusterRecoverWithinMs, 'all brokers are ready', areReady);
  const victim = members.find(leads);
  // After the removal of a voter, the remaining two tolerate no failure.
  const hasQuorum = members.length >= 3 && members.every(({ id }, index) => id === index + 1);
  if (victim === undefined || !hasQuorum) return;
  const isFencedOn = ({ machine }: Member): boolean =>
    !isActive(machine.node?.metadata.image().brokers.get(victim.id as BrokerId));
  history.disturbed = true;
  history.leadersChange = true;
  victim.machine.freezeDisk();
  await must(
    hungDiskReplacedWithinMs,
    `${victim.host} with its hung disk is not ready, is fenced and leads nothing`,
    () => victim.machine.node?.broker.ready === false && members.some(isFencedOn) && !leads(victim),
  );
  victim.machine.thawDisk();
  await must(clusterRecoverWithinMs, 'all brokers are ready after the thaw', areReady);
  history.tally.add('hung disk replaced');
}
