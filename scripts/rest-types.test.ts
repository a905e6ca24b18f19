import { expect, it } from 'vitest';
import {
  choice,
  integer,
  list,
  members,
  type Shape,
  sdkObject,
  text,
} from '../packages/programs/http/src/rest/operation.ts';
import { restTypes } from './documents/rest-types.ts';

const typesOf = (response: Shape): string => restTypes([{ id: 'one', response }]).replace(/\s+/g, ' ');

it('turns shapes into types, with their descriptions', () => {
  const response = members({
    ids: list(integer(), 'In order.'),
    state: choice(['on', 'off']),
    key: { type: ['string', 'null'] },
  });

  expect(typesOf(response)).toContain(
    "response: { /** In order. */ readonly ids: ReadonlyArray<number>; readonly state: 'on' | 'off'; readonly key: string | null; }",
  );
});

it('lets only the writer of an optional member set it to undefined', () => {
  const operations = [{ id: 'one', query: { 'asked?': text() }, response: members({ 'returned?': text() }) }];

  expect(restTypes(operations)).toContain('RestTypes<UnsetInput = never, UnsetResponse = undefined>');
  expect(restTypes(operations)).toMatch(/asked\?: string \| UnsetInput;.*returned\?: string \| UnsetResponse;/s);
});

it('copies a type of the admin SDK with the types that it uses, and imports nothing', () => {
  const types = typesOf(sdkObject('BalancerStatus'));

  expect(types).toMatch(/interface BalancerMove .*interface BalancerStatus .*type BalancerReason /);
  expect(types).not.toMatch(/\bimport /);
});

it('rejects a type of the admin SDK that JSON cannot hold', () => {
  expect(() => typesOf(sdkObject('ScheduleDescription'))).toThrow(/uses (Date|Uint8Array)/);
});

it('rejects an object without members, and an id that is used twice', () => {
  expect(() => typesOf({ type: 'object' })).toThrow('declare it with `members` or `sdkObject`');
  expect(() => restTypes([{ id: 'one' }, { id: 'one' }])).toThrow('two REST operations have the id one');
});
