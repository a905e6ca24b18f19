import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { instanceMembersMax } from '../../src/limits.ts';
import { takeSnapshot } from '../../src/serialization/snapshot.ts';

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

  const snapshot = takeSnapshot(value);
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

  const snapshot = takeSnapshot(value);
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

  const snapshot = takeSnapshot(value);
  value.length = 0;

  expect(snapshot().map((member) => members.indexOf(member))).toEqual([0, 1, 2, 3, 4, 5]);
});

test('a changed instance keeps its public fields, and its private ones stay readable', () => {
  const secrets = new WeakMap<object, { secret: number }>();
  class Native extends Box<number> {
    readonly #secret = 1;
    get secret(): number {
      return this.#secret;
    }
    toJSON(): number[] {
      return [this.content, this.secret];
    }
  }
  class Compiled extends Box<number> {
    constructor() {
      super(0);
      secrets.set(this, { secret: 2 });
    }
    toJSON(): number {
      return secrets.get(this)!.secret;
    }
  }
  const hidden = Object.defineProperty(new Box(0), 'toJSON', { value: () => 3 });
  const value = [new (class extends Native {})(0), new Compiled(), hidden];

  const snapshot = takeSnapshot(value);
  for (const one of value) one.content = 9;

  expect(JSON.stringify(snapshot())).toBe('[[0,1],2,3]');
});

test('a changed instance keeps its iterator and its enumerable getters', () => {
  class Items extends Box<number> {
    readonly #items = [1, 2];
    [Symbol.iterator](): Iterator<number> {
      return this.#items.values();
    }
  }
  Object.defineProperty(Items.prototype, 'kind', { enumerable: true, get: () => 'items' });
  const value = new Items(0);

  const snapshot = takeSnapshot(value);
  value.content = 9;
  const restored = snapshot();

  const names: string[] = [];
  for (const name in restored) names.push(name);
  expect([...restored]).toEqual([1, 2]);
  expect(names).toEqual(['content', 'kind']);
});

test('the source text of a class does not decide whether it is copied', () => {
  class Linked extends Box<number> {
    link(): string {
      return 'see RFC.#3';
    }
  }
  const value = new Linked(1);

  const snapshot = takeSnapshot(value);
  value.content = 9;

  expect(snapshot().content).toBe(1);
});

test('a circle stays a circle', () => {
  const value = new Box<unknown[]>([]);
  value.content.push(value);

  const snapshot = takeSnapshot(value);
  value.content.pop();

  const restored = snapshot();
  expect(restored.content[0]).toBe(restored);
});

const long = (): number[] => Array.from({ length: instanceMembersMax + 1 }, () => 1);

test('only the members of a class instance are limited', () => {
  const value = { plain: long(), box: new Box(long()) };

  const snapshot = takeSnapshot(value);
  value.plain.fill(9);
  value.box.content.fill(9);

  const { plain, box } = snapshot();
  expect([plain[0], box.content[0]]).toEqual([1, 9]);
});

test('a draft that is revoked after the call keeps its content', () => {
  const drafts = [{ count: 1 }, [2], new Box(3)].map((target) => Proxy.revocable(target, {}));

  const snapshot = takeSnapshot(drafts.map(({ proxy }) => proxy));
  for (const { revoke } of drafts) revoke();

  expect(snapshot()).toStrictEqual([{ count: 1 }, [2], new Box(3)]);
});
