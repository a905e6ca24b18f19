/** Planted (deliberate) bugs of queues. Each breaks one rule of `history.ts`; `swarm` overrides the drawn configuration to expose it. */
import { adminService, peerSharesService, queuesService, schedulesService, WorkVerdict } from '@ottla/rpc';
import type { ClusterPlant } from '../cluster/plants/cluster-plant.ts';
import type { ClusterSwarm } from '../cluster/swarm.ts';
import { rewritingCalls, rewritingRequests } from '../plants/rewrite-calls.ts';
import type { Plant } from '../world/plant.ts';

const { writeShare } = peerSharesService;
/** The pages of records have lower indexes, and each list of a queue has this many. */
const indexesPerList = 2 ** 45;

type Pages = readonly { readonly index: number; readonly bytes: Uint8Array }[];

function withPages(rewrite: (pages: Pages) => Pages): Pick<Plant, 'rpc'> {
  return {
    rpc: (rpc) => rewritingCalls(rpc, writeShare, (request) => ({ ...request, pages: rewrite(request.pages) })),
  };
}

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

function withVerdict(original: WorkVerdict, verdict: WorkVerdict): Pick<Plant, 'rpc'> {
  return {
    rpc: (rpc) =>
      rewritingRequests(rpc, queuesService.work, (request) => ({
        ...request,
        outcomes: request.outcomes.map((one) => (one.verdict === original ? { ...one, verdict } : one)),
      })),
  };
}

const planted: readonly (Plant & Partial<ClusterPlant>)[] = [
  {
    name: 'pages-not-stored',
    seed: 1,
    mistake: 'a leader stores how far it has read, but not the unfinished records',
    rpc: (rpc) => rewritingCalls(rpc, writeShare, (request) => ({ ...request, pages: [] })),
  },
  {
    name: 'progress-not-stored',
    seed: 1,
    mistake: 'a leader confirms outcomes that the next one does not know',
    rpc: (rpc) =>
      rewritingCalls(rpc, writeShare, ({ progress, ...request }) => ({
        ...request,
        progress: progress && { ...progress, nextOffset: 0 },
        pages: [],
      })),
  },
  {
    name: 'acceptance-ignored',
    seed: 1,
    mistake: 'a confirmed acceptance only renews the lock',
    ...withVerdict(WorkVerdict.accept, WorkVerdict.renew),
  },
  {
    name: 'renewal-releases',
    seed: 1,
    mistake: 'a confirmed renewal gives the job to another worker',
    ...withVerdict(WorkVerdict.renew, WorkVerdict.release),
  },
  {
    name: 'letter-not-written',
    seed: 1,
    mistake: 'a rejected job ends without a dead letter',
    ...withVerdict(WorkVerdict.reject, WorkVerdict.accept),
  },
  {
    name: 'keys-ignored',
    seed: 1,
    mistake: 'a job passes one with its key',
    ...withConfig('share.key.order.enable', 'false'),
  },
  {
    name: 'delays-ignored',
    seed: 1,
    mistake: 'a job comes before its time',
    ...withConfig('share.delay.enable', 'false'),
  },
  {
    name: 'runs-skipped',
    seed: 1,
    mistake: 'a schedule leaves out every second run, and does not count it',
    rpc: (rpc) =>
      rewritingRequests(rpc, schedulesService.putSchedule, ({ schedule }) => ({
        schedule: schedule && { ...schedule, everyMs: 2 * schedule.everyMs },
      })),
  },
  {
    name: 'workers-not-asked',
    seed: 3,
    mistake: 'a delivery that is lost with its connection or leader uses an attempt',
    swarm: { faults: ['reset'], faultEveryMs: 200 },
    rpc: (rpc) =>
      rewritingRequests(rpc, queuesService.work, (request) => ({
        ...request,
        start: request.start && { ...request.start, workerId: undefined },
      })),
  },
];

/** Bugs that break the rules of `job-history.ts`. Only even seeds run its workload. */
const plantedInJobs: typeof planted = [
  {
    name: 'results-not-stored',
    seed: 2,
    mistake: 'a leader confirms results that the next one does not know',
    ...withPages((pages) => pages.filter(({ index }) => index < indexesPerList)),
  },
  {
    name: 'rate-ignored',
    seed: 2,
    mistake: 'a queue gets more jobs than its rate',
    ...withConfig('share.rate.limit', '0'),
  },
  {
    name: 'key-rate-ignored',
    seed: 2,
    mistake: 'a key gets more jobs than its rate',
    ...withConfig('share.key.rate.limit', '0'),
  },
  {
    name: 'key-concurrency-ignored',
    seed: 2,
    mistake: 'a key has too many active jobs',
    ...withConfig('share.key.max.record.locks', '0'),
  },
  {
    name: 'aborted-jobs-run',
    seed: 2,
    mistake: 'a job of an aborted transaction runs',
    ...withConfig('share.isolation.level', 'read_uncommitted'),
  },
];

/** A stored range of consecutive jobs with the same state. `page-codec.ts` of the queue's core describes its fields and bits. */
interface StoredRun {
  state: number;
  worker: number[];
  stalls: number[];
}

/** Changes the runs in the stored pages of records. None may be dying, and all other fields are numbers. */
function withRuns(change: (run: StoredRun) => void): Pick<Plant, 'rpc'> {
  const rewrite = (bytes: Uint8Array): Uint8Array => {
    const [kind = 0, ...numbers] = readVarints(bytes);
    const written = [kind];
    const take = (isPresent: boolean): number[] => numbers.splice(0, Number(isPresent));
    while (numbers.length > 0) {
      const [skipped = 0, length = 0, state = 0, deliveries = 0] = numbers.splice(0, 4);
      const traits = take((kind & 2) !== 0);
      const run = { state, worker: take((state & 32) !== 0), stalls: take((state & 128) !== 0) };
      const time = take((state & 7) === 2 || (state & 256) !== 0);
      change(run);
      written.push(skipped, length, run.state, deliveries, ...traits, ...run.worker, ...run.stalls, ...time);
    }
    return Uint8Array.from(written.flatMap(varintOf));
  };
  return withPages((pages) =>
    pages.map(({ index, bytes }) => ({
      index,
      bytes: index < indexesPerList && bytes.length > 0 ? rewrite(bytes) : bytes,
    })),
  );
}

function readVarints(bytes: Uint8Array): number[] {
  const numbers: number[] = [];
  let value = 0;
  let scale = 1;
  for (const byte of bytes) {
    value += (byte & 127) * scale;
    scale *= 128;
    if (byte >= 128) continue;
    numbers.push(value);
    value = 0;
    scale = 1;
  }
  return numbers;
}

function varintOf(value: number): number[] {
  return value < 128 ? [value] : [(value % 128) + 128, ...varintOf(Math.floor(value / 128))];
}

/** For bugs that show only if the leader changes while a job is held. */
const manyLeaders: Partial<ClusterSwarm> = { faults: ['planned-restart', 'kill'], faultEveryMs: 600, safetyMs: 11_000 };

/** Bugs that break the rules of `stall-history.ts`. Only the seeds 5, 13, 21 and so on run its workload. */
const plantedInStalls: typeof planted = [
  {
    name: 'stalls-use-attempts',
    seed: 5,
    mistake: 'a stall counts as an attempt',
    ...withConfig('share.stall.count.limit', '-1'),
  },
  {
    name: 'stalls-not-stored',
    seed: 5,
    mistake: 'a new leader counts the stalls of a job from zero',
    // A new leader starts each lock again, so none would expire with more changes.
    swarm: { faultEveryMs: 1_500, safetyMs: 20_000 },
    ...withRuns((run) => Object.assign(run, { state: run.state & ~128, stalls: [] })),
  },
  {
    name: 'max-active-ignored',
    seed: 5,
    mistake: 'a queue has more active jobs than its limit',
    ...withConfig('share.max.record.locks', '0'),
  },
  {
    name: 'active-not-stored',
    seed: 5,
    mistake: 'a new leader does not count the jobs that workers hold',
    swarm: manyLeaders,
    // A held run becomes an available one.
    ...withRuns((run) => (run.state & 7) === 3 && Object.assign(run, { state: (run.state & 136) | 1, worker: [] })),
  },
  {
    name: 'checkpoints-not-stored',
    seed: 5,
    mistake: 'a leader confirms checkpoints that the next one does not know',
    swarm: manyLeaders,
    ...withPages((pages) => pages.filter(({ index }) => Math.floor(index / indexesPerList) !== 11)),
  },
];

const all = [...planted, ...plantedInJobs, ...plantedInStalls];

/** The configuration for all these bugs: a short simulation in which leaders change. */
const swarm: Partial<ClusterSwarm> = {
  faults: ['kill'],
  faultEveryMs: 2500,
  safetyMs: 7000,
  syncMs: [1, 10],
  wireMs: [1, 5],
  newcomer: 'none',
};

export const queuePlants: readonly ClusterPlant[] = all.map((plant) => ({
  ...plant,
  swarm: { ...swarm, ...plant.swarm },
}));
