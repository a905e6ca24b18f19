import { latestVersion, RegistryCode } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import { Registry, refusalOf } from './registry.ts';

const listed = <Item>(steps: Iterable<Item | undefined>): Item[] => [...steps].filter((item) => item !== undefined);

test('a subject without the right is refused alike, whether or not it exists', () => {
  const registry = new Registry();
  registry.add('salaries', 'a');
  const view = registry.viewWith('read absent');
  const codeOf = (subject: string) => refusalOf(() => view.version(subject, 1, 'without'))?.code;

  expect(codeOf('salaries')).toBe(RegistryCode.forbidden);
  expect(codeOf('bonuses')).toBe(RegistryCode.forbidden);
  expect(codeOf('absent')).toBe(RegistryCode.subjectNotFound);
});

test('the id of an unreadable schema is treated as an unknown id', () => {
  const registry = new Registry();
  const beforehand = refusalOf(() => registry.viewWith().schema(1));

  const id = registry.add('salaries', 'a');

  expect(id).toBe(1);
  expect(beforehand?.code).toBe(RegistryCode.schemaNotFound);
  expect(refusalOf(() => registry.viewWith('describe salaries').schema(id))).toEqual(beforehand);
  expect(refusalOf(() => [...registry.viewWith().uses(id, 'with')])).toEqual(beforehand);
  expect(registry.viewWith().idsOf('a')).toEqual([]);
});

test('a schema of two subjects names only the readable one', () => {
  const registry = new Registry();
  const id = registry.add('hidden', 'a');
  registry.add('orders', 'a');
  const view = registry.viewWith('read orders');

  expect(view.schema(id, 'hidden').subject).toBe('orders');
  expect(listed(view.uses(id, 'with')).map(({ subject }) => subject)).toEqual(['orders']);
});

test('listing subjects needs the right to describe them, and listing their schemas also the right to read', () => {
  const registry = new Registry();
  for (const subject of ['a', 'b', 'c']) registry.add(subject, `schema of ${subject}`);
  const view = registry.viewWith('describe a', 'describe b', 'read b');

  expect(listed(view.subjects('', 'without'))).toEqual(['a', 'b']);
  expect(listed(view.schemas('', 'without', false)).map(({ text }) => text)).toEqual(['schema of b']);
});

test('the referrers of a version leave out unreadable schemas', () => {
  const registry = new Registry();
  registry.add('address', 'a');
  const references = [{ name: 'Address', subject: 'address', version: 1 }];
  const readable = registry.add('orders', 'b', references);
  registry.add('salaries', 'c', references);

  expect(listed(registry.viewWith('read address', 'read orders').referrers('address', 1, 'without'))).toEqual([
    readable,
  ]);
});

test('a softly deleted version is not the latest one, and its id can still be read', () => {
  const registry = new Registry();
  registry.add('orders', 'first');
  const id = registry.add('orders', 'second');

  registry.deleteSoftly('orders', 2);

  const view = registry.viewWith('read orders');
  expect(view.version('orders', latestVersion, 'without').text).toBe('first');
  expect(view.version('orders', latestVersion, 'with').text).toBe('second');
  expect(view.history('orders', 'only').map(({ version }) => version)).toEqual([2]);
  expect(refusalOf(() => view.version('orders', 2, 'without'))?.code).toBe(RegistryCode.versionNotFound);
  expect(view.schema(id).text).toBe('second');
});
