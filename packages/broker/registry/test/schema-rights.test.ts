import type { Caller, SchemasService } from '@ottla/broker';
import { addition, changeRegistry, guidOf, startTestNode, type TestNode, testCaller } from '@ottla/broker/testing';
import { AclOperation, AclPattern, AclPermission, AclResourceType, RegistryCode } from '@ottla/metadata-core';
import { afterAll, beforeAll, expect, it } from 'vitest';

const ann: Caller = { ...testCaller, principal: { kind: 'user', name: 'ann' } };
const forbidden = expect.objectContaining({ code: RegistryCode.forbidden });
let node: TestNode;
let schemas: SchemasService;

beforeAll(async () => {
  node = await startTestNode({ settings: { 'super.users': 'User:admin' } });
  schemas = node.broker.services.schemas;
  await changeRegistry(node, 'mine', addition('a'));
  await changeRegistry(node, 'hidden', addition('a'));
  await changeRegistry(node, 'hidden', addition('b', [{ name: 'n', subject: 'mine', version: 1 }]));
  const acl = {
    resourceType: AclResourceType.subject,
    resourceName: 'mine',
    pattern: AclPattern.literal,
    principal: 'User:ann',
    host: '*',
    operation: AclOperation.all,
    permission: AclPermission.allow,
  };
  await node.settle(node.metadata.submit({ kind: 'createAcls', acls: [acl] }));
});
afterAll(() => node.stop());

const listed = <Item>(steps: Iterable<Item | undefined>): Item[] => [...steps].filter((item) => item !== undefined);

it('lists, ids and GUIDs show nothing of a subject without a right', async () => {
  const view = await node.settle(schemas.view(ann));

  expect(listed(view.subjects('', 'with'))).toEqual(['mine']);
  expect(listed(view.schemas('', 'with', false)).map(({ subject }) => subject)).toEqual(['mine']);
  expect(view.schema(1, 'hidden').subject).toBe('mine');
  expect(listed(view.uses(1, 'with')).map(({ subject }) => subject)).toEqual(['mine']);
  expect(listed(view.referrers('mine', 1, 'with'))).toEqual([]);
  expect(view.idsOf(guidOf('b'))).toEqual([]);
  for (const id of [2, 99, guidOf('b')])
    await expect(node.settle(schemas.schema(ann, id))).rejects.toThrow(`Schema ${id} not found.`);
});

it.each(['hidden', 'absent'])('every request about the subject "%s" is forbidden', async (subject) => {
  const view = await node.settle(schemas.view(ann));
  const request = { subject, type: 'AVRO', text: 'a', references: [], normalize: false };

  expect(() => listed(view.versions(subject, 'with'))).toThrow(forbidden);
  expect(() => listed(view.newestFirst(subject, 'with'))).toThrow(forbidden);
  expect(() => view.version(subject, 1, 'with')).toThrow(forbidden);
  expect(() => view.settings(subject)).toThrow(forbidden);
  for (const call of [
    () => schemas.register(ann, request),
    () => schemas.lookUp(ann, request, 'with'),
    () => schemas.test(ann, request, undefined),
    () => schemas.change(ann, subject, { kind: 'deleteSubject', permanent: false }),
    () => schemas.change(ann, subject, { kind: 'setConfig', config: {}, unset: [] }),
    () => schemas.register(ann, { ...request, subject: 'mine', references: [{ name: 'n', subject, version: 1 }] }),
  ])
    await expect(node.settle<unknown>(call())).rejects.toEqual(forbidden);
});

it('the settings of the registry and the mode IMPORT need a right on the cluster', async () => {
  const setMode = (subject: string, mode: string): Promise<unknown> =>
    node.settle(schemas.change(ann, subject, { kind: 'setMode', mode, force: true }));

  await expect(setMode('', 'READONLY')).rejects.toEqual(forbidden);
  await expect(setMode('mine', 'IMPORT')).rejects.toEqual(forbidden);
  await expect(setMode('mine', 'READWRITE')).resolves.toMatchObject({ kind: 'changed' });
});
