/**
 * What happens to the machines of a grown cluster. Each event begins in a settled cluster while producers write.
 *
 * INV-GROWTH-1: a node without its volume does not serve while its cluster runs and reaches it.
 */
import type { Member } from '../cluster/cluster.ts';
import type { GrownSite } from './grown-site.ts';

export type GrowthEvent = 'no-volume' | 'two-without-volumes' | 'move' | 'replace' | 'readmit';

export const growthEvents: Readonly<Record<GrowthEvent, (site: GrownSite, victim: Member) => Promise<void>>> = {
  'no-volume': noVolume,
  'two-without-volumes': twoWithoutVolumes,
  move,
  replace,
  readmit,
};

/** Longer than `bootstrap.wait.ms`, after which an empty first node creates a cluster, and longer than an election. */
const outageMs = 5000;

/** The node restarts with an empty disk, as if its volume were not mounted. It must not serve until the volume is back. */
async function noVolume(site: GrownSite, victim: Member): Promise<void> {
  const { control } = site.options;
  const mount = unmount(site, victim);
  await site.pause();
  void victim.supervisor.up();
  if (await control.until(outageMs, 100, () => victim.machine.node !== undefined))
    control.violate('INV-GROWTH-1', `${victim.host} serves without its volume`);
  mount();
}

/**
 * The third node misses a topic. The other two start without their volumes while it is down, so nothing can keep them from creating a
 * cluster. The third must then not get their votes.
 */
async function twoWithoutVolumes(site: GrownSite): Promise<void> {
  const { control, chance } = site.options;
  const lagging = chance.pick(site.members.slice(1));
  const others = site.members.filter((member) => member !== lagging);
  await site.await(site.writers.stop());
  lagging.machine.kill();
  await site.createTopic(`missed${site.topics.size}`);
  site.writers.start([...site.topics.keys()]);
  await control.pass(3000);
  await site.await(site.writers.stop());
  if (!lagging.machine.isDown) throw new Error(`${lagging.host} runs before the others lose their volumes`);
  const mounts = others.map((member) => unmount(site, member));
  for (const { supervisor } of others) void supervisor.up();
  await control.pass(chance.pick([0, outageMs, outageMs]));
  void lagging.supervisor.up();
  await control.pass(outageMs);
  if (lagging.machine.node !== undefined)
    control.violate('INV-DIRECTORY-1', `empty disks have elected ${lagging.host}`);
  for (const mount of chance.chance(0.5) ? mounts : mounts.toReversed()) {
    mount();
    await site.pause();
  }
  site.writers.start([...site.topics.keys()]);
}

/** The directory is copied to another machine, which gets the same settings except for its host. */
async function move(site: GrownSite, victim: Member): Promise<void> {
  const { machine } = victim;
  const ownId = { 'node.id': String(site.idOf(victim)) };
  await site.await(machine.stop());
  await site.pause();
  const target = site.newMachine();
  target.machine.revertTo(machine.snapshot());
  target.machine.changedSettings = { ...ownId, ...machine.changedSettings };
  site.members[site.members.indexOf(victim)] = target;
}

/** The machine is lost, and another one replaces it under a new id. */
async function replace(site: GrownSite, victim: Member): Promise<void> {
  const { chance, way } = site.options;
  const lost = site.idOf(victim);
  victim.machine.kill();
  await site.pause();
  const target = site.newMachine();
  site.startNew(target, chance.pick(site.members.filter((member) => member !== victim)));
  site.members[site.members.indexOf(victim)] = target;
  if (way === 'join') await site.await(target.supervisor.up());
  await site.changeMembers({
    add: way === 'join' ? [] : [{ id: target.id, address: target.peerAddress }],
    remove: [lost],
  });
  await site.spreadReplicas(lost);
}

/** The disk is lost. The node returns with its usual settings, before or after the operator has begun to readmit it. */
async function readmit(site: GrownSite, victim: Member): Promise<void> {
  const { control, chance, way } = site.options;
  const id = site.idOf(victim);
  const { machine, supervisor } = victim;
  unmount(site, victim);
  // The node in `join` may have moved or been replaced since.
  const running = chance.pick(site.members.filter((member) => member !== victim));
  if (way === 'join' && 'join' in machine.changedSettings)
    machine.changedSettings = { ...machine.changedSettings, join: running.host };
  if (chance.chance(0.5)) void supervisor.up();
  await control.pass(2000);
  await site.changeMembers({ add: [], remove: [id] });
  const started = control.pause(chance.pick([0, 4000])).then(() => supervisor.up());
  await site.changeMembers({ add: [{ id, address: victim.peerAddress }], remove: [] });
  // Otherwise this start could fall into the next event, while that needs the node to be down.
  await site.await(started);
}

/** Returns the function that restarts the machine with its volume. */
function unmount({ emptyDisk }: GrownSite, { machine, supervisor }: Member): () => void {
  machine.kill();
  const volume = machine.snapshot();
  machine.revertTo(emptyDisk);
  return () => {
    machine.kill();
    machine.revertTo(volume);
    void supervisor.up();
  };
}
