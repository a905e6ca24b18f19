/** A campaign runs random seeds of many subjects for a given time. It gives each subject equal time, and collects the failures. */
import type { Violation } from '../checkers/violation.ts';

/** A scenario, or a set of generated tests. */
export interface Subject {
  readonly name: string;
  /** For seeds that take minutes: the first one starts when every other subject has had this much time. */
  readonly startsAfterMs?: number;
  /** The shell command that repeats a seed. */
  commandOf(seed: number): string;
  /** Runs a seed for the worker with this number. A crash or a hang is a violation too. */
  run(seed: number, worker: number): Promise<readonly Violation[]>;
}

export interface CampaignOptions {
  readonly commit: string;
  readonly workers: number;
  /** No further seed starts after this time, or after this many seeds. */
  readonly durationMs: number;
  readonly seedsMax: number;
  readonly drawSeed: () => number;
  readonly nowMs: () => number;
  readonly print: (line: string) => void;
}

export class Campaign {
  readonly #options: CampaignOptions;
  readonly #startedMs: number;
  readonly #tallies: { readonly subject: Subject; seeds: number; running: number; failed: number; usedMs: number }[];
  readonly #failuresByCheck = new Map<string, string[]>();

  constructor(subjects: readonly Subject[], options: CampaignOptions) {
    this.#options = options;
    this.#startedMs = options.nowMs();
    this.#tallies = subjects.map((subject) => ({ subject, seeds: 0, running: 0, failed: 0, usedMs: 0 }));
  }

  get hasFailed(): boolean {
    return this.#failuresByCheck.size > 0;
  }

  async run(): Promise<void> {
    await Promise.all(Array.from({ length: this.#options.workers }, (_, worker) => this.#work(worker)));
  }

  progress(): string {
    const minutes = (this.#options.nowMs() - this.#startedMs) / 60_000;
    return `${this.#total('seeds')} seeds in ${minutes.toFixed(1)} min, ${this.#total('failed')} failed`;
  }

  report(): string {
    const rows = this.#tallies.map(({ subject, seeds, failed, usedMs }) => {
      const rate = seeds === 0 ? '' : `, ${((1000 * seeds) / usedMs).toPrecision(3)} seeds/s`;
      return `${subject.name.padEnd(18)}${String(seeds).padStart(7)} seeds, ${failed} failed${rate}`;
    });
    const failures = [...this.#failuresByCheck].flatMap(([check, seeds]) => [
      '',
      `${check} (${seeds.length})`,
      ...seeds,
    ]);
    return ['', ...rows, ...failures, '', `${this.#options.commit}: ${this.progress()}`].join('\n');
  }

  async #work(worker: number): Promise<void> {
    const { commit, durationMs, seedsMax, drawSeed, nowMs, print } = this.#options;
    while (nowMs() - this.#startedMs < durationMs && this.#total('seeds') + this.#total('running') < seedsMax) {
      const tally = this.#tallies.reduce((least, one) => (chargedMs(one) < chargedMs(least) ? one : least));
      const seed = drawSeed();
      const startedMs = nowMs();
      tally.running += 1;
      const [violation] = await tally.subject.run(seed, worker);
      tally.running -= 1;
      tally.seeds += 1;
      tally.usedMs += nowMs() - startedMs;
      if (violation === undefined) continue;
      tally.failed += 1;
      const check = `${tally.subject.name}: ${violation.invariant}`;
      const failure = `  at ${commit}: ${tally.subject.commandOf(seed)}\n    ${violation.message.replaceAll('\n', '\n    ')}`;
      this.#failuresByCheck.getOrInsert(check, []).push(failure);
      print(`FAILED ${check}\n${failure}`);
    }
  }

  #total(field: 'seeds' | 'running' | 'failed'): number {
    return this.#tallies.reduce((sum, tally) => sum + tally[field], 0);
  }
}

/** The time that a subject has used; the lowest goes next. Running seeds are estimated, or all workers would pick the same subject. */
function chargedMs(tally: { subject: Subject; seeds: number; running: number; usedMs: number }): number {
  const { subject, seeds, running, usedMs } = tally;
  const { startsAfterMs = 0 } = subject;
  return seeds === 0 ? startsAfterMs + running * (startsAfterMs + 1000) : usedMs + (running * usedMs) / seeds;
}
