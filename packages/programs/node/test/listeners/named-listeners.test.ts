/**
 * Two nodes with listeners for clients inside and outside of their network. The inside addresses cannot be resolved here,
 * so a client from outside works only if all responses have the outside addresses.
 */
import { silentLogger } from '@ottla/base';
import { createNodeRandomness, nodeClock, nodeTimers } from '@ottla/platform-node';
import { clusterService, createGrpcNetwork } from '@ottla/rpc';
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { freePorts } from '../../src/cluster/free-ports.ts';
import { type Node, resolveNodeSettings, startNodeWith } from '../../src/index.ts';
import { Received, topic } from '../clients/groups-rig.ts';
import { joinWithKafkaJs } from '../clients/kafkajs-member.ts';

const local = '127.0.0.1';
const portsPerNode = 6;
let ports: readonly (readonly number[])[];
let nodes: readonly Node[];

async function start(index: number): Promise<Node> {
  const [inside = 0, outside = 0, grpcInside = 0, grpcOutside = 0, peer = 0, http = 0] = ports[index] ?? [];
  const texts = new Map<string, string>([
    ['node.id', `${index + 1}`],
    ['cluster.id', 'the-cluster'],
    ['metadata.nodes', ports.map((own, other) => `${other + 1}@${local}:${own[4]}`).join()],
    ['listeners', `INTERNAL://:${inside},EXTERNAL://:${outside}`],
    ['advertised.listeners', `INTERNAL://node-${index + 1}.invalid:9092`],
    ['grpc.listeners', `INTERNAL://:${grpcInside},EXTERNAL://:${grpcOutside}`],
    ['grpc.advertised.listeners', `INTERNAL://node-${index + 1}.invalid:9093`],
    ['peer.port', `${peer}`],
    ['http.port', `${http}`],
    ['offsets.topic.num.partitions', '2'],
  ]);
  return await startNodeWith(resolveNodeSettings([{ name: 'test', texts }]), { memory: true, logger: silentLogger });
}

beforeAll(async () => {
  const free = await freePorts(local, 2 * portsPerNode, createNodeRandomness());
  ports = [free.slice(0, portsPerNode), free.slice(portsPerNode)];
  nodes = await Promise.all([start(0), start(1)]);
});
afterAll(async () => {
  await Promise.all(nodes.map((node) => node.stop()));
});

it('a Kafka client from outside creates topics, produces, and consumes in a group', async () => {
  const brokers = [`${local}:${ports[0]?.[1]}`];
  const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING });
  const admin = kafka.admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic, numPartitions: 4, replicationFactor: 2 }] });
  const cluster = await admin.describeCluster();
  await admin.disconnect();
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  const values = ['0', '1', '2', '3'];
  await producer.send({ topic, messages: values.map((value, partition) => ({ value, partition })) });
  await producer.disconnect();
  const received = new Received();
  const member = await joinWithKafkaJs({ kafka: () => kafka }, received);
  await received.until(values);
  await member.consumer.disconnect();

  expect(cluster.brokers.map(({ port }) => port)).toEqual(ports.map((own) => own[1]));
});

it('gRPC clients get the addresses of the listener that they have connected to', async () => {
  const network = createGrpcNetwork({ clock: nodeClock, timers: nodeTimers });
  const seen: string[][] = [];
  for (const port of [ports[0]?.[2], ports[0]?.[3]]) {
    const channel = network.channel({ host: local, port: port ?? 0, messageBytesMax: 1_000_000 });
    const described = await channel.unary(clusterService.describeCluster, {});
    const metadata = await channel.unary(clusterService.getMetadata, {
      topics: [],
      allTopics: false,
      allowAutoCreate: false,
    });
    channel.close();
    expect(metadata.nodes).toEqual(described.nodes);
    seen.push(described.nodes.map(({ host, port: at }) => `${host}:${at}`));
  }

  expect(seen).toEqual([['node-1.invalid:9093', 'node-2.invalid:9093'], ports.map((own) => `${local}:${own[3]}`)]);
});
