/** Groups differences by kind. Reports the number of each kind, with one example and the command that repeats it. */
import type { Evaluated } from './allowed.ts';
import type { Finding } from './history.ts';
import type { Outcome } from './peer.ts';

interface Kind {
  readonly title: string;
  readonly example: Finding;
  readonly versions: Set<number>;
  count: number;
}

const textMax = 700;
const progressRequests = 2_000;

export class Report {
  readonly #kinds = new Map<string, Kind>();
  readonly #requests = new Map<string, number>();
  /** Differences that did not occur again when their history was repeated. */
  readonly #once: string[] = [];
  #explained = 0;

  /** The number of requests to each broker. */
  get requests(): number {
    return [...this.#requests.values()].reduce((sum, count) => sum + count, 0);
  }

  /** Adds a history. Of its unexplained differences, only those count that occurred again. */
  take({ requests, unexplained, explained }: Evaluated, cameAgain: ReadonlySet<string>): void {
    const before = this.requests;
    for (const [api, count] of requests) this.#requests.set(api, (this.#requests.get(api) ?? 0) + count);
    if (Math.floor(before / progressRequests) < Math.floor(this.requests / progressRequests))
      console.log(`${this.requests} requests, ${this.#kinds.size} kinds of differences that are not listed`);
    this.#explained += explained;
    for (const { title, finding } of unexplained) {
      if (!cameAgain.has(title)) {
        this.#once.push(`${title} (seed ${finding.seed})`);
        continue;
      }
      if (!this.#kinds.has(title)) console.log(`not listed: ${title} (seed ${finding.seed})`);
      const kind = this.#kinds.get(title) ?? { title, example: finding, versions: new Set<number>(), count: 0 };
      kind.count += 1;
      kind.versions.add(finding.version);
      this.#kinds.set(title, kind);
    }
  }

  print(): void {
    const counts = [...this.#requests].sort(([, one], [, other]) => other - one);
    console.log(`requests to each broker: ${this.requests} (${counts.map(([api, n]) => `${api} ${n}`).join(', ')})`);
    console.log(`differences: ${this.#explained} listed, ${this.#kinds.size} kinds that are not`);
    for (const title of this.#once) console.log(`came once and not again: ${title}`);
  }

  /** One text for each kind of difference, the most frequent first. */
  problems(suite: string): string[] {
    return [...this.#kinds.values()].sort((one, other) => other.count - one.count).map((kind) => textOf(kind, suite));
  }
}

function textOf({ title, example, versions, count }: Kind, suite: string): string {
  const { seed, step, version, request, outcomes } = example;
  const [kafka, ottla] = outcomes;
  return [
    `${title} (${count} times, versions ${[...versions].sort((one, other) => one - other).join(' ')})`,
    `  request ${step} of seed ${seed}, version ${version}: ${shortJson(request)}`,
    `  Kafka: ${shortOutcome(kafka)}`,
    `  Ottla: ${shortOutcome(ottla)}`,
    `  again: OTTLA_E2E_SEED=${seed} OTTLA_E2E_SIZE=small npm run e2e -- ${suite}.test`,
  ].join('\n');
}

function shortOutcome(outcome: Outcome): string {
  return outcome.kind === 'responded' ? shortJson(outcome.response) : JSON.stringify(outcome);
}

function shortJson(value: unknown): string {
  const text = JSON.stringify(value, (_name, below: unknown) => {
    if (below instanceof Uint8Array) return `${below.length} bytes`;
    // Buffers are already converted to JSON here.
    return isBufferJson(below) ? `${below.data.length} bytes` : below;
  });
  return text.length > textMax ? `${text.slice(0, textMax)}…` : text;
}

function isBufferJson(value: unknown): value is { readonly data: readonly number[] } {
  return typeof value === 'object' && value !== null && 'type' in value && value.type === 'Buffer' && 'data' in value;
}
