/** An application with typed topics, on a node with TLS, logins and ACLs. Its user has only the rights that the guide names. */
import { startNode } from 'ottla';
import { Admin, type NewAcl } from 'ottla/admin';
import { avro, defineTopic, SchemaRegistry } from 'ottla/schemas';
import { Streams, Topology } from 'ottla/streams';
import { expect, test } from 'vitest';

const schema = JSON.stringify({ type: 'record', name: 'Amount', fields: [{ name: 'cents', type: 'long' }] });

test('a user with the rights of the guide sums the records of a typed topic', async () => {
  await using node = await startNode({ memory: true, security: true });
  if (node.security === undefined) throw new Error('the node has no security');
  const { clientOptions } = node.security;
  const asAdmin = { bootstrapServers: node.grpcBootstrap, ...clientOptions };
  const login = { tls: clientOptions.tls, sasl: { username: 'app', password: 'a long password for a test' } };
  const admin = new Admin(asAdmin);
  await admin.createTopics([
    { name: 'payments', partitions: 2 },
    { name: 'totals', partitions: 1 },
  ]);
  await admin.users.create(login.sasl.username, login.sasl.password);
  const allow = (operation: NewAcl['operation'], resourceType: NewAcl['resourceType'], name: string): NewAcl => ({
    ...{ principal: 'app', operation, resourceType, resourceName: name },
    pattern: name.endsWith('-') ? 'prefixed' : 'literal',
  });
  await admin.acls.create([
    ...[allow('read', 'topic', 'payments'), allow('write', 'topic', 'totals'), allow('read', 'group', 'sums')],
    ...[allow('all', 'topic', 'sums-'), allow('write', 'transactionalId', 'sums-')],
    ...[allow('read', 'subject', 'payments-value'), allow('write', 'subject', 'totals-value')],
  ]);
  await admin.close();
  const topicsOf = (options: typeof login) => {
    const registry = new SchemaRegistry({ url: `https://127.0.0.1:${node.ports.http}`, ...options });
    const topic = (name: string) => defineTopic(name, { registry, value: avro<{ cents: bigint }>(schema) });
    return { payments: topic('payments'), totals: topic('totals') };
  };
  const [own, others] = [topicsOf(login), topicsOf(clientOptions)];
  const topology = new Topology();
  topology
    .stream(own.payments)
    .dropNulls()
    .groupBy(() => 'all')
    .reduce((sum, { cents }) => ({ cents: sum.cents + cents }), 'totals')
    .toStream()
    .to(own.totals);
  const producer = others.payments.producer(asAdmin);
  for (const cents of [2n ** 60n, 1n]) await producer.send({ key: 'ann', value: { cents } });
  await producer.close();

  await using streams = new Streams(topology, {
    bootstrapServers: node.grpcBootstrap,
    ...login,
    applicationId: 'sums',
  });
  await streams.start();
  await streams.waitFor();

  await using consumer = others.totals.consumer({ ...asAdmin, groupId: 'reader' });
  const totals: unknown[] = [];
  for await (const { value } of consumer) if (totals.push(value?.cents) === 2) break;
  expect(totals).toEqual([2n ** 60n, 2n ** 60n + 1n]);
  expect(await streams.locate('totals', 'all')).toMatchObject({ isLocal: true });
});
