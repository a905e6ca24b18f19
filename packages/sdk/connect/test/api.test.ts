import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import {
  createPluginContext,
  decimalFromBytes,
  decimalToBytes,
  defineSink,
  defineSource,
  parseConfig,
  type SinkFixture,
  type SourceFixture,
  SourceHarness,
  sinkContract,
  sourceContract,
  warn,
} from '../src/index.ts';

const plugin = {
  settings: {
    host: { type: 'string', required: true, aliases: ['hostname'], doc: 'The host.' },
    wait: { type: 'duration', default: 5, doc: 'A time.' },
    mode: { type: 'enum', allowed: ['one', 'two'], doc: 'A word.' },
    headers: { type: 'map', doc: 'Some pairs.' },
  },
  ignored: ['queue.*'],
  fixed: { format: ['text'] },
  unsupported: { 'signal.*': 'Restart instead.' },
} as const;

test('settings are parsed in the forms that people type', () => {
  const raw = { hostname: 'h', wait: '2s', mode: 'TWO', 'headers.a': 'b', 'queue.size': '1', format: 'Text' };

  expect(parseConfig(plugin, raw)).toEqual({
    config: { host: 'h', wait: 2000, mode: 'two', headers: { a: 'b' } },
    problems: [],
  });
});

test('all problems are reported at once, each with its key', () => {
  const { problems } = parseConfig(
    plugin,
    { wiat: '1', format: 'binary', 'signal.table': 'x', constructor: '' },
    { prefix: 'p.' },
  );

  expect(problems.map(({ message }) => message)).toEqual([
    'p.host is required. The host.',
    'p.wiat is not a supported setting. Did you mean wait?',
    'p.format is supported only with the value "text".',
    'p.signal.table is not supported. Restart instead.',
    'p.constructor is not a supported setting. Check its spelling.',
  ]);
});

test.each([
  ['0.00', '00'],
  ['1.27', '7f'],
  ['1.28', '0080'],
  ['-1.28', '80'],
  ['-1.29', 'ff7f'],
  ['-0.01', 'ff'],
  ['92233720368547758.08', '008000000000000000'],
])('the decimal %s has the bytes of BigDecimal', (text, hex) => {
  expect(Buffer.from(decimalToBytes(text, 2)).toString('hex')).toBe(hex);
  expect(decimalFromBytes(Buffer.from(hex, 'hex'), 2)).toBe(text);
});

test('a decimal never loses digits', () => {
  expect(() => decimalToBytes('1.234', 2)).toThrow('more digits');
  expect(decimalFromBytes(decimalToBytes('1200', -2), -2)).toBe('1200');
});

test.skipIf(process.platform === 'win32')(
  'a path cannot leave the allowed directories, also not through a link',
  () => {
    const top = realpathSync(mkdtempSync(join(tmpdir(), 'ottla-paths-')));
    onTestFinished(() => rmSync(top, { recursive: true }));
    const allowed = join(top, 'in');
    mkdirSync(allowed);
    symlinkSync(top, join(allowed, 'up'));
    symlinkSync(join(top, 'missing'), join(allowed, 'dangling'));
    const context = createPluginContext({ directories: [allowed] });

    expect(context.resolvePath('new/..a.txt')).toBe(join(allowed, 'new/..a.txt'));
    for (const path of ['../x', `${allowed}-other/x`, 'up/x', 'dangling', 'dangling/x'])
      expect(() => context.resolvePath(path), path).toThrow('outside the allowed directories');
  },
);

let items: number[] = [];

function source(isForgetful: boolean): ReturnType<typeof sourceContract> {
  const connector = defineSource({
    ...{ name: 'list', doc: 'Reads a list.', settings: {} },
    start: (_config, context) => {
      let next = isForgetful ? 0 : Number(context.position({})?.['next'] ?? 0);
      return {
        poll: async () => {
          const records = items.slice(next).map((value) => ({ topic: 't', value }));
          next = items.length;
          return { records, positions: [{ partition: {}, offset: { next } }] };
        },
      };
    },
  });
  return sourceContract(connector, (): SourceFixture => {
    items = [];
    return { config: {}, write: (ids) => void items.push(...ids), idOf: ({ value }) => value as number };
  });
}

function sink(isHasty: boolean): ReturnType<typeof sinkContract> {
  const connector = defineSink({
    ...{ name: 'list', doc: 'Writes a list.', settings: {} },
    start: () => {
      const buffered: number[] = [];
      return {
        put: (records) => void buffered.push(...records.map(({ value }) => value as number)),
        flush: (offsets, closing) => {
          if (closing) items.push(...buffered.splice(0));
          return closing || isHasty ? offsets : [];
        },
      };
    },
  });
  return sinkContract(connector, (): SinkFixture => {
    items = [];
    return { config: {}, atLeastOnce: true, recordOf: (value) => ({ topic: 't', value }), stored: () => items };
  });
}

async function failuresOf(cases: ReturnType<typeof sinkContract>): Promise<string[]> {
  const failed: string[] = [];
  for (const { name, run } of cases) await run().catch(() => failed.push(name));
  return failed;
}

test('the contract accepts correct connectors, and finds forgotten positions and early commits', async () => {
  expect(await failuresOf([...source(false), ...sink(false)])).toEqual([]);
  expect(await failuresOf(source(true))).toHaveLength(3);
  expect(await failuresOf(sink(true))).toEqual(['list allows no commit of records that a crash loses']);
});

test('a context that a program has made without warn gets each warning once, in its log', () => {
  const logged: unknown[] = [];
  const { warn: _, ...own } = createPluginContext();
  const context = {
    ...own,
    logger: { ...own.logger, warn: (_event: string, fields?: object) => void logged.push(fields) },
  };

  warn(context, 'lost');
  warn(context, 'lost');

  expect(logged).toEqual([{ reason: 'lost' }]);
});

test('the last warning of a full list reports that the log has more', () => {
  let shown: readonly string[] = [];
  const context = createPluginContext({
    warned: (warnings) => {
      shown = warnings;
    },
  });

  for (let row = 0; row < 1_005; row++) warn(context, `row ${row}`);

  expect(shown.slice(999)).toEqual(['row 999', 'There are more warnings, which only the log has.']);
});

test('warnings beyond the list move up when others end, and the note about them ends too', () => {
  let shown: readonly string[] = [];
  const context = createPluginContext({
    warned: (warnings) => {
      shown = warnings;
    },
  });
  const retractions = Array.from({ length: 3_000 }, (_, table) => warn(context, `table ${table}`));

  for (const retract of [...retractions.slice(1_501), ...retractions.slice(0, 1_500)]) retract();

  expect(shown).toEqual(['table 1500']);
});

test('a source harness calls warned, and reports a misspelled option', async () => {
  const connector = defineSource({
    name: 'slow',
    doc: 'Only warns.',
    settings: {},
    start: (_config, context) => {
      warn(context, 'no index');
      return { poll: async () => ({ records: [] }) };
    },
  });
  const shown: string[] = [];
  const options = { tolerent: true, warned: (all: readonly string[]) => void shown.push(...all) };
  const warning = new Promise<Error>((resolve) => process.once('warning', resolve));

  await new SourceHarness(connector, {}, options).start();

  expect(shown).toEqual(['no index']);
  expect(String(await warning)).toContain('Did you mean tolerant?');
});
