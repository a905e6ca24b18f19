/**
 * The tests that every connector must pass. They work with any test runner:
 * `for (const { name, run } of sourceContract(connector, setUp)) test(name, run)`.
 */
import { deepStrictEqual, ok } from 'node:assert';
import { harnessWaitMsMax } from '../limits.ts';
import { createPluginContext } from '../main.ts';
import { configOf, parseConfig } from '../parse-config.ts';
import type { SinkConnector, SourceConnector } from '../plugin.ts';
import type { ConnectRecord } from '../record.ts';
import type { RawConfig } from '../settings.ts';
import { SinkHarness } from './sink-harness.ts';
import { type HarnessOptions, SourceHarness } from './source-harness.ts';

export interface ContractCase {
  readonly name: string;
  readonly run: () => Promise<void>;
}

/** An empty table, directory or the like, for one case. */
export interface Fixture extends HarnessOptions {
  readonly config: RawConfig;
  tearDown?(): void | Promise<void>;
}

export interface SourceFixture extends Fixture {
  /** Adds one item for each id to the other system. Ids are positive and ascending. */
  write(ids: readonly number[]): void | Promise<void>;
  /** The id of a record; undefined for a record that the test should skip. */
  idOf(record: ConnectRecord): number | undefined;
  /** Whether a restart may repeat records. */
  readonly atLeastOnce?: boolean;
}

export interface SinkFixture extends Fixture {
  recordOf(id: number): ConnectRecord;
  /** The ids in the other system, in any order, with duplicates. */
  stored(): readonly number[] | Promise<readonly number[]>;
  /** Whether a restart may repeat records. */
  readonly atLeastOnce?: boolean;
}

type Cases<Harness, Used> = Record<string, (harness: Harness, fixture: Used) => Promise<void>>;

/** The tests that every source connector must pass. */
export function sourceContract(
  connector: SourceConnector,
  setUp: () => SourceFixture | Promise<SourceFixture>,
): ContractCase[] {
  const cases: Cases<SourceHarness, SourceFixture> = {
    'declares its settings and passes its check': (_harness, fixture) => checkDeclaration(connector, fixture),
    'reads old and new items, and continues after a stop': async (harness, fixture) => {
      await fixture.write(range(1, 20));
      await harness.start();
      await readTo(20, harness, fixture);
      await fixture.write(range(21, 30));
      await readTo(30, harness, fixture);
      await harness.stop();
      await fixture.write(range(31, 40));
      await harness.start();
      await readTo(40, harness, fixture);
    },
    'reads again what was not committed': async (harness, fixture) => {
      await fixture.write(range(1, 10));
      await harness.start();
      await readTo(10, harness, fixture);
      await fixture.write(range(11, 20));
      await pollRecords(harness);
      await harness.stop();
      await harness.start();
      await readTo(20, harness, fixture);
    },
    'continues behind a commit that was not acknowledged': async (harness, fixture) => {
      await fixture.write(range(1, 10));
      await harness.start();
      await pollRecords(harness);
      await harness.commit({ acknowledge: false });
      await harness.stop();
      await fixture.write(range(11, 20));
      await harness.start();
      await readTo(20, harness, fixture);
    },
  };
  return casesOf(connector.name, cases, setUp, (fixture) => new SourceHarness(connector, fixture.config, fixture));
}

/** The tests that every sink connector must pass. */
export function sinkContract(
  connector: SinkConnector,
  setUp: () => SinkFixture | Promise<SinkFixture>,
): ContractCase[] {
  const cases: Cases<SinkHarness, SinkFixture> = {
    'declares its settings and passes its check': (_harness, fixture) => checkDeclaration(connector, fixture),
    'stores all records across a rebalance and a stop': async (harness, fixture) => {
      await harness.start();
      await deliver(range(1, 20), harness, fixture);
      await harness.revoke();
      await deliver(range(21, 30), harness, fixture);
      await harness.stop();
      expectIds(await fixture.stored(), 30, false);
      deepStrictEqual(committedCount(harness), 30, 'the offsets of stored records are committed');
    },
    'allows no commit of records that a crash loses': async (harness, fixture) => {
      await harness.start();
      await deliver(range(1, 20), harness, fixture);
      await harness.flush();
      await harness.crash();
      ok(new Set(await fixture.stored()).size >= committedCount(harness), 'committed records are stored');
      await harness.start();
      await deliver(range(21, 30), harness, fixture);
      await harness.stop();
      expectIds(await fixture.stored(), 30, fixture.atLeastOnce);
    },
    'keeps its guarantee if a commit is lost': async (harness, fixture) => {
      await harness.start();
      await deliver(range(1, 20), harness, fixture);
      await harness.flush({ closing: true, commit: false });
      await harness.crash();
      await harness.start();
      await deliver(range(21, 30), harness, fixture);
      await harness.stop();
      expectIds(await fixture.stored(), 30, fixture.atLeastOnce);
    },
  };
  return casesOf(connector.name, cases, setUp, (fixture) => new SinkHarness(connector, fixture.config, fixture));
}

function casesOf<Harness extends { stop(): Promise<void> }, Used extends Fixture>(
  connector: string,
  cases: Cases<Harness, Used>,
  setUp: () => Used | Promise<Used>,
  harnessOf: (fixture: Used) => Harness,
): ContractCase[] {
  return Object.entries(cases).map(([name, body]) => ({
    name: `${connector} ${name}`,
    run: async () => {
      const fixture = await setUp();
      const harness = harnessOf(fixture);
      try {
        await body(harness, fixture);
      } finally {
        await harness.stop().finally(() => fixture.tearDown?.());
      }
    },
  }));
}

async function checkDeclaration(connector: SourceConnector | SinkConnector, fixture: Fixture): Promise<void> {
  for (const [name, { doc, type, secret }] of Object.entries(connector.settings)) {
    ok(doc !== '', `${name} is documented`);
    ok(!/password$|secret$/i.test(name) || type === 'password' || secret, `${name} is declared as a password`);
  }
  const context = createPluginContext(fixture);
  const { problems } = parseConfig(connector, { ...fixture.config, 'no.such.key': '1' }, context);
  deepStrictEqual(
    problems.map(({ setting }) => setting),
    ['no.such.key'],
  );
  const findings = (await connector.check?.(configOf(connector, fixture.config, context), context)) ?? [];
  deepStrictEqual(
    findings.filter(({ level }) => level === 'error'),
    [],
  );
}

async function readTo(last: number, harness: SourceHarness, fixture: SourceFixture): Promise<void> {
  const ids = (): number[] => harness.records.flatMap((record) => fixture.idOf(record) ?? []);
  await harness.readUntil(() => ids().includes(last) && new Set(ids()).size >= last);
  expectIds(ids(), last, fixture.atLeastOnce);
}

/** Polls until a batch has records, and leaves that batch uncommitted. */
async function pollRecords(harness: SourceHarness): Promise<void> {
  const { clock } = createPluginContext();
  const deadlineMs = clock.monotonicMs() + harnessWaitMsMax;
  while ((await harness.poll()).records.length === 0) {
    ok(clock.monotonicMs() < deadlineMs, 'the source returns the new items');
    await harness.commit();
  }
}

async function deliver(ids: readonly number[], harness: SinkHarness, fixture: SinkFixture): Promise<void> {
  harness.append(ids.map((id) => ({ partition: id % 2, ...fixture.recordOf(id) })));
  await harness.deliver();
}

function committedCount(harness: SinkHarness): number {
  return harness.offsets.reduce((sum, { offset }) => sum + offset, 0);
}

function expectIds(ids: readonly number[], last: number, mayRepeat = false): void {
  deepStrictEqual(
    [...(mayRepeat ? new Set(ids) : ids)].sort((one, other) => one - other),
    range(1, last),
  );
}

function range(first: number, last: number): number[] {
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}
