/** Planted bugs of queues. Each breaks another rule of `history.ts`. */
import { adminService, peerSharesService, queuesService, schedulesService, WorkVerdict } from '@ottla/rpc';
import type { ClusterPlant } from '../cluster/plants/cluster-plant.ts';
import type { ClusterSwarm } from '../cluster/swarm.ts';
import { rewritingCalls, rewritingRequests } from '../plants/rewrite-calls.ts';
import type { Plant } from '../world/plant.ts';

const { writeShare } = peerSharesService;

function withConfig(name: string, value: string): Pick<Plant, 'rpc'> {
  return {
    rpc: (rpc) =>
      rewritingRequests(rpc, adminService.alterConfigs, (request) => ({
        ...request,
        resources: request.resources.map((one) => ({
          ...one,
          changes: one.changes.map((change) => (change.name === name ? { ...change, value } : change)),
        })),
      })),
  };
}

function withVerdict(said: WorkVerdict, verdict: WorkVerdict): Pick<Plant, 'rpc'> {
  return {
    rpc: (rpc) =>
      rewritingRequests(rpc, queuesService.work, (request) => ({
        ...request,
        outcomes: request.outcomes.map((one) => (one.verdict === said ? { ...one, verdict } : one)),
      })),
  };
}

/** Each with a seed that finds it. If a change shifts the events, search another one with `--plant`. */
const planted: readonly (readonly [Plant & Partial<ClusterPlant>, number])[] = [
  [
    {
      name: 'pages-not-stored',
      mistake: 'a leader stores how far it has read, but not the unfinished records',
      rpc: (rpc) => rewritingCalls(rpc, writeShare, (request) => ({ ...request, pages: [] })),
    },
    1,
  ],
  [
    {
      name: 'progress-not-stored',
      mistake: 'a leader confirms outcomes that the next one does not know',
      rpc: (rpc) =>
        rewritingCalls(rpc, writeShare, ({ progress, ...request }) => ({
          ...request,
          progress: progress && { ...progress, nextOffset: 0 },
          pages: [],
        })),
    },
    1,
  ],
  [
    {
      name: 'acceptance-ignored',
      mistake: 'a confirmed acceptance only renews the lock',
      ...withVerdict(WorkVerdict.accept, WorkVerdict.renew),
    },
    1,
  ],
  [
    {
      name: 'renewal-releases',
      mistake: 'a confirmed renewal gives the job to another worker',
      ...withVerdict(WorkVerdict.renew, WorkVerdict.release),
    },
    1,
  ],
  [
    {
      name: 'letter-not-written',
      mistake: 'a rejected job ends without a dead letter',
      ...withVerdict(WorkVerdict.reject, WorkVerdict.accept),
    },
    1,
  ],
  [
    {
      name: 'keys-ignored',
      mistake: 'a job passes one with its key',
      ...withConfig('share.key.order.enable', 'false'),
    },
    1,
  ],
  [{ name: 'delays-ignored', mistake: 'a job comes before its time', ...withConfig('share.delay.enable', 'false') }, 1],
  [
    {
      name: 'runs-skipped',
      mistake: 'a schedule leaves out every second run, and does not count it',
      rpc: (rpc) =>
        rewritingRequests(rpc, schedulesService.putSchedule, ({ schedule }) => ({
          schedule: schedule && { ...schedule, everyMs: 2 * schedule.everyMs },
        })),
    },
    1,
  ],
  [
    {
      name: 'workers-not-asked',
      mistake: 'a delivery that is lost with its connection or leader uses an attempt',
      swarm: { faults: ['reset'], faultEveryMs: 200 },
      rpc: (rpc) =>
        rewritingRequests(rpc, queuesService.work, (request) => ({
          ...request,
          start: request.start && { ...request.start, workerId: undefined },
        })),
    },
    3,
  ],
];

/** The same for the rules of `job-history.ts`. Only even seeds have its workload. */
const plantedInJobs: typeof planted = [
  [
    {
      name: 'results-not-stored',
      mistake: 'a leader confirms results that the next one does not know',
      rpc: (rpc) =>
        rewritingCalls(rpc, writeShare, (request) => ({
          ...request,
          pages: request.pages.filter(({ index }) => index < 2 ** 45),
        })),
    },
    2,
  ],
  [
    { name: 'rate-ignored', mistake: 'a queue gets more jobs than its rate', ...withConfig('share.rate.limit', '0') },
    2,
  ],
  [
    {
      name: 'key-rate-ignored',
      mistake: 'a key gets more jobs than its rate',
      ...withConfig('share.key.rate.limit', '0'),
    },
    2,
  ],
  [
    {
      name: 'key-concurrency-ignored',
      mistake: 'a key has too many active jobs',
      ...withConfig('share.key.max.record.locks', '0'),
    },
    2,
  ],
  [
    {
      name: 'aborted-jobs-run',
      mistake: 'a job of an aborted transaction runs',
      ...withConfig('share.isolation.level', 'read_uncommitted'),
    },
    2,
  ],
];

const all = [...planted, ...plantedInJobs];

/** A short run in which leaders change. */
const swarm: Partial<ClusterSwarm> = {
  faults: ['kill'],
  faultEveryMs: 2500,
  safetyMs: 7000,
  syncMs: [1, 10],
  wireMs: [1, 5],
  newcomer: 'none',
};

export const queuePlants: readonly ClusterPlant[] = all.map(([plant]) => ({
  ...plant,
  swarm: { ...swarm, ...plant.swarm },
}));

export const findingSeeds: ReadonlyMap<string, number> = new Map(all.map(([{ name }, seed]) => [name, seed]));
