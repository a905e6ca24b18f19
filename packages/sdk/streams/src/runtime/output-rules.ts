/** Reads what the output topics demand, so that a task can fail one record instead of a whole transaction. */
import { isClusterError } from '../errors.ts';
import type { TopicRules } from '../task/records.ts';
import { manifestTopicOf } from './manifest.ts';
import { type InstanceParts, isPassing } from './parts.ts';

const refusals: readonly (string | undefined)[] = ['INVALID_TIMESTAMP', 'INVALID_RECORD', 'MESSAGE_TOO_LARGE'];

/** Returns whether any rule has changed. */
export async function refreshRules(parts: InstanceParts): Promise<boolean> {
  const { plan, rules } = parts;
  const before = JSON.stringify([...rules]);
  for (const topic of plan.outputs()) {
    const found = await rulesOf(parts, topic);
    if (found === undefined) rules.delete(topic);
    else rules.set(topic, found);
  }
  return before !== JSON.stringify([...rules]);
}

/** Whether a node has refused a record for a reason that the rules cover. */
export function isRefusal(error: unknown): boolean {
  if (!isClusterError(error)) return false;
  const { kafkaError, cause } = error;
  return refusals.includes(kafkaError) || isRefusal(cause);
}

/** Undefined if the user may not read the configs. A topic that does not exist yet will have the defaults of the cluster. */
async function rulesOf({ admin, settings }: InstanceParts, topic: string): Promise<TopicRules | undefined> {
  const describe = async (name: string): Promise<Map<string, string | undefined> | undefined> => {
    try {
      return new Map(
        (await admin.describeConfigs({ type: 'topic', name })).map((config) => [config.name, config.value]),
      );
    } catch (thrown) {
      if (!isClusterError(thrown)) throw thrown;
      if (thrown.kafkaError !== 'UNKNOWN_TOPIC_OR_PARTITION') {
        if (isPassing(thrown)) throw thrown;
        return undefined;
      }
      // The manifest sets no limits of time.
      const defaults = name === topic ? await describe(manifestTopicOf(settings.applicationId)) : undefined;
      return defaults && new Map([...defaults].filter(([config]) => config.startsWith('message.timestamp.')));
    }
  };
  const configs = await describe(topic);
  if (configs === undefined) return undefined;
  const limit = (name: string, applies: boolean): number =>
    applies ? Number(configs.get(name) ?? Infinity) : Infinity;
  const keepsTimes = configs.get('message.timestamp.type') !== 'LogAppendTime';
  return {
    needsKey: configs.get('cleanup.policy')?.includes('compact') === true,
    beforeMsMax: limit('message.timestamp.before.max.ms', keepsTimes),
    afterMsMax: limit('message.timestamp.after.max.ms', keepsTimes),
    bytesMax: limit('max.message.bytes', settings.compressionType === 'none'),
  };
}
