import { ErrorCode } from '@ottla/base';
import { ann, PlannedMetadata, root } from '@ottla/broker/testing';
import type { Caller } from '@ottla/login';
import type { DeclareUsesRequest } from '@ottla/rpc';
import { beforeEach, expect, test } from 'vitest';
import { declaredUses } from '../../src/declared-uses.ts';
import { declaredNameCharsMax, declaredUsesMax } from '../../src/limits.ts';
import { UsesService } from '../../src/uses/uses-service.ts';

let metadata: PlannedMetadata;

beforeEach(() => {
  metadata = new PlannedMetadata();
});

const reads = (...topics: readonly string[]) => topics.map((topic) => ({ topic, role: 'reads' }));
const manyTopics = (count: number) => reads(...Array.from({ length: count }, (_, index) => `t${index}`));
const declared = (): string[] => declaredUses(metadata.image).map(({ topic, role }) => `${role} ${topic}`);

/** Declares the uses of the application `shop`. */
async function declare(caller: Caller, request: Partial<DeclareUsesRequest>): Promise<ErrorCode> {
  // Only a listing needs the other collaborators.
  const context = { metadata: metadata.access, admission: metadata.admission };
  const service = new UsesService(context as ConstructorParameters<typeof UsesService>[0]);
  const result = await service.declare(caller, { kind: 'streams', groupId: '', name: 'shop', topics: [], ...request });
  return result.ok ? ErrorCode.NONE : result.outcome.code;
}

test.each<[string, Partial<DeclareUsesRequest>]>([
  ['an unknown kind', { kind: 'queue' }],
  ['no name', { name: '' }],
  ['a long name', { name: 'x'.repeat(declaredNameCharsMax + 1) }],
  ['a name that ends with a slash', { name: 'shop/' }],
  ['a control character in its name', { name: 'sh\nop' }],
  ['an unknown role', { topics: [{ topic: 'orders', role: 'deletes' }] }],
  ['a slash in a topic', { topics: reads('orders/streams') }],
  ['too many topics', { topics: manyTopics(declaredUsesMax + 1) }],
])('a declaration with %s is refused', async (_, request) => {
  expect(await declare(root, { topics: reads('orders'), ...request })).toBe(ErrorCode.INVALID_REQUEST);
  expect(declared()).toEqual([]);
});

test('the permitted changes of a declaration are made, and the others are refused', async () => {
  await declare(root, { topics: reads('former') });
  metadata.grant('read topic', 'orders');

  const code = await declare(ann, { topics: [...reads('orders'), { topic: 'orders', role: 'owns' }] });

  expect(code).toBe(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  expect(declared()).toEqual(['reads former', 'reads orders']);
});

test('the right to delete a topic is enough to remove its uses', async () => {
  await declare(root, { topics: reads('orders') });
  metadata.grant('delete topic', 'orders');

  expect(await declare(ann, { topics: [] })).toBe(ErrorCode.NONE);
  expect(declared()).toEqual([]);
});

test('a full cluster takes a use only in place of one that the caller may remove', async () => {
  await declare(root, { name: 'large', topics: manyTopics(declaredUsesMax - 1) });
  await declare(root, { topics: reads('was-first') });
  metadata.grant('read topic', 'orders');

  expect(await declare(root, { name: 'other', topics: reads('orders') })).toBe(ErrorCode.POLICY_VIOLATION);
  expect(await declare(ann, { topics: reads('orders') })).toBe(ErrorCode.POLICY_VIOLATION);
  expect(declared().at(-1)).toBe('reads was-first');
  expect(await declare(root, { topics: reads('orders') })).toBe(ErrorCode.NONE);
});

test('a declaration is refused without a leader, because the earlier one may be unknown here', async () => {
  metadata.hasLeader = false;

  expect(await declare(root, { topics: [] })).toBe(ErrorCode.NOT_CONTROLLER);
});
