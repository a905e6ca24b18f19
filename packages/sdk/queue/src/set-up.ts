import type { Admin, ConfigDescription } from '@ottla/admin';
import { messageOf } from '@ottla/base';
import { type ClientPlatform, ClosedError, InvalidOptionError, OttlaClientError, wait } from '@ottla/client-core';
import { setUpMsMax } from './limits.ts';
import { baseConfigs, deadLetterConfig, defaultConfigs, orderConfig } from './options.ts';

interface SetUpParts {
  readonly admin: Admin;
  readonly platform: ClientPlatform;
  readonly topic: string;
  readonly group: string;
  readonly partitions: number | undefined;
  /** The configs of the group that the options name. */
  readonly chosen: Readonly<Record<string, string>>;
  readonly isClosed: () => boolean;
}

/** How a topic treats unfinished jobs. */
interface Keeping {
  readonly retentionMs: number;
  readonly isCompacted?: boolean;
}

const hasError = (error: unknown, ...names: readonly string[]): boolean =>
  error instanceof OttlaClientError && names.includes(error.kafkaError ?? '');
const isDenied = (error: unknown): boolean =>
  hasError(error, 'TOPIC_AUTHORIZATION_FAILED', 'GROUP_AUTHORIZATION_FAILED');

/** Creates the topic and the group of a queue if they are missing. If they are as they should be, it only reads. */
export class SetUp {
  readonly #parts: SetUpParts;

  constructor(parts: SetUpParts) {
    this.#parts = parts;
  }

  /** Resolves with the time for which the topic keeps an unfinished job. NaN: the user may not see that. */
  forAdding(): Promise<number> {
    const { admin, topic, group, chosen, platform } = this.#parts;
    return this.#repeat(async () => {
      const { retentionMs, isNew, isCompacted } = await this.#ensureTopic();
      if (isCompacted === true)
        throw new InvalidOptionError(
          `topic ${topic} is compacted, so a job would replace earlier ones with its key; set cleanup.policy=delete on the topic`,
        );
      // The group makes the jobs visible to operators before the first worker runs.
      if (isNew) {
        const creating = this.#repeat(() =>
          this.#configure(baseConfigs, chosen).then(() => admin.queues.create(group, topic)),
        );
        await creating.catch((error: unknown) =>
          platform.logger.info('queue.group.not_created', { group, reason: messageOf(error) }),
        );
      }
      return retentionMs;
    });
  }

  /** Resolves with the configs that a node must know before it delivers jobs. */
  forWorking(): Promise<string[]> {
    const { group, chosen } = this.#parts;
    return this.#repeat(async () => {
      await this.#ensureTopic();
      const defaults = defaultConfigs(group);
      try {
        await this.#configure(defaults, chosen);
        return Object.keys({ ...defaults, ...chosen });
      } catch (error) {
        if (!isDenied(error) || Object.keys(chosen).length > 0) throw error;
        // An administrator has the configs in hand. Without these, jobs could come early or out of order, or be dropped.
        return [...Object.keys(baseConfigs), orderConfig, deadLetterConfig];
      }
    });
  }

  async #ensureTopic(): Promise<Keeping & { readonly isNew: boolean }> {
    const { admin, topic, partitions } = this.#parts;
    try {
      return { ...keepingOf(await admin.describeConfigs({ type: 'topic', name: topic })), isNew: false };
    } catch (error) {
      if (isDenied(error)) return { retentionMs: Number.NaN, isNew: false };
      if (!hasError(error, 'UNKNOWN_TOPIC_OR_PARTITION')) throw error;
    }
    const configs = { 'retention.keep.unfinished': 'true' };
    await admin.createTopics([{ name: topic, configs, ...(partitions === undefined ? {} : { partitions }) }]);
    return { retentionMs: Infinity, isNew: true };
  }

  async #configure(
    defaults: Readonly<Record<string, string>>,
    chosen: Readonly<Record<string, string>>,
  ): Promise<void> {
    const { admin, group } = this.#parts;
    const resource = { type: 'group', name: group } as const;
    const described = await admin.describeConfigs(resource);
    const own = new Map(
      described.filter(({ source }) => source === 'group').map(({ name, value = '' }) => [name, value]),
    );
    const wanted = { ...defaults, ...Object.fromEntries(own), ...chosen };
    const changed = Object.entries(wanted).filter(([name, value]) => own.get(name) !== value);
    const deadLetterTopic = changed.find(([name]) => name === deadLetterConfig)?.[1] ?? '';
    if (deadLetterTopic !== '') await this.#ensureDeadLetterTopic(deadLetterTopic);
    if (changed.length > 0)
      await admin.alterConfigs(
        resource,
        changed.map(([name, value]) => ({ name, operation: 'set', value })),
      );
  }

  async #ensureDeadLetterTopic(name: string): Promise<void> {
    // A letter is larger than its job.
    const configs = { 'errors.deadletterqueue.group.enable': 'true', 'max.message.bytes': String(2 * 1024 * 1024) };
    await this.#parts.admin.createTopics([{ name, partitions: 1, configs }]).catch((error: unknown) => {
      if (!hasError(error, 'TOPIC_ALREADY_EXISTS')) throw error;
    });
  }

  /** Another process may create the same topic at the same time. */
  async #repeat<Result>(step: () => Promise<Result>): Promise<Result> {
    const { platform, isClosed, topic } = this.#parts;
    const untilMs = platform.clock.monotonicMs() + setUpMsMax;
    for (let pauseMs = 50; ; pauseMs = Math.min(2 * pauseMs, 1_000)) {
      try {
        return await step();
      } catch (error) {
        const mayPass =
          hasError(error, 'TOPIC_ALREADY_EXISTS') || (error instanceof OttlaClientError && error.retriable);
        if (!mayPass || platform.clock.monotonicMs() >= untilMs) throw error;
      }
      if (isClosed()) throw new ClosedError(`queue ${topic} was closed`);
      await wait(platform.timers, pauseMs);
    }
  }
}

function keepingOf(configs: readonly ConfigDescription[]): Keeping {
  const valueOf = (config: string): string => configs.find(({ name }) => name === config)?.value ?? '';
  const retentionMs = Number(valueOf('retention.ms'));
  const isKept = valueOf('retention.keep.unfinished') === 'true' || retentionMs < 0;
  return { retentionMs: isKept ? Infinity : retentionMs, isCompacted: valueOf('cleanup.policy').includes('compact') };
}
