/** Clients that watch keys at changing nodes, create topics, and register brokers. */
import type { BrokerId } from '@ottla/base';
import type { Revision } from '@ottla/metadata-core';
import { anyNode, type Client, submitted } from './client-context.ts';
import { WatchRevisions } from './invariants/watches.ts';
import { keysPrefix } from './key-client.ts';

/** Watches for a while, then resumes at another node from its position. */
export async function watcher(client: Client): Promise<void> {
  const { chance } = client;
  const reported = new WatchRevisions(client.revisions, client.report);
  while (!client.isOver()) {
    await client.pause(chance.below(client.swarm.thinkMs * 2) + 1);
    const node = anyNode(client);
    if (node === undefined) continue;
    const watch = node.access.watch(
      { prefixes: [keysPrefix], elections: [] },
      reported.position as Revision,
      () => undefined,
    );
    const life = { isOver: false };
    void node.ended.then(() => {
      life.isOver = true;
    });
    const isGone = (): boolean => life.isOver || client.isOver();
    for (let pollsLeft = chance.between(1, 40); pollsLeft > 0 && watch !== undefined && !isGone(); pollsLeft -= 1) {
      for (let batch = watch.take(); batch !== undefined; batch = watch.take()) reported.took(batch);
      await client.pause(chance.below(client.swarm.thinkMs * 2) + 1);
    }
    watch?.close();
    reported.broken();
  }
}

export async function topicMaker(client: Client): Promise<void> {
  for (let count = 0; !client.isOver(); count += 1) {
    await client.pause(client.chance.below(client.swarm.thinkMs * 10));
    const node = anyNode(client);
    if (node === undefined) continue;
    if (count % 4 === 0) await register(client);
    else await createTopic(`${client.name}-${count}`, client);
  }
}

async function createTopic(topic: string, client: Client): Promise<void> {
  const node = anyNode(client);
  if (node === undefined) return;
  const request = { name: topic, partitions: 1, replicationFactor: 1, assignments: [], configs: new Map() };
  const result = await submitted(node, { kind: 'createTopics', topics: [request], validateOnly: false });
  if (result?.kind === 'refused') client.acknowledged.topic(topic, 'refused');
  if (result?.kind !== 'committed') return;
  client.acknowledged.topic(topic, result.reply.topics[0]?.outcome.code === 0 ? 'committed' : 'refused');
  client.served(client.name);
}

async function register(client: Client): Promise<void> {
  const node = anyNode(client);
  if (node === undefined) return;
  const brokerId = (100 + client.chance.below(3)) as BrokerId;
  const incarnationId = Array.from({ length: 32 }, () => client.chance.below(16).toString(16)).join('');
  const command = {
    kind: 'registerBroker',
    brokerId,
    incarnationId,
    endpoints: [],
    rack: undefined,
    fenced: false,
  } as const;
  const result = await submitted(node, command);
  if (result?.kind === 'committed' && result.reply.outcome.code === 0)
    client.acknowledged.given(`epoch ${result.reply.brokerEpoch}`, `${client.name} ${incarnationId}`);
}
