/** Three queries of page views in both libraries: on a backlog, with live traffic, and after a kill. Then `mapAsync` in Ottla alone. */
import { compilerSecondsOf, cpuSecondsOf, forgetPeak, peakBytesOf } from '../../test-e2e/support/process-stat.ts';
import type { BenchNode } from '../lib/nodes.ts';
import { ratiosOf, spreadOf } from '../lib/statistics.ts';
import type { Measure } from '../report/result.ts';
import type { BenchContext } from '../scenarios/scenario.ts';
import { createTopics, type Engine, ourCommand, whenDone, withEngine, write } from './engines.ts';
import { LiveApplication, partitions } from './live.ts';
import { type Query, Results, Views } from './views.ts';

export const labels = { map: 'filter and map', count: 'count by page and minute', join: 'join with a table' } as const;
export const queries = ['map', 'count', 'join'] as const;
/** With its defaults, the JVM would take a quarter of the machine's memory, and a collector for many cores. */
const javaFlags = ['-Xmx512m', '-XX:+UseSerialGC'];

type Side = 'ottla' | 'kafka';

interface Setup extends BenchContext {
  readonly node: BenchNode;
  readonly engines: Readonly<Record<Side, Engine>>;
  readonly users: number;
  readonly figures: Figures;
}

export async function measurePageViews(
  node: BenchNode,
  java: readonly string[],
  context: BenchContext,
): Promise<Measure[]> {
  const users = context.options.quick ? 1_000 : 50_000;
  const views = await writeBacklog(node, users);
  return withEngine(ourCommand(node), async (ottla) => {
    const figures = new Figures();
    const calls = await withEngine(java.toSpliced(1, 0, ...javaFlags), async (kafka) => {
      const setup = { ...context, node, engines: { ottla, kafka }, users, figures };
      await measureBacklogs(setup, views);
      const own = [...(await measureCalls(setup, 'call')), ...(await measureCalls(setup, 'joinAndCall'))];
      for (const side of ['ottla', 'kafka'] as const) await measureLive(setup, side);
      return own;
    });
    return [...figures.measures(), ...calls];
  });
}

/** Writes the table of the users, and four views for each of them. */
export async function writeBacklog(node: BenchNode, users: number): Promise<Views> {
  const views = new Views('views', users);
  const startMs = Date.now() - 600_000;
  await createTopics(node, partitions, 'users', views.topic);
  await write(node, 'users', users, (id) => ({
    key: `user-${id}`,
    timestamp: startMs - 1,
    value: JSON.stringify({ name: `Name ${id}`, country: 'CZ' }),
  }));
  await write(node, views.topic, 4 * users, (id) => views.next(startMs + Math.floor((id * 30_000) / users)));
  return views;
}

/** Runs one query as a new application, and checks its results unless it is a warm-up. */
export async function runBacklog(
  node: BenchNode,
  engine: Engine,
  views: Views,
  { application, query, isWarmUp }: { application: string; query: Query; isWarmUp: boolean },
): Promise<{ readonly rate: number; readonly cpuUs: number }> {
  const usedSeconds = (): number => cpuSecondsOf(engine.pid) - compilerSecondsOf(engine.pid);
  await createTopics(node, partitions, `${application}.${query}`);
  await engine.ask(`${query} ${application} ${views.topic}`);
  const beforeSeconds = usedSeconds();
  const beforeMs = performance.now();
  await whenDone(node, engine, { application, inputs: [views.topic] });
  const rate = (1e3 * views.count) / (performance.now() - beforeMs);
  const cpuUs = (1e6 * (usedSeconds() - beforeSeconds)) / views.count;
  await engine.ask('close');
  if (!isWarmUp) await (await Results.follow(node, application, query, views)).finish();
  return { rate, cpuUs };
}

/** The first round only warms the processes. */
async function measureBacklogs({ node, engines, options, progress, figures }: Setup, views: Views): Promise<void> {
  for (let round = options.quick ? 1 : 0; round <= options.pairs; round += 1) {
    for (const { pid } of Object.values(engines)) forgetPeak(pid);
    for (const query of queries)
      for (const side of ['ottla', 'kafka'] as const) {
        const application = `${side}-${query}-${round}`;
        progress(application);
        const isWarmUp = round === 0;
        const { rate, cpuUs } = await runBacklog(node, engines[side], views, { application, query, isWarmUp });
        if (isWarmUp) continue;
        figures.add(`${labels[query]}: rate on a backlog`, 'records/s', side, rate);
        figures.add(`${labels[query]}: CPU per record`, 'µs', side, cpuUs);
      }
    for (const side of round === 0 ? [] : (['ottla', 'kafka'] as const))
      figures.add('peak memory on the backlogs', 'MiB', side, peakBytesOf(engines[side].pid) / 2 ** 20);
  }
}

/** A restart leaves a cold process, so all delays are measured before the first kill. */
async function measureLive({ node, engines, options, progress, users, figures }: Setup, side: Side): Promise<void> {
  progress(`${side}, live`);
  const live = await LiveApplication.start(node, engines[side], { name: `${side}-live`, queries, users, rate: 100 });
  await live.observe(options.quick ? 0.5 : 2);
  for (let pair = 0; pair < options.pairs; pair += 1) {
    const period = await live.observe(options.quick ? 0.5 : 3);
    for (const query of ['join', 'count'] as const)
      for (const percent of [50, 99])
        figures.add(`${labels[query]}: live delay, p${percent}`, 'ms', side, period.delayMs(query, percent));
  }
  for (let pair = 0; pair < options.pairs; pair += 1)
    figures.add('gap in the output after `kill -9` and a restart', 'ms', side, await live.gapAfterKill());
  await live.finish();
}

async function measureCalls(setup: Setup, query: 'call' | 'joinAndCall'): Promise<Measure[]> {
  const { node, engines, options, progress, users } = setup;
  const label = `\`mapAsync\`${query === 'call' ? '' : ' after a join'} at 1,000 records/s`;
  progress(label);
  const live = await LiveApplication.start(node, engines.ottla, { name: query, queries: [query], users, rate: 1_000 });
  const period = await live.observe(options.quick ? 1 : 15);
  await live.finish();
  return [
    { name: `${label}: delay, p50`, unit: 'ms', value: spreadOf([period.delayMs(query, 50)]) },
    { name: `${label}: delay, p99`, unit: 'ms', value: spreadOf([period.delayMs(query, 99)]) },
    { name: `${label}: rate`, unit: 'records/s', value: spreadOf([period.rate(query)]), wanted: '>= 980' },
  ];
}

/** The values of both sides, by the name of the figure. */
class Figures {
  readonly #all = new Map<string, Record<Side, number[]> & { readonly unit: string }>();

  add(name: string, unit: string, side: Side, value: number): void {
    const figure = this.#all.get(name) ?? { unit, ottla: [], kafka: [] };
    figure[side].push(value);
    this.#all.set(name, figure);
  }

  measures(): Measure[] {
    return [...this.#all].flatMap(([name, { unit, ottla, kafka }]): Measure[] => [
      { name: `${name}, Ottla`, unit, value: spreadOf(ottla), ...(name.startsWith('gap') && { wanted: '<= 3000' }) },
      { name: `${name}, Kafka Streams`, unit, value: spreadOf(kafka) },
      { name: `${name}, Ottla to Kafka Streams`, unit: 'times', value: ratiosOf(ottla, kafka) },
    ]);
  }
}
