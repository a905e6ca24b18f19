/** What an operator's monitoring collects during the run: the report, the resources of each process, and the logs of the nodes. */
import { readdirSync } from 'node:fs';
import type { RunningNode } from '../../support/node-process.ts';
import { childrenOf, readOrNothing, residentBytesOf } from '../../support/process-stat.ts';
import type { Session } from '../../support/programs/postgres.ts';
import { sleep } from '../../support/wait.ts';
import type { Stage, Warning } from './stage.ts';

const reportPollMs = 200;
const samplePauseMs = 5_000;
/** Node's own warnings, such as that about too many listeners, have no time. */
const warningLine = /^\{"level":"(?:warn|error)","time":"([^"]+)".*\}$|^\(node:\d+\) .*\n/gm;

export interface Sample {
  readonly atMs: number;
  /** The resident memory without `stateMebibytes`. */
  readonly mebibytes: number;
  /** The pages of a stream's state file that are mapped. They belong to the page cache, and the state grows with each sale. */
  readonly stateMebibytes: number;
  readonly descriptors: number;
}

export class Watch {
  /** For each country, when the report first counted its 1st, 2nd, … sale. */
  readonly reportedMs = new Map<string, number[]>();
  /** By the id of the process. A child has its own entry, because a node starts its HTTP process only at the first request. */
  readonly lives = new Map<number, { readonly name: string; readonly samples: Sample[] }>();
  readonly #stage: Stage;
  readonly #nodes = new Map<RunningNode, string>();
  /** `output()` has only the end of a log, so its lines are collected on the way. */
  readonly #nodeLines = new Map<string, Warning>();

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  async run(signal: AbortSignal): Promise<void> {
    let session: Session | undefined;
    let sampledMs = 0;
    while (!signal.aborted) {
      await sleep(reportPollMs);
      try {
        session ??= await this.#stage.postgres.session();
        for (const { country, sales } of await session.query<ReportRow>('select * from report')) {
          const times = this.reportedMs.get(country) ?? [];
          while (times.length < Number(sales)) times.push(Date.now());
          this.reportedMs.set(country, times);
        }
      } catch {
        // PostgreSQL is restarting.
        session = undefined;
      }
      if (Date.now() < sampledMs + samplePauseMs) continue;
      sampledMs = Date.now();
      this.#sample();
      this.#readNodeLogs();
    }
    await session?.close();
  }

  /** Those of all processes, in the order of time. */
  warnings(): Warning[] {
    this.#readNodeLogs();
    return [...this.#stage.warnings, ...this.#nodeLines.values()].sort((one, other) => one.atMs - other.atMs);
  }

  #readNodeLogs(): void {
    for (const { id, node } of this.#stage.cluster.members) if (node !== undefined) this.#nodes.set(node, `node ${id}`);
    for (const [node, source] of this.#nodes)
      for (const [text, time] of node.output().matchAll(warningLine))
        if (!this.#nodeLines.has(source + text))
          this.#nodeLines.set(source + text, {
            source,
            text,
            atMs: time === undefined ? Date.now() : Date.parse(time),
          });
  }

  #sample(): void {
    const { cluster, shops, connect } = this.#stage;
    const nodes = cluster.members.map(({ id, node }) => ({ name: `node ${id}`, pid: node?.pid }));
    for (const { name, pid } of [...nodes, ...shops, connect]) {
      if (pid === undefined) continue;
      this.#sampleProcess(name, pid);
      for (const child of childrenOf(pid)) this.#sampleProcess(`child of ${name}`, child);
    }
  }

  #sampleProcess(name: string, pid: number): void {
    const life = this.lives.get(pid) ?? { name, samples: [] };
    const stateMebibytes = mappedStateBytesOf(pid) / 2 ** 20;
    const mebibytes = residentBytesOf(pid) / 2 ** 20 - stateMebibytes;
    life.samples.push({ atMs: Date.now(), mebibytes, stateMebibytes, descriptors: descriptorsOf(pid) });
    this.lives.set(pid, life);
  }
}

export interface ReportRow {
  readonly country: string;
  readonly sales: string;
}

function mappedStateBytesOf(pid: number): number {
  const mappings = readOrNothing(`/proc/${pid}/smaps`).matchAll(/\/state\.mdb\n(?:.*\n)*?Rss:\s+(\d+) kB/g);
  return [...mappings].reduce((sum, [, kibibytes]) => sum + 1024 * Number(kibibytes), 0);
}

function descriptorsOf(pid: number): number {
  try {
    return readdirSync(`/proc/${pid}/fd`).length;
  } catch {
    // The process has just ended.
    return 0;
  }
}
