/** The figures of `kafka-deployed`: ratios to Kafka, their geometric means, and the costs of codecs and TLS for the sizing guide. */
import { median, type Spread, slopeOf, spreadOf } from '../lib/statistics.ts';
import { type Measure, nothing, type ScenarioResult, type Table } from '../report/result.ts';
import { short } from '../report/text.ts';
import { loads } from './loads.ts';
import { type Figure, type MeasuredLoad, mbPerSecond, ratioOf, secondsPerGb, textOf } from './turns.ts';

export const sideNames = {
  kafka: 'Kafka',
  strict: 'Ottla',
  relaxed: 'Ottla relaxed',
  floor: 'minimal TLS server',
} as const;

const { kafka, strict, relaxed, floor } = sideNames;
const unit = 'of Kafka';
const parts = ['servers', 'eventLoops'] as const;

type Part = (typeof parts)[number];

export function report(all: readonly MeasuredLoad[]): ScenarioResult {
  const compressed = all.filter(({ turns }) => turns.has(relaxed));
  const deployed = all.filter(({ load }) => load.codec !== 'none' || load.usesTls);
  const means: Measure[] = [
    {
      name: 'geometric mean of the eight compressed or encrypted loads',
      unit,
      value: meanOf(deployed, strict),
      wanted: '>= 1.3',
    },
    {
      name: 'geometric mean of the seven compressed loads, relaxed',
      unit,
      value: meanOf(compressed, relaxed),
      wanted: '>= 2.2',
    },
  ];
  const measures: Measure[] = [
    ...all.map((one) => ({ name: one.load.label, unit, value: ratioOf(one, strict, kafka), wanted: '>= 1' })),
    ...compressed.map((one) => ({ name: `${one.load.label}, relaxed`, unit, value: ratioOf(one, relaxed, kafka) })),
    ...(all.length === loads.length ? means : []),
    ...all
      .filter(({ turns }) => turns.has(floor))
      .map((one) => ({
        name: `${one.load.label}: CPU for a GB`,
        unit: `of a ${floor}`,
        value: ratioOf(one, strict, floor, secondsPerGb('servers')),
      })),
  ];
  const tables = [ratesTable(all, compressed), cpuTable(all), batchesTable(all), costsTable(all, compressed)];
  return { ...nothing, measures, tables: tables.filter(({ rows }) => rows.length > 0) };
}

/** The mean of the loads' median ratios. */
function meanOf(measured: readonly MeasuredLoad[], side: string): Spread {
  const product = measured.reduce((soFar, one) => soFar * ratioOf(one, side, kafka).median, 1);
  return spreadOf([product ** (1 / measured.length)]);
}

function medianOf({ turns }: MeasuredLoad, side: string, figure: Figure): number {
  return median((turns.get(side) ?? []).map(figure));
}

function ratesTable(all: readonly MeasuredLoad[], compressed: readonly MeasuredLoad[]): Table {
  const row = (one: MeasuredLoad, label: string, side: string): string[] => [
    label,
    textOf(one, kafka, mbPerSecond),
    textOf(one, side, mbPerSecond),
  ];
  return {
    title: 'Writes to one node, 12 partitions, neither side syncs',
    note: '`batch.size` is 16 KiB unless the load has another. MB are those of the batches as they are sent. Relaxed topics have `batch.validation=relaxed`',
    columns: ['load', 'Kafka MB/s', 'Ottla MB/s'],
    rows: [
      ...all.map((one) => row(one, one.load.label, strict)),
      ...compressed.map((one) => row(one, `${one.load.label}, relaxed`, relaxed)),
    ],
  };
}

function cpuTable(all: readonly MeasuredLoad[]): Table {
  return {
    title: 'CPU in seconds for a GB',
    note: `The JVM's compilers are not part of Kafka's CPU. The ${floor} is a Node program that acknowledges requests and stores nothing`,
    columns: ['load and server', 'all threads', 'event loop', "JVM's compilers", 'generator'],
    rows: all.flatMap((one) =>
      [...one.turns.keys()].map((side) => {
        const cost = (part: Parameters<typeof secondsPerGb>[0]): string =>
          short(medianOf(one, side, secondsPerGb(part)));
        const own = side === kafka ? ['–', cost('compilers')] : [cost('eventLoops'), '–'];
        return [`${one.load.label}: ${side}`, cost('servers'), ...own, cost('client')];
      }),
    ),
  };
}

function batchesTable(all: readonly MeasuredLoad[]): Table {
  return {
    title: 'The repeated batches',
    columns: ['load', 'records', 'bytes as sent', 'bytes of the records, about'],
    rows: all.map(({ load }) => [
      load.label,
      String(load.records),
      short(load.batch.length),
      short(load.decompressedBytes),
    ]),
  };
}

/** Microseconds that the default checks add to a compressed batch. */
function checkMicros(one: MeasuredLoad, part: Part): number {
  const nanosPerByte = medianOf(one, strict, secondsPerGb(part)) - medianOf(one, relaxed, secondsPerGb(part));
  return (nanosPerByte * one.load.batch.length) / 1000;
}

function costsTable(all: readonly MeasuredLoad[], compressed: readonly MeasuredLoad[]): Table {
  const row = (label: string, cost: (part: Part) => number): string[] => [
    label,
    ...parts.map((part) => short(cost(part))),
  ];
  const plainText = compressed.filter(({ load }) => !load.usesTls);
  const rows = plainText.flatMap((one) => [
    row(`${one.load.label}: a batch, µs`, (part) => checkMicros(one, part)),
    row(
      `${one.load.label}: a decompressed byte, ns`,
      (part) => (checkMicros(one, part) * 1000) / one.load.decompressedBytes,
    ),
  ]);
  const zstd = plainText.filter(({ load }) => load.codec === 'zstd');
  const smallest = zstd.find(({ load }) => zstd.every((other) => other.load.batchSize >= load.batchSize));
  if (smallest !== undefined && zstd.length > 1) {
    const slope = (part: Part): number =>
      slopeOf(zstd.map((one) => [one.load.decompressedBytes, checkMicros(one, part)]));
    rows.push(
      row(
        'zstd, any size: fixed for a batch, µs',
        (part) => checkMicros(smallest, part) - slope(part) * smallest.load.decompressedBytes,
      ),
      row('zstd, any size: additional for a decompressed byte, ns', (part) => slope(part) * 1000),
    );
  }
  const [plain, encrypted] = all.filter(({ load }) => load.codec === 'none');
  if (plain !== undefined && encrypted !== undefined)
    rows.push(
      row(
        'TLS: a received byte, ns',
        (part) => medianOf(encrypted, strict, secondsPerGb(part)) - medianOf(plain, strict, secondsPerGb(part)),
      ),
    );
  return {
    title: 'What compression and TLS add to the CPU of an Ottla node',
    note:
      'The cost of a codec is the difference between default and relaxed checks, so it includes the check of the records. It is given twice, ' +
      'for the batch and for its bytes; only the rows for any size add up. The cost of TLS is the difference between the uncompressed loads',
    columns: ['cost', 'all threads', 'event loop'],
    rows,
  };
}
