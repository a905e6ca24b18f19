/** Planned changes of leaders under writes with acks=1, while a follower pauses for 0.4 s at a time. No acknowledged record may be lost. */
import { LeaderAckLoad } from '../cluster/leader-ack-load.ts';
import { type Member, RealCluster } from '../cluster/real-cluster.ts';
import { sleep } from '../lib/processes.ts';

const pausedMs = 400;
const runningMs = 100;
/** The change begins in the fourth pause. */
const lagBuildsMs = 3.5 * (pausedMs + runningMs);

/** The problems that were found. */
export async function runHandOver(): Promise<string[]> {
  const cluster = await RealCluster.started(undefined, undefined, {
    envOf: () => ({ OTTLA_BALANCER_MODE: 'off' }),
    withoutProxies: true,
  });
  try {
    // It has no vote, so that the metadata changes while it is paused.
    const follower = await cluster.addMember(4, 'broker');
    await cluster.start(follower);
    const [first] = cluster.members as [Member];
    const changes: Readonly<Record<string, (load: LeaderAckLoad) => Promise<unknown>>> = {
      election: async (load) => {
        await load.reassign([4, 1, 2]);
        await load.electPreferred();
      },
      reassignment: (load) => load.reassign([4, 2]),
      restart: async () => {
        await cluster.stop(first);
        await cluster.start(first);
      },
      decommission: () => cluster.mustCli('cluster', 'decommission', '1', '--execute'),
    };
    const problems: string[] = [];
    for (const [name, change] of Object.entries(changes)) {
      const load = new LeaderAckLoad(cluster, name);
      try {
        await load.start([1, 4, 2]);
        await whilePausing(follower, async () => {
          await change(load);
          await load.untilLeaders((id) => id !== first.id);
        });
        problems.push(...(await load.check()));
      } finally {
        await load.close();
      }
    }
    return problems;
  } finally {
    await cluster.close();
  }
}

async function whilePausing({ id, node }: Member, work: () => Promise<void>): Promise<void> {
  if (node === undefined) throw new Error(`node ${id} does not run`);
  const ended = new AbortController();
  const pause = async (): Promise<void> => {
    while (!ended.signal.aborted) {
      process.kill(node.pid, 'SIGSTOP');
      await sleep(pausedMs);
      process.kill(node.pid, 'SIGCONT');
      await sleep(runningMs);
    }
  };
  await Promise.all([
    pause(),
    sleep(lagBuildsMs)
      .then(work)
      .finally(() => ended.abort()),
  ]);
}
