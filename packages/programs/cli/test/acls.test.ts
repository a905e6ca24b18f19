/** `ottla acl`, and what the SDKs report to a user who lacks a right. */
import { Admin } from '@ottla/admin';
import { Consumer } from '@ottla/consumer';
import { Coordination } from '@ottla/coordination';
import { type Node, startNode } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Ended, ottla } from './typed.ts';

let node: Node;
let options: { readonly bootstrapServers: string };
const run = (line: string): Promise<Ended> => ottla(...line.split(' '), '--bootstrap-server', node.grpcBootstrap);
const lacks = (right: string): RegExp => new RegExp(`User:ANONYMOUS lacks the right ${right}`);

beforeAll(async () => {
  const topics = { 'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1 };
  // The client of these tests administers the cluster as long as it has no ACLs.
  node = await startNode({
    memory: true,
    settings: { 'super.users': 'User:admin', 'allow.everyone.if.no.acl.found': true, ...topics },
  });
  options = { bootstrapServers: node.grpcBootstrap };
});
afterAll(() => node.stop());

it('an operator grants, checks, lists and revokes rights', async () => {
  expect((await run('acl list')).out).toBe('there are no ACLs\n');
  expect((await run('acl grant alice --producer --topic orders')).out).toMatch(
    /^alice +allow +write +topic orders +\*$/m,
  );
  expect((await run('acl grant User:alice --consumer --topic orders')).err).toContain('--group');
  await run('acl grant alice --deny --operation Write --topic ord --prefix --host 10.0.0.7');

  expect(await run('acl check alice --producer --topic orders')).toMatchObject({
    code: 0,
    out: expect.stringContaining('rule: allow User:alice write on topic orders'),
  });
  expect(await run('acl check alice --operation write --topic orders --host 10.0.0.7')).toMatchObject({
    code: 1,
    out: expect.stringContaining('rule: deny User:alice write on topic prefix ord from 10.0.0.7'),
  });
  expect((await run('acl check bob --operation read --topic orders --topic free')).out).toMatch(
    /no rule allows it\n.*allow.everyone/,
  );
  expect((await run('acl check admin --operation all --cluster')).out).toContain('super.users');
  expect(JSON.parse((await run('acl list --topic orders --json')).out)).toHaveLength(5);

  await run('acl revoke alice --producer --topic orders');
  expect((await run('acl check alice --consumer --topic orders --subject orders-value')).code).toBe(0);
  expect((await run('acl check alice --operation write --topic orders')).code).toBe(1);
  await run('acl grant * --operation read --topic orders');
  expect((await run('acl revoke alice --topic orders')).err).toContain(
    'alice still has read on topic orders: rule: allow User:*',
  );
  expect((await run('acl revoke alice --topic orders')).code).toBe(1);
  await run('acl revoke alice --all');
  expect((await run('acl list alice --json')).out).toBe('[]\n');
});

it('a role of a queue is revoked without the rules that another role needs', async () => {
  expect((await run('acl grant shop --worker --watcher --topic emails')).out).toMatch(/create +topic dlq.emails/);

  await run('acl revoke shop --worker --topic emails');

  expect((await run('acl check shop --watcher --topic emails')).code).toBe(0);
  expect((await run('acl check shop --operation read --group emails')).code).toBe(1);
  await run('acl revoke shop --all');
});

it('a group gets a preset, and a check takes the groups of a user', async () => {
  await run('acl grant Group:ops --operator --topic pay --prefix');
  await run('acl grant Group:interns --deny --viewer --topic payroll');
  const check = 'acl check eve --viewer --topic payroll';

  expect((await run('acl check Group:ops --operation delete --topic payroll')).code).toBe(0);
  expect((await run('acl check User:Group:ops --operation delete --topic payroll')).code).toBe(1);
  expect([(await run(check)).code, (await run(`${check} --member-of ops`)).code]).toEqual([1, 0]);
  expect((await run(`${check} --member-of ops --member-of Group:interns`)).out).toContain('deny Group:interns read');
  expect((await run('acl grant Group:* --viewer --topic payroll')).err).toContain('User:* for all users');
  const { out } = await run('acl check admin --operator');
  expect(out).toMatch(/delete +topic \*/);
  expect(out).not.toMatch(/alter\S* +cluster|(read|write) +key/);
  await run('acl revoke Group:ops --operator --topic pay --prefix');
  await run('acl revoke Group:interns --all');
  expect((await run('acl list')).out).not.toContain('Group:');
});

it.each([
  ['grant a --viewer --producer', 'name a resource'],
  ['grant a --viewer --prefix', 'name a resource'],
  ['grant a --topic t', 'choose the rights'],
  ['grant a --producer', 'name a resource'],
  ['grant a --producer --topic t --group g', '--group needs --operation'],
  ['grant a --producer --topic orders-*', '--prefix'],
  ['grant a --operation read --key /app/', '--prefix'],
  ['grant a --operation reed --topic t', 'read'],
  ['grant a --producer --topic t --host example.org', 'IP address'],
  ['revoke a', '--all'],
  ['revoke a --all --topic t', 'leave it out'],
])('acl %s is a usage error', async (line, advice) => {
  expect(await run(`acl ${line}`)).toMatchObject({ code: 2, err: expect.stringContaining(advice) });
});

it('the admin client pages through many ACLs, and refuses a filter that would match more than it says', async () => {
  const admin = new Admin(options);
  const acls = Array.from(
    { length: 1_001 },
    (_, at) => ({ principal: 'many', operation: 'read', resourceType: 'group', resourceName: `g${at}` }) as const,
  );
  await admin.acls.create(acls);

  await expect(admin.acls.delete([{ user: 'many' } as never])).rejects.toThrow('no field "user"');
  await expect(admin.acls.delete([{ principal: '' }])).rejects.toThrow('empty');
  expect(await admin.acls.list({ principal: 'many' })).toHaveLength(1_001);
  expect(await admin.acls.delete([{ principal: 'many' }])).toHaveLength(1_001);
  await admin.close();
});

it('each client fails with the user and the missing right, instead of trying again', async () => {
  await run('topic create closed');
  await run('topic create visible');
  await run(
    'acl grant other --operation all --topic closed --group closed --transactional-id closed --key /closed --lock closed',
  );
  await run('acl grant * --operation describe --topic visible');
  await run('acl grant other --operation all --cluster');
  await using producer = new Producer(options);
  await using transactional = new Producer({ ...options, transactionalId: 'closed' });
  await using coordination = new Coordination(options);
  const polled = async (topic: string, groupId?: string): Promise<void> => {
    await using consumer = new Consumer({ ...options, ...(groupId === undefined ? {} : { groupId }) });
    if (groupId === undefined) consumer.assign([{ topic, partition: 0 }]);
    else consumer.subscribe([topic]);
    for (;;) await consumer.poll(1_000);
  };

  await expect(producer.send({ topic: 'closed', value: 'x' })).rejects.toThrow(
    lacks('"describe" on the topic "closed"'),
  );
  await expect(producer.send({ topic: 'visible', value: 'x' })).rejects.toThrow(
    lacks('"write" on the topic "visible"'),
  );
  await expect(transactional.beginTransaction()).rejects.toThrow(lacks('"write" on the transactional id "closed"'));
  await expect(polled('closed')).rejects.toThrow(lacks('"describe" on the topic "closed"'));
  await expect(polled('visible')).rejects.toThrow(lacks('"read" on the topic "visible"'));
  await expect(polled('visible', 'closed')).rejects.toThrow(lacks('"read" on the group "closed"'));
  await expect(polled('closed', 'open')).rejects.toThrow(lacks('"describe" on the topic "closed"'));
  await expect(coordination.get('/closed')).rejects.toThrow(lacks('"read" on the key "/closed"'));
  await expect((await coordination.openSession()).lock('closed')).rejects.toThrow(lacks('"\\w+" on the lock "closed"'));
  for (const line of [
    'key watch /closed',
    'consume visible',
    'consume visible --group closed',
    'topic delete closed',
    'group describe closed',
  ])
    expect(await run(line), line).toMatchObject({ code: 1, err: expect.stringMatching(lacks('')) });
});
