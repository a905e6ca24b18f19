import { runInNewContext } from 'node:vm';
import { type Logger, silentLogger } from '@ottla/base';
import { expect, test } from 'vitest';
import { createConsoleLogger } from '../../src/console-logger.ts';
import { instanceMembersMax } from '../../src/limits.ts';
import { snapshotOf } from '../../src/snapshot.ts';

class Box<Content> {
  content: Content;
  constructor(content: Content) {
    this.content = content;
  }
}

class Tagged extends Box<number> {
  get [Symbol.toStringTag](): string {
    return 'Tagged';
  }
}

class Row extends Array<number> {
  get [Symbol.toStringTag](): string {
    return 'Row';
  }
}

class Day extends Date {
  override toJSON(): string {
    return this.toISOString().slice(0, 10);
  }
}

test('changes after the call do not reach the snapshot', () => {
  const make = () => ({
    floats: Float64Array.of(1),
    buffer: Buffer.of(1),
    memory: new ArrayBuffer(1),
    view: new DataView(new ArrayBuffer(4), 2),
    box: Object.freeze(new Box([1])),
    set: new Set([new Box(1)]),
    map: new Map([['a', new Box(1)]]),
    day: new Day(0),
    row: Row.of(1),
    tagged: new Tagged(1),
  });
  const value = make();

  const snapshot = snapshotOf(value, silentLogger);
  structuredClone(value.floats, { transfer: [value.floats.buffer] });
  value.buffer.fill(9);
  new Uint8Array(value.memory).fill(9);
  value.view.setUint8(0, 9);
  value.box.content.push(9);
  for (const box of [...value.set, ...value.map.values()]) box.content = 9;
  value.row.push(9);
  value.tagged.content = 9;
  value.day.setFullYear(1999);
  Object.assign(value, { added: 9 });

  const restored = snapshot();
  expect(restored).toStrictEqual(make());
  expect(restored.day.toJSON()).toBe('1970-01-01');
});

test('dates and maps of another realm are kept too', () => {
  const value = runInNewContext('[new Date(1), new Map([[1, 1]])]') as [Date, Map<number, number>];

  const snapshot = snapshotOf(value, silentLogger);
  value[0].setTime(9);
  value[1].clear();

  const [date, map] = snapshot();
  expect([date.getTime(), map.get(1)]).toEqual([1, 1]);
});

test('unchanged objects stay themselves inside a changed one', () => {
  const unreadable = {
    get lazy(): never {
      throw new Error('not loaded');
    },
  };
  const members = [new Box(1), {}, new Day(0), new URL('https://example.com'), /a/, unreadable];
  const value = [...members];

  const snapshot = snapshotOf(value, silentLogger);
  value.length = 0;

  expect(snapshot().map((member) => members.indexOf(member))).toEqual([0, 1, 2, 3, 4, 5]);
});

test('private state stays readable after a change of a public field', () => {
  const secrets = new WeakMap<object, number>();
  class Native extends Box<number> {
    readonly #secret = 1;
    toJSON(): number {
      return this.#secret;
    }
  }
  class Compiled extends Box<number> {
    constructor() {
      super(0);
      secrets.set(this, 2);
    }
    toJSON(): number | undefined {
      return secrets.get(this);
    }
  }
  const hidden = Object.defineProperty(new Box(0), 'toJSON', { value: () => 3 });
  const value = [new (class extends Native {})(0), new Compiled(), hidden];

  const snapshot = snapshotOf(value, silentLogger);
  for (const one of value) one.content = 9;

  expect(JSON.stringify(snapshot())).toBe('[1,2,3]');
});

test('a circle stays a circle', () => {
  const value = new Box<unknown[]>([]);
  value.content.push(value);

  const snapshot = snapshotOf(value, silentLogger);
  value.content.pop();

  const restored = snapshot();
  expect(restored.content[0]).toBe(restored);
});

const long = (): number[] => Array.from({ length: instanceMembersMax + 1 }, () => 1);

test('only the members of a class instance are limited', () => {
  const value = { plain: long(), box: new Box(long()) };

  const snapshot = snapshotOf(value, silentLogger);
  value.plain.fill(9);
  value.box.content.fill(9);

  const { plain, box } = snapshot();
  expect([plain[0], box.content[0]]).toEqual([1, 9]);
});

test('each class that cannot be copied is named once', () => {
  const classes: unknown[] = [];
  const logger: Logger = { ...silentLogger, warn: (_, fields) => classes.push(fields?.['class']) };
  const copied = [{ plain: long() }, new Tagged(1), new Day(0), /a/, new Error('failed'), Buffer.alloc(2_000)];
  const value = [new Box(new URL('https://example.com')), new Box(long()), ...copied];

  snapshotOf(value, logger);
  snapshotOf(value, logger);

  expect(classes).toEqual(['URL', 'Box']);
});

test('the default logger prints each of those classes', () => {
  const lines: string[] = [];
  const logger = createConsoleLogger({ nowMs: () => 0, print: (line) => lines.push(line) });

  snapshotOf([new URL('https://example.com'), new Box(long())], logger);

  expect(lines).toHaveLength(2);
});

test('a draft that is revoked after the call keeps its content', () => {
  const drafts = [{ count: 1 }, [2], new Box(3)].map((target) => Proxy.revocable(target, {}));

  const snapshot = snapshotOf(
    drafts.map(({ proxy }) => proxy),
    silentLogger,
  );
  for (const { revoke } of drafts) revoke();

  expect(snapshot()).toStrictEqual([{ count: 1 }, [2], new Box(3)]);
});

test('a changed instance is named if its copy shares a hidden object, as with MobX', () => {
  const classes: unknown[] = [];
  const logger: Logger = { ...silentLogger, warn: (_, fields) => classes.push(fields?.['class']) };
  const observed = Object.defineProperty(new Tagged(1), Symbol('administration'), { value: {} });
  const others = [new Box(1), Object.assign(new Row(), { content: 1 })];

  const snapshot = snapshotOf([observed, ...others], logger);
  for (const one of [observed, ...others]) one.content = 2;
  snapshot();

  expect(classes).toEqual(['Tagged']);
});
