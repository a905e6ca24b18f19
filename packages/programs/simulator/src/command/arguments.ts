/** The parsed command line of the simulator. */

/** The options of the command. */
export interface SimulateArguments {
  readonly scenario: string;
  readonly seedFirst: number;
  readonly seedLast: number;
  readonly json: boolean;
  readonly trace: boolean;
  /** The name of a planted bug that must be found, or `all`. */
  readonly plant: string | undefined;
  /** The number of processes. */
  readonly workers: number;
}

/** One line of usage, for errors. */
export const usage =
  'usage: simulate [--scenario node|raft|metadata|cluster|transactions|schemas|queues|balancer|tiers] [--seed N | --seeds A-B] [--plant NAME|all] [--workers N] [--trace] [--json]';

/** The help text. */
export const help: string = `${usage}

Runs whole nodes or clusters in virtual time with faults, each from a seed. The exit code is 1 if an invariant was violated.

  --scenario node       a node with its clients, disk and network (the default)
  --scenario raft       only Raft, with lost, delayed and repeated messages
  --scenario metadata   three or five metadata services with clients and membership changes
  --scenario cluster    three to seven whole nodes that replicate partitions; some seeds lose a host with several
  --scenario transactions
                        the cluster with transactions whose calls are delayed, doubled and reordered
  --scenario schemas    the cluster with clients of the schema registry
  --scenario queues     the cluster with a queue, its workers and a schedule
  --scenario balancer   four to six nodes that die, return, join and fill up, and repair themselves
  --scenario tiers      the cluster with transactions on tiered topics, a backup, and a bucket that fails
  --seed N              one seed; repeats a failure
  --seeds A-B           a range of seeds (default 1-50)
  --plant NAME          with a planted bug, which must be found; all: each bug in turn
  --workers N           processes that share the seeds (default 1)
  --trace               print every event
  --json                one object per seed, for programs`;

const defaults: SimulateArguments = {
  scenario: 'node',
  seedFirst: 1,
  seedLast: 50,
  json: false,
  trace: false,
  plant: undefined,
  workers: 1,
};

/** Whether only the help text is requested. */
export function asksForHelp(flags: readonly string[]): boolean {
  return flags.includes('--help') || flags.includes('-h');
}

/** Parses the flags. Returns a sentence if they are invalid. */
export function readArguments(flags: readonly string[]): SimulateArguments | string {
  let found = defaults;
  for (let index = 0; index < flags.length; index += 1) {
    const flag = flags[index] ?? '';
    const value = flags[index + 1] ?? '';
    const parsed = flag === '--json' || flag === '--trace' ? { [flag.slice(2)]: true } : parseFlag(flag, value);
    if (parsed === undefined) return `cannot read ${flag} ${value}`;
    found = { ...found, ...parsed };
    if (flag !== '--json' && flag !== '--trace') index += 1;
  }
  return found;
}

function parseFlag(flag: string, value: string): Partial<SimulateArguments> | undefined {
  if (flag === '--plant' && value !== '') return { plant: value };
  if (flag === '--scenario' && value !== '') return { scenario: value };
  if (flag === '--workers' && /^[1-9]\d?$/.test(value)) return { workers: Number(value) };
  if (flag === '--seed' && /^\d+$/.test(value)) return { seedFirst: Number(value), seedLast: Number(value) };
  if (flag === '--seeds' && /^\d+-\d+$/.test(value)) return rangeOf(value);
  return undefined;
}

function rangeOf(value: string): { readonly seedFirst: number; readonly seedLast: number } {
  const [first = '1', last = '1'] = value.split('-');
  return { seedFirst: Number(first), seedLast: Number(last) };
}
