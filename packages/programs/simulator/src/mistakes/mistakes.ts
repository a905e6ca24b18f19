/**
 * The mistakes of an operator. Each begins in a settled cluster while producers write, and ends with the remedy that the node advises.
 * The *victim* is the node with which the mistake is made. To *excuse* it is to stop expecting the records that only it has.
 *
 * INV-COPY-2: of two processes with the same id, the one that the cluster does not use stops, and says why. A copy of the only voter does
 * not lead beside the voters that were added after it was made.
 *
 * INV-COPY-3: a reverted voter elects no leader that lacks committed metadata, if a voter with that metadata runs at its start.
 */

import { messageOf } from '@ottla/base';
import { IdentityError } from '@ottla/metadata-service';
import { sessionTimeoutsPerMark } from '@ottla/partitions';
import type { DiskImage, StartResult } from '@ottla/testing';
import type { Link, Member } from '../cluster/cluster.ts';
import { calmSessionTimeoutMs } from '../cluster/swarm.ts';
import { lostFrom } from './ledger.ts';
import { Site } from './site.ts';

export type Mistake =
  'clone' | 'stand-in' | 'revert' | 'missing-logs' | 'full-disk' | 'other-cluster' | 'old-voter' | 'reverted-voter';

export const mistakes: Readonly<Record<Mistake, (site: Site) => Promise<void>>> = {
  clone,
  'stand-in': standIn,
  revert,
  'missing-logs': missingLogs,
  'full-disk': fullDisk,
  'other-cluster': otherCluster,
  'old-voter': oldVoter,
  'reverted-voter': revertedVoter,
};

/** A process that must stop has this long to find that out. */
const noticeWithinMs = 8000;
const pausesMs = [0, 300, 2500];

/** A copy of the directory starts on another machine while the original runs. */
async function clone(site: Site): Promise<void> {
  const { control } = site.options;
  const image = site.victim.machine.snapshot();
  await control.pass(1000);
  const copy = machineWith(site, image);
  await mustStop(site, copy, copy.machine.start());
  copy.machine.kill();
}

/** The copy starts while the original is down or frozen, and serves for a while. The original returns, and the operator keeps that one. */
async function standIn(site: Site): Promise<void> {
  const { control, chance } = site.options;
  const { victim } = site;
  const image = await olderImage(site);
  const end = chance.pick(['stop', 'kill', 'pause'] as const);
  if (end === 'stop') await site.await(victim.machine.stop());
  else victim.machine[end]();
  const onlyOnOriginal = await site.excuseVictim();
  const copy = machineWith(site, image);
  await site.await(copy.supervisor.up());
  await control.pass(1500);
  victim.machine.resume();
  await mustStop(site, victim, end === 'pause' ? undefined : victim.machine.start());
  for (const { machine } of [victim, copy]) machine.kill();
  await site.excuseVictim();
  await site.settle();
  const kept = await site.recordsOf(victim, { setAside: true });
  const lost = onlyOnOriginal.filter((id) => !kept.has(id));
  control.report(lostFrom(`the directory of ${victim.host}`, lost));
}

/** The victim's disk is reverted to an older snapshot. */
async function revert(site: Site): Promise<void> {
  const image = await olderImage(site);
  await returnAfterOutage(site, () => site.victim.machine.revertTo(image));
}

/** The victim restarts without its logs, as if their volume were not mounted. */
function missingLogs(site: Site): Promise<void> {
  return returnAfterOutage(site, () => site.await(site.victim.machine.disk.removeDirectory('/data/logs')));
}

/** Another program fills the disk, and the operator restarts the node. */
async function fullDisk(site: Site): Promise<void> {
  const { control, chance } = site.options;
  const { machine } = site.victim;
  const capacityBytes = machine.disk.usedBytes + chance.pick([0, 300]);
  machine.disk.capacityBytes = capacityBytes;
  await control.pass(1500);
  machine.kill();
  machine.disk.capacityBytes = capacityBytes;
  void machine.start();
  await control.pass(2000);
  machine.kill();
  machine.disk.capacityBytes = Number.POSITIVE_INFINITY;
}

/**
 * A node of another cluster with the same cluster id and node id gets the `metadata.nodes` of this cluster. It must keep its records too.
 */
async function otherCluster(site: Site): Promise<void> {
  const { control, chance } = site.options;
  const other = new Site({
    ...site.options,
    chance: chance.stream(nextPrefix(site)),
    beside: site,
    hostPrefix: nextPrefix(site),
  });
  await other.start();
  other.startWriting();
  await control.pass(500);
  await other.stopWriting();
  for (const { machine } of other.cluster.members) machine.kill();
  const stranger = other.victim;
  const isVictimDown = chance.chance(0.5);
  if (isVictimDown) site.victim.machine.kill();
  stranger.machine.changedSettings = { 'metadata.nodes': votersWith(site, stranger) };
  const state = { isOver: false };
  const keepStarting = async (): Promise<void> => {
    while (!state.isOver && (await stranger.machine.start()).kind === 'refused') await control.pause(1000);
  };
  void keepStarting();
  await control.pass(5000);
  state.isOver = true;
  stranger.machine.kill();
  control.report(other.ledger.check([await other.recordsOf(stranger, { setAside: true })]));
  if (!isVictimDown) return;
  // The stranger may have served in place of the victim, whose own records are then still on its disk.
  const own = await site.recordsOf(site.victim);
  const others = [];
  for (const member of site.others) others.push(await site.recordsOf(member));
  site.ledger.excuseAllBut([own, ...others]);
}

/** An old copy of a voter starts, mostly with a generation, although the other voters run. */
async function oldVoter(site: Site): Promise<void> {
  const { control, chance } = site.options;
  const { machine, supervisor, host } = site.victim;
  const image = site.soleVoterCopy ?? (await olderImage(site));
  machine.kill();
  await site.excuseVictim();
  await control.pass(chance.pick(pausesMs));
  const newer = machine.snapshot();
  machine.revertTo(image);
  machine.changedSettings = { 'cluster.generation': String(chance.pick([0, 1, 1, 20_261_225])) };
  if (site.soleVoterCopy !== undefined && chance.chance(0.25)) await leadWhileCutOff(site, newer);
  await site.await(supervisor.up());
  if (machine.node?.metadata.image().brokers.size === 1)
    control.violate('INV-COPY-2', `${host} leads a second cluster with the same id`);
  await control.pass(2000);
  machine.changedSettings = {};
}

/** Only the victim and one other voter have a new topic. The victim loses it, and returns together with the voter that never had it. */
async function revertedVoter(site: Site): Promise<void> {
  const { control, chance } = site.options;
  const { victim } = site;
  const lagging = chance.pick(site.others);
  lagging.machine.kill();
  const image = await olderImage(site);
  const name = `${nextPrefix(site)}topic`;
  const topics = [{ name, partitions: 1, replicationFactor: 1, assignments: [], configs: new Map<string, string>() }];
  await site.await(site.submit({ kind: 'createTopics', topics, validateOnly: false }));
  await control.pass(500);
  victim.machine.kill();
  await site.excuseVictim();
  victim.machine.revertTo(image);
  await control.pass(chance.pick(pausesMs));
  await site.await(Promise.all([victim, lagging].map(({ supervisor }) => supervisor.up())));
  if (victim.machine.node?.metadata.image().topicIds.has(name) === false)
    control.violate('INV-COPY-3', `the committed topic ${name} is missing in the metadata`);
}

/** Starts the old copy while it is cut off, so it leads. It must stop when it reaches the others. The newer directory may then return. */
async function leadWhileCutOff(site: Site, newer: DiskImage): Promise<void> {
  const { control } = site.options;
  const { machine, supervisor, host } = site.victim;
  const heal = site.cluster.stall(
    site.others.flatMap((other): Link[] => [
      [host, other.host],
      [other.host, host],
    ]),
  );
  await site.await(supervisor.up());
  heal();
  if (!(await control.until(noticeWithinMs, 100, () => machine.gaveUp !== undefined)))
    control.violate('INV-COPY-2', `${host} goes on as a second cluster after it has met the others`);
  machine.kill();
  const result = await site.await(machine.start());
  if (result.kind === 'refused' && identityCodeOf(result.error) === 'forked') machine.revertTo(newer);
}

/** Snapshots the victim's disk, then restarts it or waits for its next directory mark, so that the snapshot is detectably old. */
async function olderImage(site: Site): Promise<DiskImage> {
  const { control, chance } = site.options;
  const { machine, supervisor } = site.victim;
  const restarts = chance.chance(0.7);
  if (restarts) await site.await(machine.stop());
  const image = machine.snapshot();
  await site.await(supervisor.up());
  await control.pass(restarts ? 1500 : sessionTimeoutsPerMark * calmSessionTimeoutMs + 1000);
  return image;
}

/** The other brokers may fail first, so that the victim is the last in-sync replica. It returns before them. */
async function returnAfterOutage(site: Site, changeFiles: () => unknown): Promise<void> {
  const { control, chance } = site.options;
  for (const { machine } of site.others) if (chance.chance(0.7)) machine.kill();
  await control.pass(chance.pick(pausesMs));
  site.victim.machine.kill();
  await site.excuseVictim();
  await changeFiles();
  for (const { supervisor } of [site.victim, ...site.others]) {
    void supervisor.up();
    await control.pass(chance.pick(pausesMs));
  }
}

/** Reports a violation unless the process stops as a duplicate. `start` is its pending start; undefined if it already runs. */
async function mustStop(
  site: Site,
  { machine, host }: Member,
  start: Promise<StartResult<unknown>> | undefined,
): Promise<void> {
  const { control } = site.options;
  let refusal: unknown;
  void start?.then((result) => (refusal = result.kind === 'refused' ? result.error : undefined));
  const error = (): unknown => refusal ?? machine.gaveUp;
  await control.until(noticeWithinMs, 100, () => error() !== undefined);
  if (identityCodeOf(error()) === 'duplicate') return;
  control.violate('INV-COPY-2', `${host} does not stop as a duplicate: ${messageOf(error() ?? 'it goes on')}`);
}

/** A machine with another address, and the victim's data and id. */
function machineWith(site: Site, image: DiskImage): Member {
  const hostPrefix = nextPrefix(site);
  const { victim } = new Site({
    ...site.options,
    chance: site.options.chance.stream(hostPrefix),
    beside: site,
    hostPrefix,
  });
  victim.machine.revertTo(image);
  victim.machine.changedSettings = { 'metadata.nodes': votersWith(site, victim) };
  return victim;
}

/** The `metadata.nodes` of the cluster, with this machine in place of the victim. */
function votersWith({ victim }: Site, member: Member): string {
  return (victim.machine.settings.get('metadata.nodes') ?? '').replace(victim.peerAddress, member.peerAddress);
}

function nextPrefix({ options }: Site): string {
  return `at${Math.floor(options.control.time.elapsedMs)}-`;
}

function identityCodeOf(error: unknown): IdentityError['code'] | undefined {
  return error instanceof Error && error.cause instanceof IdentityError ? error.cause.code : undefined;
}
