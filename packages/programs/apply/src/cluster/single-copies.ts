/** Notes on topics that name three or more replicas. Unlike a topic that names none, they get no `min.insync.replicas=2` by themselves. */
import { topicsText } from '@ottla/base';
import type { ClusterFile } from '../model.ts';
import { type Clients, collect } from './clients.ts';

const config = 'min.insync.replicas';

/** Only the cluster knows the default of its nodes, so a topic that does not exist yet gets a conditional note. */
export async function singleCopyNotes({ admin }: Clients, file: ClusterFile): Promise<readonly string[]> {
  if (file.brokers.some(({ name, configs }) => name === 'all' && Number(configs[config]) > 1)) return [];
  const named = file.topics.filter(({ replicationFactor = 0, configs }) => replicationFactor >= 3 && !configs[config]);
  const values = await collect(
    named.map(({ name }) => name),
    async (name) => {
      const [found] = await admin.describeConfigs({ type: 'topic', name }, [config]).catch(() => []);
      return found?.source === 'topic' ? undefined : (found?.value ?? 'unknown');
    },
  );
  const note = (value: string, condition: string): string[] => {
    const names = [...values.keys()].filter((name) => values.get(name) === value);
    if (names.length === 0) return [];
    return [
      `${config} is 1 for ${topicsText(names)}${condition}, so acks=all may be acknowledged with one copy; beside replicationFactor, write the config ${config}: 2`,
    ];
  };
  return [...note('1', ''), ...note('unknown', ' unless the brokers set it')];
}
