/** Judges the delays, the logs and the resources of a run, and prints them. */
import { expect } from 'vitest';
import { type Journey, legs } from './accounts.ts';
import { badCountry } from './buyers.ts';
import type { Warning } from './stage.ts';
import type { Sample, Watch } from './watch.ts';

/** A job's lock and the longest pause between two starts of a connector are 30 s each, and a backlog follows. */
const recoveryMsMax = 60_000;
/** Retries and reconnections still log for a moment after the last delayed order. */
const echoMs = 5_000;
const healthyDelayMsMax = 10_000;
/** Heaps and caches fill during this time. */
const warmUpMs = 120_000;
const trendMsMin = 180_000;
/** The timetable of the faults spares these in the second half. */
const longLived = ['node 3', 'shop 2', 'Connect'];

export interface Outage {
  readonly name: string;
  readonly beganMs: number;
  /** When all processes ran again. */
  readonly endedMs: number;
}

/** The spans of a run alternate between healthy ones and those of a fault. */
export interface Span {
  readonly fault: string | undefined;
  readonly fromMs: number;
  readonly toMs: number;
}

/**
 * The span of a fault lasts until each order from before its end is through, and the next one too. After a fault in a pause of the
 * traffic, only that order shows a sink that its connection is broken. The journeys are sorted by their start.
 */
export function spansOf(outages: readonly Outage[], journeys: readonly Journey[], startMs: number): Span[] {
  const spans: Span[] = [];
  let fromMs = startMs;
  for (const { name, beganMs, endedMs } of outages) {
    const earlier = journeys.filter((journey) => journey.beganMs <= endedMs).length;
    const recoveredMs = journeys
      .slice(0, earlier + 1)
      .reduce((latest, journey) => Math.max(latest, doneMsOf(journey)), endedMs);
    expect.soft(recoveredMs - endedMs, `the milliseconds of the recovery from: ${name}`).toBeLessThan(recoveryMsMax);
    if (fromMs < beganMs) spans.push({ fault: undefined, fromMs, toMs: beganMs });
    fromMs = recoveredMs + echoMs;
    spans.push({ fault: name, fromMs: beganMs, toMs: fromMs });
  }
  return [...spans, { fault: undefined, fromMs, toMs: Infinity }];
}

const doneMsOf = ({ beganMs, delaysMs }: Journey): number => beganMs + Math.max(0, ...Object.values(delaysMs));

/** Each healthy span is compared with the first, which finds a delay that stays after a fault, and one that grows slowly. */
export function judgeDelays(spans: readonly Span[], journeys: readonly Journey[]): void {
  const startMs = spans[0]!.fromMs;
  const rows: object[] = [];
  const firstMediansMs = new Map<string, number>();
  // An order that a fault has caught on its way belongs to that fault.
  const spanOf = (journey: Journey): Span | undefined =>
    spans.find(
      ({ fault, fromMs, toMs }) => fault !== undefined && journey.beganMs < toMs && doneMsOf(journey) >= fromMs,
    ) ?? spanAt(spans, journey.beganMs);
  for (const span of spans) {
    const own = journeys.filter((journey) => spanOf(journey) === span);
    const from = clock(span.fromMs - startMs);
    const cells = legs.map((leg) => {
      const delaysMs = own.flatMap((journey) => journey.delaysMs[leg] ?? []);
      if (delaysMs.length === 0) return [leg, ''];
      const medianMs = median(delaysMs);
      const longestMs = delaysMs.reduce((one, other) => Math.max(one, other));
      if (span.fault === undefined) {
        const firstMs = firstMediansMs.get(leg) ?? medianMs;
        firstMediansMs.set(leg, firstMs);
        expect.soft(medianMs, `the median delay of the ${leg} from ${from}`).toBeLessThan(1.5 * firstMs + 250);
        expect.soft(longestMs, `the longest delay of the ${leg} from ${from}`).toBeLessThan(healthyDelayMsMax);
      }
      return [leg, `${medianMs} / ${longestMs}`];
    });
    const seconds = span.toMs === Infinity ? '' : Math.round((span.toMs - span.fromMs) / 1000);
    rows.push({ from, seconds, span: span.fault ?? 'healthy', orders: own.length, ...Object.fromEntries(cells) });
  }
  console.log('The median and the longest delay, in milliseconds:');
  console.table(rows);
}

/** `warnings` includes the failed requests. Prints the first line of each kind in each span. */
export function judgeLogs(spans: readonly Span[], warnings: readonly Warning[]): void {
  const startMs = spans[0]!.fromMs;
  const lineOf = ({ source, atMs, text }: Warning): string =>
    `${clock(atMs - startMs)} ${source}: ${text.slice(0, 600)}`;
  // A bad order deserves its warning.
  const unprovoked = warnings.filter(({ text }) => !text.includes(badCountry));
  for (const span of spans) {
    const kinds = new Map<string, Warning[]>();
    for (const warning of warnings.filter(({ atMs }) => spanAt(spans, atMs) === span)) {
      const kind = /\b[a-z]+(\.[a-z_]+)+\b/.exec(warning.text)?.[0] ?? warning.text.replace(/[\da-f-]{8,}|\d+/g, '');
      kinds.set(kind, [...(kinds.get(kind) ?? []), warning]);
    }
    if (kinds.size > 0) console.log(`Warnings from ${clock(span.fromMs - startMs)}, ${span.fault ?? 'healthy'}:`);
    for (const same of kinds.values()) console.log(`  ${same.length} × ${lineOf(same[0]!)}`);
  }
  const healthy = unprovoked.filter(({ atMs }) => spanAt(spans, atMs).fault === undefined);
  expect.soft(healthy.slice(0, 20).map(lineOf), `the first of ${healthy.length} warnings without a fault`).toEqual([]);
  // At least two nodes run at all times.
  expect.soft(warnings.filter(({ text }) => text.includes('client.unreachable')).map(lineOf)).toEqual([]);
}

/** Compares the first and the last third of each life after its warm-up. A run of `durationMs` must have a long life of each kind. */
export function judgeResources({ lives }: Watch, durationMs: number): void {
  const isLong = durationMs >= 2 * (warmUpMs + trendMsMin);
  const rows = [...lives.values()].map(({ name, samples }) => {
    const warm = samples.filter(({ atMs }) => atMs >= samples[0]!.atMs + warmUpMs);
    const isJudged = warm.length > 0 && warm.at(-1)!.atMs - warm[0]!.atMs >= trendMsMin;
    const used = isJudged ? warm : samples;
    const third = Math.ceil(used.length / 3);
    const trendOf = (figure: Exclude<keyof Sample, 'atMs'>, slack: number): string => {
      const values = used.map((sample) => sample[figure]);
      const early = median(values.slice(0, third));
      const late = median(values.slice(-third));
      if (isJudged) expect.soft(late, `the ${figure} of ${name}, after ${early}`).toBeLessThan(1.2 * early + slack);
      return `${early} → ${late}`;
    };
    const lived = clock(samples.at(-1)!.atMs - samples[0]!.atMs);
    const trend = isJudged ? 'checked' : 'too short';
    const figures = { MiB: trendOf('mebibytes', 32), descriptors: trendOf('descriptors', 10) };
    return { process: name, lived, ...figures, trend, 'MiB of state': Math.round(samples.at(-1)!.stateMebibytes) };
  });
  console.table(rows);
  const checked = rows.filter(({ trend }) => trend === 'checked').map((row) => row.process);
  if (isLong) expect.soft(checked, 'the processes with a trend').toEqual(expect.arrayContaining(longLived));
}

/** The start-up belongs to the first span. */
const spanAt = (spans: readonly Span[], atMs: number): Span =>
  spans.findLast(({ fromMs }) => fromMs <= atMs) ?? spans[0]!;

const median = (values: readonly number[]): number =>
  Math.round(values.toSorted((one, other) => one - other)[Math.floor(values.length / 2)]!);

/** Minutes and seconds, such as 2:05. */
export function clock(ms: number): string {
  const seconds = Math.floor(Math.abs(ms) / 1000);
  return `${ms < 0 ? '-' : ''}${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
}
