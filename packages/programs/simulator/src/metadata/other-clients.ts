/** Clients that watch keys at changing nodes, create topics, and register brokers. */
import type { BrokerId } from '@ottla/base';
import type { Revision } from '@ottla/metadata-core';
import type { SeededRandomness } from '@ottla/testing';
import { anyNode, type ClientContext, submitted } from './client-context.ts';
import { WatchRevisions } from './invariants/watches.ts';
import { keysPrefix } from './key-client.ts';

/** Watches for a while, then resumes at another node from its position. */
export async function watcher(_name: string, context: ClientContext, chance: SeededRandomness): Promise<void> {
  const reported = new WatchRevisions(context.revisions, context.report);
  while (!context.isOver()) {
    await context.pause(chance.below(context.swarm.thinkMs * 2) + 1);
    const node = anyNode(context, chance);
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
    const isGone = (): boolean => life.isOver || context.isOver();
    for (let pollsLeft = chance.between(1, 40); pollsLeft > 0 && watch !== undefined && !isGone(); pollsLeft -= 1) {
      for (let batch = watch.take(); batch !== undefined; batch = watch.take()) reported.took(batch);
      await context.pause(chance.below(context.swarm.thinkMs * 2) + 1);
    }
    watch?.close();
    reported.broken();
  }
}

export async function topicMaker(name: string, context: ClientContext, chance: SeededRandomness): Promise<void> {
  for (let count = 0; !context.isOver(); count += 1) {
    await context.pause(chance.below(context.swarm.thinkMs * 10));
    const node = anyNode(context, chance);
    if (node === undefined) continue;
    if (count % 4 === 0) await register(name, context, chance);
    else await createTopic(`${name}-${count}`, name, context, chance);
  }
}

async function createTopic(
  topic: string,
  name: string,
  context: ClientContext,
  chance: SeededRandomness,
): Promise<void> {
  const node = anyNode(context, chance);
  if (node === undefined) return;
  const request = { name: topic, partitions: 1, replicationFactor: 1, assignments: [], configs: new Map() };
  const result = await submitted(node, { kind: 'createTopics', topics: [request], validateOnly: false });
  if (result?.kind === 'refused') context.acknowledged.topic(topic, 'refused');
  if (result?.kind !== 'committed') return;
  context.acknowledged.topic(topic, result.reply.topics[0]?.outcome.code === 0 ? 'committed' : 'refused');
  context.served(name);
}

async function register(name: string, context: ClientContext, chance: SeededRandomness): Promise<void> {
  const node = anyNode(context, chance);
  if (node === undefined) return;
  const brokerId = (100 + chance.below(3)) as BrokerId;
  const incarnationId = Array.from({ length: 32 }, () => chance.below(16).toString(16)).join('');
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
    context.acknowledged.given(`epoch ${result.reply.brokerEpoch}`, `${name} ${incarnationId}`);
}
