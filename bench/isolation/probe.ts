/** The latency of small synced writes while a server does other work. */
import { atPercentile, type Percentiles } from '../lib/latencies.ts';
import { sleep } from '../lib/pace.ts';
import { prepareBatch } from '../lib/prepared-batches.ts';
import { produceFrame } from '../lib/produce-frames.ts';
import type { Program } from '../lib/programs.ts';
import { ratiosOf, spreadOf } from '../lib/statistics.ts';
import type { AwaitedWritesCall } from '../loads/awaited-writes.ts';
import type { Measure, Table } from '../report/result.ts';
import { spreadText } from '../report/text.ts';
import { type Candidate, makeTopic, syncConfigs } from '../versus/candidate.ts';
import { sendRepeatedly } from './writes.ts';

interface Sample {
  readonly p50: number;
  readonly p99: number;
  readonly longest: number;
  readonly seconds: number;
}

const topic = 'awaited';

export class Probe {
  readonly server: Candidate;
  /** One for each round, by the name of the work. */
  readonly samples = new Map<string, Sample[]>();
  readonly #writer: Program;
  readonly #secondsMin: number;

  /** `writer` runs `loads/awaited-writes.ts`. */
  constructor(server: Candidate, writer: Program, secondsMin: number) {
    this.server = server;
    this.#writer = writer;
    this.#secondsMin = secondsMin;
  }

  /** Creates the topic, and writes until the server has compiled this path. */
  async warmUp(writes: number): Promise<void> {
    await makeTopic(this.server, topic, syncConfigs(this.server, true));
    await sendRepeatedly(this.server, [produceFrame(topic, [0], -1, prepareBatch(1, 200).bytes)], writes);
  }

  async during(name: string, work: () => Promise<unknown>): Promise<void> {
    await this.#writer.call({ kind: 'start', port: this.server.port, topic } satisfies AwaitedWritesCall);
    const startMs = performance.now();
    const [endMs] = await Promise.all([work().then(() => performance.now()), sleep(this.#secondsMin * 1000)]);
    const found = await this.#writer.call<Percentiles>({ kind: 'stop' } satisfies AwaitedWritesCall);
    const sample = {
      p50: atPercentile(found, 50),
      p99: atPercentile(found, 99),
      longest: atPercentile(found, 100),
      seconds: (endMs - startMs) / 1000,
    };
    this.samples.set(name, [...(this.samples.get(name) ?? []), sample]);
  }

  values(name: string, part: keyof Sample = 'p99'): number[] {
    return (this.samples.get(name) ?? []).map((sample) => sample[part]);
  }

  /** The ratio of each round's p99 to that of `others`. */
  compared(name: string, others: readonly number[], unit: string, wanted: string): Measure {
    return { name: `p99 of small synced writes, ${name}`, unit, value: ratiosOf(this.values(name), others), wanted };
  }

  table(): Table {
    const parts = ['p50', 'p99', 'longest', 'seconds'] as const;
    return {
      title: `Small synced writes to ${this.server.name} during other work`,
      columns: ['work', 'p50, ms', 'p99, ms', 'longest, ms', 'the work takes, s'],
      rows: [...this.samples.keys()].map((name) => [
        name,
        ...parts.map((part) => spreadText(spreadOf(this.values(name, part)))),
      ]),
    };
  }
}
