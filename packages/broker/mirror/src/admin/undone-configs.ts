/**
 * Finds the config changes of mirror topics that the next sync would undo within seconds. That depends on which configs the source has. For
 * example, Kafka has none for schema validation, so an operator may set them here. An Ottla source would overwrite them.
 */
import { SourceClient, SourceError } from '@ottla/kafka-source';
import { ConfigResourceType, configOf, effectiveConfigOf, type MirrorState, topicByName } from '@ottla/metadata-core';
import type { ProposedConfigs } from '@ottla/services';
import { sourceConfigOf } from '../context.ts';
import { configCheckMsMax } from '../plans/limits.ts';
import { undoneConfigs } from '../plans/plan-configs.ts';
import type { SourceTopic } from '../plans/plan-topics.ts';
import { listTopics, withConfigs } from '../sync/read-source.ts';
import type { SyncContext } from '../sync/sync-context.ts';

/** The reasons to refuse, by topic. A mirror that is paused or has lost its source undoes nothing, so a promotion can be prepared then. */
export async function configRefusals(context: SyncContext, proposed: ProposedConfigs): Promise<Map<string, string>> {
  const image = context.metadata.image();
  const inherited = effectiveConfigOf(image, new Map(), context.defaults);
  const refusals = new Map<string, string>();
  const check = async (mirror: MirrorState): Promise<void> => {
    const names = [...proposed.keys()].filter((name) => topicByName(image, name)?.mirror?.link === mirror.name);
    if (mirror.isPaused || names.length === 0) return;
    for (const { name, configs } of await readSource(context, mirror, names)) {
      const own = proposed.get(name);
      if (own === undefined || typeof configs === 'string') continue;
      const replicas = topicByName(image, name)?.partitions[0]?.replicas.length ?? 1;
      const before = configOf(image, { type: ConfigResourceType.topic, name });
      const undone = undoneConfigs(configs, before, { own, inherited, replicas });
      if (undone.length > 0)
        refusals.set(
          name,
          `Topic ${name} is a mirror topic, and mirror ${mirror.name} would undo the change of ${undone.join(', ')}; change it on the source, or here after "ottla mirror promote ${mirror.name}". Nothing was changed.`,
        );
    }
  };
  await Promise.all([...image.links.values()].map(check));
  return refusals;
}

async function readSource(context: SyncContext, mirror: MirrorState, names: readonly string[]): Promise<SourceTopic[]> {
  let source: SourceClient | undefined;
  let expire = (): void => undefined;
  const expired = new Promise<SourceTopic[]>((resolve) => (expire = () => resolve([])));
  const timer = context.timers.after(configCheckMsMax, expire);
  const read = async (client: SourceClient): Promise<SourceTopic[]> =>
    withConfigs(client, await listTopics(client, names));
  try {
    source = new SourceClient(context, sourceConfigOf(context, mirror), { clusterId: mirror.sourceClusterId });
    return await Promise.race([read(source), expired]);
  } catch (error) {
    if (error instanceof SourceError) return [];
    throw error;
  } finally {
    timer.cancel();
    source?.close();
  }
}
