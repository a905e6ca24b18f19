/** Warns of topics with three or more replicas in the file that inherit `min.insync.replicas=1`, as those from earlier versions do. */
import { topicsText } from '@ottla/base';
import type { ClusterFile } from '../model.ts';
import { type Clients, collect } from './clients.ts';

const config = 'min.insync.replicas';

export async function singleCopyNotes({ admin }: Clients, file: ClusterFile): Promise<readonly string[]> {
  if (file.brokers.some(({ name, configs }) => name === 'all' && Number(configs[config]) > 1)) return [];
  const named = file.topics.filter(({ replicationFactor = 0, configs }) => replicationFactor >= 3 && !configs[config]);
  const values = await collect(
    named.map(({ name }) => name),
    async (name) => {
      // The topic may not exist yet.
      const [found] = await admin.describeConfigs({ type: 'topic', name }, [config]).catch(() => []);
      return found?.source === 'topic' ? undefined : found?.value;
    },
  );
  const names = [...values.keys()].filter((name) => values.get(name) === '1');
  if (names.length === 0) return [];
  return [
    `${config} is 1 for ${topicsText(names)}, so acks=all may be acknowledged with one copy; beside replicationFactor, write the config ${config}: 2`,
  ];
}
