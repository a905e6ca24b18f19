import type { Admin, ConfigDescription } from '@ottla/admin';
import {
  backoffMs,
  chanceOf,
  counted,
  messageOf,
  queueOptionPair,
  queueOptions,
  queueOptionText,
  retry,
} from '@ottla/base';
import {
  type ClientPlatform,
  ClosedError,
  hasError,
  InvalidOptionError,
  ifRefused,
  OttlaClientError,
  RequestFailedError,
  TimedOutError,
  within,
} from '@ottla/client-core';
import { activeJobsMax } from '../limits.ts';
import { ownValues, setRetention, type TopicRetention } from '../options/keep.ts';
import {
  baseConfigs,
  deadLetterConfig,
  defaultConfigs,
  maxActiveConfig,
  orderConfig,
  stepsConfig,
} from './group-configs.ts';
import { ensureJournalTopic } from './journal-topic.ts';
import { warnOfOptions } from './option-warnings.ts';
import { checkSharedGroup, inheritedRisks } from './shared-group.ts';

interface SetUpParts {
  readonly admin: Admin;
  readonly platform: ClientPlatform;
  readonly topic: string;
  readonly group: string;
  readonly partitions: number | undefined;
  /** The configs of the group that the options name. */
  readonly chosen: Readonly<Record<string, string>>;
  /** The configs that `keep` gives to topics, by their names. */
  readonly topicConfigs: Readonly<Record<string, TopicRetention>>;
  readonly isClosed: () => boolean;
  readonly timeoutMs: number;
}

/** What a sender must know for jobs with options. */
export interface OptionSupport {
  readonly partitions: number;
  /** Whether the cluster follows `deduplicateFor` and `debounce`. */
  readonly hasIdPeriods: boolean;
  /** Whether it follows `maxWait`. */
  readonly hasMaxWait: boolean;
}

/** How a topic treats unfinished jobs. */
interface Keeping {
  readonly retentionMs: number;
  readonly isCompacted?: boolean;
}

const locksConfig = 'share.partition.max.record.locks';
const keepConfig = 'retention.keep.unfinished';
const takesLettersConfig = 'errors.deadletterqueue.group.enable';
const endlessRetention = { 'retention.ms': '-1', 'retention.bytes': '-1' };
const retentionConfigs = [keepConfig, 'retention.ms', 'retention.bytes'];

const isDenied = (error: unknown): boolean =>
  hasError(error, 'TOPIC_AUTHORIZATION_FAILED', 'GROUP_AUTHORIZATION_FAILED');

/** Creates the topic and the group of a queue if they are missing. If they are as they should be, it only reads. */
export class SetUp {
  /** Replaced by `setMaxActive`, which changes `chosen`. */
  #parts: SetUpParts;
  #hasWorker = false;
  /** Whether a worker has stored the options. Storing them again would undo a later `setMaxActive` of another process. */
  #hasStoredChosen = false;
  /** Settles when the workers so far have stored the options, or have failed to. */
  #workersSetUp: Promise<unknown> = Promise.resolve();
  /** The limit of active jobs in a partition, once a worker has read it. */
  #activeJobsMax = Infinity;

  constructor(parts: SetUpParts) {
    this.#parts = parts;
  }

  checkOpen(): void {
    if (this.#parts.isClosed()) throw new ClosedError(`queue ${this.#parts.topic} is closed`);
  }

  /** False also if no node responds. */
  isTopicMissing(): Promise<boolean> {
    return this.#parts.admin.describeTopics([this.#parts.topic], { sizes: false }).then(
      () => false,
      (error: unknown) => hasError(error, 'UNKNOWN_TOPIC_OR_PARTITION'),
    );
  }

  /** Resolves with the time for which the topic keeps an unfinished job. NaN: the user may not see that. */
  forAdding(): Promise<number> {
    const { admin, topic, group, chosen, platform } = this.#parts;
    return this.retry(async () => {
      const { retentionMs, isNew, isCompacted } = await this.#ensureTopic();
      if (isCompacted === true)
        throw new InvalidOptionError(
          `topic ${topic} is compacted, so a job would replace earlier ones with its key; set cleanup.policy=delete on the topic`,
        );
      // The group makes the jobs visible to operators before the first worker runs.
      if (isNew) {
        const creating = this.retry(() =>
          this.#configure({ ...baseConfigs, ...chosen }, {}).then(() => admin.queues.create(group, topic)),
        );
        await creating.catch((error: unknown) =>
          platform.logger.info('queue.group.not_created', { group, reason: messageOf(error) }),
        );
      }
      if (!this.#hasWorker && Object.keys(chosen).length > 0) await this.#offerChosen();
      return retentionMs;
    });
  }

  /** Jobs can be looked up and awaited before the first one is added, and before the first worker runs. */
  forJobs(): Promise<void> {
    const { admin, topic, group, chosen } = this.#parts;
    return this.retry(async () => {
      try {
        await admin.queues.describeTopic(group, topic);
      } catch (error) {
        if (!hasError(error, 'GROUP_ID_NOT_FOUND')) throw error;
        await this.#createQueue();
      }
      if (Object.keys(chosen).length > 0 && !this.#hasStoredChosen)
        await (this.#hasWorker ? this.#configure({}, chosen) : this.#offerChosen());
    });
  }

  async #createQueue(): Promise<void> {
    const { admin, topic, group, chosen } = this.#parts;
    try {
      await this.#ensureTopic();
      await this.#configure({ ...baseConfigs, ...chosen }, {});
      await admin.queues.create(group, topic);
    } catch (cause) {
      if (!isDenied(cause)) throw cause;
      const { message, kafkaError } = cause as OttlaClientError;
      throw new RequestFailedError(
        `no worker has set up queue ${topic} yet; start one first, because that needs the role worker (${message})`,
        { cause, kafkaError },
      );
    }
  }

  /** Rejects if the cluster would ignore the options of jobs. */
  forOptions(): Promise<OptionSupport> {
    const jobs = this.#parts.admin.queues.jobs(this.#parts.group, this.#parts.topic);
    return this.retry(async () => {
      const support = await jobs.optionSupport();
      const partitions = await jobs.partitionCount().catch(async (error: unknown) => {
        // The topic may have been deleted since the first job.
        await this.#ensureTopic();
        throw error;
      });
      return { partitions, ...support };
    });
  }

  /** Resolves with the configs that a node must know before it delivers jobs. */
  forWorking(concurrency: number): Promise<string[]> {
    const { group, chosen, platform } = this.#parts;
    this.#hasWorker = true;
    const settingUp = this.retry(async () => {
      await this.#ensureTopic();
      const defaults = defaultConfigs(group, chosen);
      try {
        const configs = await this.#configure(defaults, chosen);
        this.#checkSteps(configs);
        await this.#allowConcurrency(concurrency, configs);
        await this.#checkOtherQueues(configs);
        await this.#setRetentions(configs);
        if (!this.#hasStoredChosen) warnOfOptions(platform.logger, group, chosen, ownValues(configs));
        this.#hasStoredChosen = true;
        return Object.keys({ ...defaults, ...chosen });
      } catch (error) {
        if (!isDenied(error) || Object.keys(chosen).length > 0) throw error;
        // An administrator has the configs in hand. Without these, jobs could come early or out of order, or be dropped.
        return [...Object.keys(baseConfigs), orderConfig, deadLetterConfig];
      }
    });
    this.#workersSetUp = Promise.allSettled([this.#workersSetUp, settingUp]).then(() => undefined);
    return settingUp;
  }

  /** The queue must exist. 0 removes the limit. */
  async setMaxActive(count: number): Promise<void> {
    const { admin, group, chosen } = this.#parts;
    const value = String(count);
    await this.#workersSetUp;
    await this.retry(async () => {
      await this.#checkPartitionsFor(count);
      await admin.alterConfigs({ type: 'group', name: group }, [{ name: maxActiveConfig, operation: 'set', value }]);
    });
    // The next worker of this object would otherwise restore the value of the option.
    this.#parts = {
      ...this.#parts,
      chosen: Object.fromEntries(Object.entries(chosen).filter(([name]) => name !== maxActiveConfig)),
    };
  }

  /** A worker without steps would run a resumed job from its start, and repeat what its steps have done. */
  #checkSteps(configs: readonly ConfigDescription[]): void {
    if (!this.#isStepsWorker && ownValues(configs)[stepsConfig] === 'true')
      throw new InvalidOptionError(
        `the jobs of queue ${this.#parts.topic} have steps, so its workers need the option steps: true`,
      );
  }

  async #checkPartitionsFor(maxActive: number): Promise<void> {
    if (maxActive === 0) return;
    const { admin, topic } = this.#parts;
    const [described] = await admin.describeTopics([topic], { sizes: false });
    const partitions = described?.partitions.length ?? 0;
    if (maxActive < partitions)
      throw new InvalidOptionError(
        `maxActive is ${maxActive}, but each of the ${partitions} partitions of queue ${topic} needs a share of it; raise it to at least ${partitions}, or use a queue with partitions: 1`,
      );
  }

  /** A process that only adds stores the options for which the group has no value. It must not undo those of running workers. */
  async #offerChosen(): Promise<void> {
    const { group, chosen, platform } = this.#parts;
    const hint = 'the options of a queue apply to its whole group; give them to the queue of the workers';
    const warn = (reason: string): void => platform.logger.warn('queue.option.ignored', { group, reason, hint });
    try {
      for (const { name, value = '', source } of await this.#configure(chosen, {}))
        if (source === 'group' && name in chosen && value !== chosen[name])
          warn(
            `the group has ${queueOptionPair(name, value)}, and this process asks for ${queueOptionText(name, chosen[name] ?? '')}`,
          );
    } catch (error) {
      warn(messageOf(error));
    }
  }

  async #checkOtherQueues(configs: readonly ConfigDescription[]): Promise<void> {
    const { admin, topic, group, chosen, platform } = this.#parts;
    // Two queues that start together both find the group empty. Once both belong to it, the overwritten one notices the other.
    if (group !== topic && Object.keys(chosen).length > 0) {
      await admin.queues.create(group, topic);
      await this.#configure({}, chosen);
    }
    const inherited = (await inheritedRisks(this.#parts, configs)).join(' ');
    const hint = 'all queues of a group have the same options; pass them to this queue too, or give it its own group';
    if (inherited !== '') platform.logger.warn('queue.option.inherited', { topic, group, inherited, hint });
  }

  async #setRetentions(groupBefore: readonly ConfigDescription[]): Promise<void> {
    const { admin, platform, topic, group, chosen, topicConfigs } = this.#parts;
    const stored = groupBefore.find(({ name, source }) => name === deadLetterConfig && source === 'group');
    const lettersTopic = chosen[deadLetterConfig] ?? (stored ? stored.value : defaultConfigs(group)[deadLetterConfig]);
    for (const [name, retention] of Object.entries(topicConfigs)) {
      const kind = name === group ? 'completed' : 'dead';
      if (name === (kind === 'dead' ? lettersTopic : topic))
        await setRetention(admin, platform.logger, { topic: name, kind, retention, groupBefore });
    }
  }

  /** Kafka's default of 2,000 locks would limit the concurrency of all workers together. */
  async #allowConcurrency(concurrency: number, configs: readonly ConfigDescription[]): Promise<void> {
    const { admin, group } = this.#parts;
    const config = configs.find(({ name }) => name === locksConfig);
    let jobsMax = Number(config?.value);
    if (config?.source === 'default') {
      try {
        await admin.alterConfigs({ type: 'group', name: group }, [
          { name: locksConfig, operation: 'set', value: String(activeJobsMax) },
        ]);
        jobsMax = activeJobsMax;
      } catch (error) {
        if (!isDenied(error)) throw error;
      }
    }
    this.#activeJobsMax = jobsMax;
    this.checkConcurrency(concurrency);
  }

  checkConcurrency(concurrency: number): void {
    const { group, platform } = this.#parts;
    const jobsMax = this.#activeJobsMax;
    const hint = `a partition has at most ${jobsMax} active jobs; raise ${locksConfig} of the group, or add partitions`;
    if (concurrency > jobsMax) platform.logger.warn('queue.concurrency.limited', { group, concurrency, hint });
  }

  async #ensureTopic(): Promise<Keeping & { readonly isNew: boolean }> {
    const { admin, topic, chosen } = this.#parts;
    // With one partition, any job can use any slot of `maxActive`.
    const { partitions = Number(chosen[maxActiveConfig]) > 0 ? 1 : undefined } = this.#parts;
    try {
      const described = await admin.describeConfigs({ type: 'topic', name: topic }).catch((error: unknown) => {
        if (!isDenied(error)) throw error;
      });
      if (described === undefined) return { retentionMs: await this.#retentionForWriters(), isNew: false };
      const keeping = keepingOf(described);
      if (hasDefaultRetention(described) && keeping.retentionMs !== Infinity) await this.#checkNoneExpired();
      const isKept = await this.#replaceDefaultRetention(topic, described, { [keepConfig]: 'true' });
      return { ...keeping, retentionMs: isKept ? Infinity : keeping.retentionMs, isNew: false };
    } catch (error) {
      if (!hasError(error, 'UNKNOWN_TOPIC_OR_PARTITION')) throw error;
    }
    const configs = { [keepConfig]: 'true' };
    await admin.createTopics([{ name: topic, configs, ...(partitions === undefined ? {} : { partitions }) }]);
    return { retentionMs: Infinity, isNew: true };
  }

  /**
   * A plain producer may have added jobs long before any program opened the queue. Until then, its topic had the default retention. A queue
   * with its own group reads a topic of events, whose old records are no jobs.
   */
  async #checkNoneExpired(): Promise<void> {
    const { admin, topic, group } = this.#parts;
    if (group !== topic) return;
    const [described] = await admin.describeTopics([topic]);
    const deleted =
      described?.partitions.reduce((sum, { logStartOffset }) => sum + Math.max(0, logStartOffset), 0) ?? 0;
    if (deleted === 0) return;
    const exists = await admin.queues.describeTopic(group, topic).then(
      () => true,
      (error: unknown) => !hasError(error, 'GROUP_ID_NOT_FOUND'),
    );
    if (exists) return;
    throw new InvalidOptionError(
      `topic ${topic} has deleted ${counted(deleted, 'record')} before it became a queue, so no worker can run them. Add those jobs again if you need them. To continue with the remaining ones, run "ottla config set topic ${topic} ${keepConfig}=true"`,
    );
  }

  /** NaN if the cluster does not tell it to this user. */
  async #retentionForWriters(): Promise<number> {
    const { admin, group, topic } = this.#parts;
    try {
      return (await admin.queues.jobs(group, topic).retentionMs()) ?? Number.NaN;
    } catch (error) {
      if (isRetriable(error)) throw error;
      return Number.NaN;
    }
  }

  /** Sets the values unless somebody has chosen a retention, and resolves with whether it has. Otherwise `ottla doctor` names the risk. */
  async #replaceDefaultRetention(
    topic: string,
    configs: readonly ConfigDescription[],
    values: Readonly<Record<string, string>>,
  ): Promise<boolean> {
    const { admin, platform } = this.#parts;
    if (!hasDefaultRetention(configs)) return false;
    const changes = Object.entries(values).map(([name, value]) => ({ name, operation: 'set' as const, value }));
    const config = changes.map(({ name, value }) => `${name}=${value}`).join(' ');
    try {
      await admin.alterConfigs({ type: 'topic', name: topic }, changes);
      platform.logger.info('queue.retention.set', { topic, config });
      return true;
    } catch (error) {
      if (isRetriable(error)) throw error;
      const hint = `the default retention deletes jobs; run "ottla config set topic ${topic} ${config}"`;
      platform.logger.warn('queue.retention.not_set', { topic, reason: messageOf(error), hint });
      return false;
    }
  }

  /** For a topic that an administrator or an earlier release has created. */
  async #keepDeadLetters(name: string): Promise<void> {
    try {
      const configs = await this.#parts.admin.describeConfigs({ type: 'topic', name });
      await this.#replaceDefaultRetention(name, configs, endlessRetention);
    } catch (error) {
      if (isDenied(error)) return;
      if (!hasError(error, 'UNKNOWN_TOPIC_OR_PARTITION')) throw error;
      // The options of a shared group are changed with `ottla config set`, which stores the name and creates no topic.
      const { group, topic, chosen } = this.#parts;
      if (group === topic || chosen[deadLetterConfig] !== name) return;
      await this.#ensureDeadLetterTopic(name).catch((failure: unknown) => {
        if (!isDenied(failure)) throw failure;
      });
    }
  }

  /** Resolves with the configs before the change. */
  async #configure(
    defaults: Readonly<Record<string, string>>,
    chosen: Readonly<Record<string, string>>,
  ): Promise<readonly ConfigDescription[]> {
    const { admin, group } = this.#parts;
    const resource = { type: 'group', name: group } as const;
    const described = await admin.describeConfigs(resource);
    const own = new Map(
      described.filter(({ source }) => source === 'group').map(({ name, value = '' }) => [name, value]),
    );
    const wanted = { ...defaults, ...Object.fromEntries(own), ...chosen };
    const changed = Object.entries(wanted).filter(([name, value]) => own.get(name) !== value);
    await checkSharedGroup(this.#parts, described, new Map(changed.filter(([name]) => name in this.#parts.chosen)));
    await this.#checkPartitionsFor(Number(new Map(changed).get(maxActiveConfig) ?? 0));
    const deadLetterTopic = changed.find(([name]) => name === deadLetterConfig)?.[1] ?? '';
    if (deadLetterTopic !== '') await this.#ensureDeadLetterTopic(deadLetterTopic);
    const lettersTopic = wanted[deadLetterConfig] ?? '';
    if (lettersTopic !== '' && deadLetterConfig in defaults) await this.#keepDeadLetters(lettersTopic);
    // A process that only adds or reads may have no right on the journal, and does not need it once the group has the option.
    if (wanted[stepsConfig] === 'true' && (own.get(stepsConfig) !== 'true' || this.#isStepsWorker))
      await ensureJournalTopic(admin, group);
    if (changed.length > 0)
      await admin.alterConfigs(
        resource,
        changed.map(([name, value]) => ({ name, operation: 'set', value })),
      );
    // Another service, or the file of `ottla apply`, may have chosen the stored value.
    const replaced = changed.filter(([name]) => own.has(name) && own.get(name) !== defaultConfigs(group, wanted)[name]);
    if (replaced.length > 0)
      this.#parts.platform.logger.warn('queue.option.replaced', {
        group,
        changes: replaced.map(([name, value]) => changeText(name, own.get(name) ?? '', value)).join(', '),
        hint: 'the options of this worker apply to the whole group; if the change is not intended, set them in one place only',
      });
    return described;
  }

  get #isStepsWorker(): boolean {
    return this.#hasWorker && this.#parts.chosen[stepsConfig] === 'true';
  }

  async #ensureDeadLetterTopic(name: string): Promise<void> {
    // A letter is larger than its job.
    const configs = {
      [takesLettersConfig]: 'true',
      'max.message.bytes': String(2 * 1024 * 1024),
      ...endlessRetention,
    };
    await this.#parts.admin
      .createTopics([{ name, partitions: 1, configs }])
      .catch(ifRefused('TOPIC_ALREADY_EXISTS', undefined));
  }

  /** Repeats a step during elections and restarts, and if another process creates the same topic at the same time. */
  retry<Result>(step: () => Promise<Result>): Promise<Result> {
    const { platform, topic, timeoutMs } = this.#parts;
    const { clock, timers, randomness } = platform;
    const untilMs = clock.monotonicMs() + timeoutMs;
    let reason = 'no node answers';
    const late = (): never => {
      throw new TimedOutError(`queue ${topic} had no success within addTimeout (${timeoutMs} ms): ${reason}`, {
        outcome: 'unknown',
      });
    };
    const shouldRetry = (error: unknown): boolean => {
      if (!isRetriable(error)) return false;
      this.checkOpen();
      reason = messageOf(error);
      return true;
    };
    const pauseMs = (attempt: number): number =>
      backoffMs({ firstMs: 50, maxMs: 1_000 }, attempt, chanceOf(randomness));
    return retry(platform, { shouldRetry, pauseMs, timeoutMs }, () =>
      within(timers, untilMs - clock.monotonicMs(), step(), late),
    );
  }
}

function changeText(config: string, from: string, to: string): string {
  return `${queueOptions.get(config)?.name} from ${queueOptionText(config, from)} to ${queueOptionText(config, to)}`;
}

function isRetriable(error: unknown): boolean {
  return hasError(error, 'TOPIC_ALREADY_EXISTS') || (error instanceof OttlaClientError && error.retriable);
}

/** Whether nobody has chosen what the topic deletes. `retention.bytes=-1` asks for no limit, so it does not choose the seven days of `retention.ms`. */
function hasDefaultRetention(configs: readonly ConfigDescription[]): boolean {
  const isChosen = configs
    .filter(({ name, value }) => name !== 'retention.bytes' || value !== '-1')
    .some((one) => retentionConfigs.includes(one.name) && one.source !== 'default');
  return !isChosen && keepingOf(configs).isCompacted !== true;
}

function keepingOf(configs: readonly ConfigDescription[]): Keeping {
  const valueOf = (config: string): string => configs.find(({ name }) => name === config)?.value ?? '';
  const retentionMs = Number(valueOf('retention.ms'));
  const isChosen = configs.some(({ name, source }) => name === keepConfig && source === 'topic');
  const isKept = valueOf(isChosen ? keepConfig : takesLettersConfig) === 'true' || retentionMs < 0;
  return { retentionMs: isKept ? Infinity : retentionMs, isCompacted: valueOf('cleanup.policy').includes('compact') };
}
