/** The command line of the benchmarks. */
import { parseArgs } from 'node:util';

/** The parsed options. */
export interface BenchOptions {
  readonly names: readonly string[];
  readonly quick: boolean;
  /** `names` are those of published sets. */
  readonly published: boolean;
  readonly resume: boolean;
  /** The number of measured pairs, after one that does not count. */
  readonly pairs: number;
  /** Seconds of one measurement. */
  readonly seconds: number;
  readonly minutes: number;
  readonly partitions: number;
  readonly gigabytes: number;
  /** Undefined: the scenario chooses it. */
  readonly roundTripMs: number | undefined;
  /** Only cases whose label contains this text. */
  readonly only: string;
  readonly json: string | undefined;
  readonly writeDocs: boolean;
  readonly versus: string | undefined;
  /** The commit to compare with. */
  readonly versusCommit: string | undefined;
  /** The nodes of each compared cluster; 1 for single servers. */
  readonly nodes: number;
  readonly help: boolean;
}

/** Parses the arguments. Throws an error with a sentence for an invalid one. */
export function readOptions(parameters: readonly string[]): BenchOptions {
  const { values, positionals, tokens } = parseArgs({
    tokens: true,
    args: [...parameters],
    allowPositionals: true,
    options: {
      quick: { type: 'boolean', default: false },
      published: { type: 'boolean', default: false },
      resume: { type: 'boolean', default: false },
      pairs: { type: 'string' },
      seconds: { type: 'string' },
      minutes: { type: 'string' },
      partitions: { type: 'string' },
      gigabytes: { type: 'string' },
      'round-trip': { type: 'string' },
      only: { type: 'string', default: '' },
      json: { type: 'string' },
      'write-docs': { type: 'boolean', default: false },
      vs: { type: 'string' },
      'vs-commit': { type: 'string' },
      nodes: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  });
  checkCombination(tokens.flatMap((token) => (token.kind === 'option' ? [token.name] : [])));
  const { quick, 'round-trip': roundTrip } = values;
  return {
    names: positionals,
    quick,
    published: values.published,
    resume: values.resume,
    pairs: numberOf('pairs', values.pairs, quick ? 1 : 5, 1),
    seconds: numberOf('seconds', values.seconds, quick ? 0.2 : 2, 0.05),
    minutes: numberOf('minutes', values.minutes, quick ? 0.1 : 30, 0.05),
    partitions: numberOf('partitions', values.partitions, quick ? 200 : 10_000, 1),
    gigabytes: numberOf('gigabytes', values.gigabytes, 1, 0.001),
    roundTripMs: roundTrip === undefined ? undefined : numberOf('round-trip', roundTrip, 0, 0),
    only: values.only,
    json: values.json,
    writeDocs: values['write-docs'],
    versus: values.vs,
    versusCommit: values['vs-commit'],
    nodes: numberOf('nodes', values.nodes, 1, 1),
    help: values.help,
  };
}

function checkCombination(given: readonly string[]): void {
  const other = given.find((name) => !['published', 'write-docs', 'resume', 'quick', 'help'].includes(name));
  if (given.includes('published') && other !== undefined)
    throw new Error(`--published takes no --${other}: each set has its options in bench/report/sets.ts`);
  if (given.includes('write-docs') && !given.includes('published'))
    throw new Error('--write-docs stores only published sets: run --published --write-docs [set …]');
  if (given.includes('write-docs') && given.includes('quick'))
    throw new Error('--write-docs does not store the meaningless figures of --quick: leave one of them out');
  if (given.includes('resume') && !given.includes('write-docs'))
    throw new Error('--resume continues a run that stores its figures: add --published --write-docs');
}

function numberOf(name: string, text: string | undefined, otherwise: number, least: number): number {
  if (text === undefined) return otherwise;
  const value = Number(text);
  if (!(value >= least)) throw new Error(`--${name} is ${text}; it must be a number of at least ${least}`);
  return value;
}

/** Whether a case is selected. */
export const isChosen = ({ only }: BenchOptions, label: string): boolean => label.includes(only);

/** The output of `--help` without the list of scenarios. */
export const usage = `npm run bench -- [options] [scenario …]

  --quick            tiny sizes: tests that everything runs; its figures are meaningless
  --published        all sets of docs/performance, or the named ones, each with its own options; about an hour
  --write-docs       with --published: stores each set in bench/figures and generates the pages
  --resume           with --write-docs: leaves out the sets that are stored for the current commit
  --pairs N          pairs that count, after one that does not (default 5)
  --seconds N        seconds of one measurement (default 2)
  --partitions N     for failover (default 10000)
  --minutes N        for soak-parts (default 30)
  --gigabytes N      what kcat sends of records of 1 KiB, and 3 million records of 100 B each (default 1)
  --round-trip N     milliseconds between the sites of standby (default 50), and the nodes of distant-nodes (default 30)
  --only TEXT        only cases whose line of progress contains this text
  --json FILE        writes everything that was measured
  --vs kafka         beside Apache Kafka, which is fetched from Maven Central; needs java, mvn and kcat; all of it, or the
                     named parts: throughput, deployed, reads, many-partitions, isolation, groups, start, tls, shares,
                     transactions
  --nodes 3          with --vs kafka: three nodes of each, three replicas, acks=all; all of it, or the named parts:
                     production, latency, stall, many-services
  --vs-commit REV    beside another commit of Ottla, with default settings: 512 MB for each case, one node and three;
                     needs kcat, and takes about a quarter of an hour; all of it, or the named parts: commit, replicated-writes,
                     steady-writes, distant-nodes, many-services, sdk-calls, deployed, sdk-zstd-tls, streams-cpu
  --vs etcd          the metadata quorum beside etcd (Debian package etcd-server; its own client where there is Go)
  --help             this text

Environment: OTTLA_BENCH_DIR is where data lies (default: the system's folder for temporary files).`;
