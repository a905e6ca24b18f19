/** The peer port opens only for the certificates of nodes, and each of them speaks only for its own id (FAULT-162). */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import type { RpcChannel, RpcMethod } from '@ottla/base';
import { createNodeRandomness, createTlsClient, materialOf, nodeClock, nodeTimers } from '@ottla/platform-node';
import {
  createGrpcNetwork,
  foundingService,
  HealthCheckResponseServingStatus,
  healthService,
  introductionService,
  learnersService,
  metadataPeersService,
  peerCallsService,
  raftService,
  replicationService,
} from '@ottla/rpc';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { freePorts } from '../../src/cluster/free-ports.ts';
import { issueCertificates, startCluster, startNode } from '../../src/index.ts';
import { boundToCertificate, NodeNames } from '../../src/security/peer-identity.ts';
import { Log } from './tls-rig.ts';

const log = new Log();
const cluster = await startCluster({ brokers: 2, security: true, logger: log.logger });
const { directory, ca, clientOptions } = cluster.security!;
const { clusterId } = cluster;
await issueCertificates(directory, {
  clients: ['alice'],
  nodes: new Map([
    [7, []],
    [100_007, []],
  ]),
});
const channels: RpcChannel[] = [];

afterAll(async () => {
  for (const channel of channels) channel.close();
  await cluster.stop();
});

/** By default to the peer port of node 1, with the certificate in this file. */
function channelWith(file: string | undefined, isPlain = false, port = cluster.nodes[0]!.ports.peer): RpcChannel {
  const certificate = file === undefined ? undefined : { name: file, bytes: readFileSync(join(directory, file)) };
  const material = materialOf({ certificate, authorities: { name: 'ca', bytes: Buffer.from(ca) } });
  const tls = isPlain ? undefined : createTlsClient({ load: () => material, trustOption: 'ca' });
  const peer = { host: '127.0.0.1', port, messageBytesMax: 65_536 };
  channels.push(createGrpcNetwork({ clock: nodeClock, timers: nodeTimers }).channel({ ...peer, tls }));
  return channels.at(-1)!;
}

test('the option security requires TLS and a login, and has those of admin', async () => {
  const admin = new Admin({ bootstrapServers: cluster.grpcBootstrap, ...clientOptions });
  const stranger = new Admin({ bootstrapServers: cluster.grpcBootstrap, tls: { ca } });
  onTestFinished(async () => {
    await Promise.all([admin.close(), stranger.close()]);
  });

  await admin.createTopics([{ name: 'orders' }]);

  expect(await admin.listTopics()).toHaveLength(1);
  await expect(stranger.listTopics()).rejects.toThrow(/log ?in/);
});

const asBytes = { encode: (bytes: Uint8Array) => bytes, decode: (bytes: Uint8Array) => bytes };
const methodAt = (path: string) => ({ path, kind: 'bidirectional', request: asBytes, response: asBytes }) as const;

test('FAULT-153 reflection needs a login, and health does not', async () => {
  const channel = channelWith(undefined, false, cluster.nodes[0]!.ports.grpc);
  const reflect = methodAt('/grpc.reflection.v1.ServerReflection/ServerReflectionInfo');
  const listServices = Uint8Array.of(0x3a, 0);
  const metadata = new Map([['authorization', `Basic ${btoa(`admin:${cluster.security!.password}`)}`]]);

  await expect(channel.unary(reflect, listServices)).rejects.toThrow(/requires a login/);
  expect(Buffer.from(await channel.unary(reflect, listServices, { metadata })).toString()).toContain('ottla.v1.Log');
  expect(await channel.unary(healthService.check, { service: '' })).toEqual({
    status: HealthCheckResponseServingStatus.serving,
  });
});

test("the peer port opens for no client's certificate, and not without one", async () => {
  const introduce = (channel: RpcChannel): Promise<unknown> => channel.unary(introductionService.introduce, {});

  expect(await introduce(channelWith('node-7.pem'))).toMatchObject({ nodeId: 1 });
  await expect(introduce(channelWith('clients/alice.pem'))).rejects.toThrow(/refuses the client's certificate/);
  await expect(introduce(channelWith(undefined))).rejects.toThrow(/requires a client certificate/);
  await expect(introduce(channelWith(undefined, true))).rejects.toThrow(/requires TLS/);

  await log.has(/"peer".*\(CN=alice\) is not that of a node/);
});

test('the peer port of a single node takes no calls on behalf of a user', async () => {
  await using single = await startNode({ memory: true, settings: { 'super.users': 'User:admin' } });
  const channel = channelWith(undefined, true, single.ports.peer);
  const metadata = new Map([
    ['ottla-method', '/ottla.v1.Users/ListUsers'],
    ['ottla-caller', 'kind=user&name=admin&host=127.0.0.1'],
  ]);

  const call = channel.unary(methodAt('/ottla.peer.v1.OnBehalf/Call'), new Uint8Array(), { metadata });

  await expect(call).rejects.toMatchObject({ code: 'unimplemented' });
});

const hello = { clusterId, from: 2, to: 1, fromEpoch: 1, address: '' };
const vote = { from: 2, to: 1, term: 99, content: { kind: 'voteReply', value: true } };

test.each<[string, RpcMethod<unknown, unknown>, object]>([
  ['Raft', raftService.deliver, { hello }],
  ['a Raft message behind its own hello', raftService.deliver, { hello: { ...hello, from: 7 }, messages: [vote] }],
  ['replication', replicationService.replicate, { hello }],
  ['forwarded commands', metadataPeersService.forward, { hello }],
  ['calls between brokers', peerCallsService.carry, { hello }],
  ['the bootstrap', foundingService.meet, hello],
  ['joining', learnersService.joinQuorum, { clusterId, nodeId: 2 }],
])('the certificate of node 7 does not speak for node 2 in %s', async (_, method, fields) => {
  const request = { ...(method.request.decode(new Uint8Array()) as object), ...fields };

  await expect(channelWith('node-7.pem').unary(method, request)).rejects.toThrow(/node-7.* was used for node 2/);
});

test('a server does not respond for another node than that of its certificate', async () => {
  const names = new NodeNames('node-{node.id}.ottla.internal');
  const channel = boundToCertificate(channelWith('node-7.pem'), names, () => [names.of(2)]);

  await expect(channel.unary(introductionService.introduce, {})).rejects.toThrow(/was used for node 1/);
});

test('a member of a cluster does not start with the certificate of another node', async () => {
  const settings = {
    ...{ 'node.id': 3, 'cluster.id': clusterId, 'metadata.nodes': '1@127.0.0.1:1', 'security.protocol': 'SSL' },
    'ssl.keystore.location': join(directory, 'node-7.pem'),
    'ssl.truststore.location': join(directory, 'ca.pem'),
  };

  await expect(startNode({ memory: true, ports: { peer: 1 }, settings })).rejects.toThrow(/lacks the DNS name node-3/);
});

test('the certificate of node 7 is not valid for a node 100007 that is a host of its own', async () => {
  const [peer = 0] = await freePorts('127.0.0.1', 1, createNodeRandomness());
  const start = (file: string) => {
    const settings = {
      'node.id': 100_007,
      'cluster.id': clusterId,
      roles: 'broker',
      'super.users': 'User:admin',
      'metadata.nodes': `1@127.0.0.1:${cluster.nodes[0]!.ports.peer}`,
      'security.protocol': 'SASL_SSL',
      'ssl.keystore.location': join(directory, file),
      'ssl.truststore.location': join(directory, 'ca.pem'),
    };
    return startNode({ memory: true, ports: { peer }, settings });
  };
  await expect(start('node-7.pem')).rejects.toThrow(/lacks the DNS name node-100007/);
  await using node = await start('node-100007.pem');
  const method = learnersService.joinQuorum;
  const request = { ...method.request.decode(new Uint8Array()), clusterId, nodeId: node.nodeId };

  await expect(channelWith('node-7.pem').unary(method, request)).rejects.toThrow(/was used for node 100007/);
});
