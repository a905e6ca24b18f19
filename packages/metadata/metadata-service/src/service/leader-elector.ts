/**
 * On the metadata leader, elects partition leaders: the preferred ones periodically, others instead of silent brokers, and
 * others if one command could not change all partitions of a broker that has come or gone. Soon after the loss of a broker, it balances the leaders.
 */
import { type BrokerId, type Clock, type Logger, type Repeater, repeat, type Timer, type Timers } from '@ottla/base';
import {
  type BalanceLeaders,
  brokerConfigValue,
  type CompareLogs,
  type ContinueElections,
  clusterConfigDeclarations,
  electionFeatures,
  electionsPerCommandMax,
  isActive,
  lacksElections,
  type MetadataDelta,
  type MetadataImage,
  type NodeDefaults,
  type ReplyTo,
  type SubmitResult,
} from '@ottla/metadata-core';
import { leaderBalanceDelayMs } from '../limits.ts';
import type { ReplicatedLog } from '../log/replicated-log.ts';
import { SilenceWatch } from '../sessions/silence-watch.ts';
import { ComparisonWaits } from './comparison-waits.ts';

export interface LeaderElectorOptions {
  readonly platform: { readonly timers: Timers; readonly clock: Clock; readonly logger: Logger };
  readonly image: () => MetadataImage;
  readonly node: NodeDefaults;
  readonly log: Pick<ReplicatedLog, 'member'>;
  /** Never rejects. */
  readonly submit: <Command extends BalanceLeaders | ContinueElections | CompareLogs>(
    command: Command,
  ) => Promise<SubmitResult<ReplyTo<Command>>>;
}

const { autoLeaderRebalanceEnable, leaderImbalanceCheckIntervalSeconds } = clusterConfigDeclarations;

export class LeaderElector {
  readonly #options: LeaderElectorOptions;
  readonly #silence: SilenceWatch;
  readonly #comparisons: ComparisonWaits;
  /** Set exactly while this node is the leader. */
  #periodicBalance: Repeater | undefined;
  /** Set while a balance is due before the periodic one. */
  #earlyBalance: Timer | undefined;
  #isElecting = false;
  #hasWarned = false;
  /** Silent brokers that have to leave the ISRs. */
  #leaving: readonly BrokerId[] = [];

  constructor(options: LeaderElectorOptions) {
    this.#options = options;
    this.#comparisons = new ComparisonWaits(options);
    this.#silence = new SilenceWatch({ ...options, elect: (leaving) => this.#elect(leaving) });
  }

  /** Whether the node of this broker does not respond to the metadata leader. Always false on other nodes. */
  isSilent(id: BrokerId): boolean {
    return this.#silence.isSilent(id);
  }

  /** Called when this node has become the leader. */
  begin(): void {
    this.#startPeriodicBalance();
    this.#silence.begin();
    this.#comparisons.begin();
    this.#warnOfOwnSettings();
    this.#continueIfNeeded();
    this.#balanceAfterOutage();
  }

  /** Called when this node is no longer the leader, or stops. */
  end(): void {
    this.#periodicBalance?.stop();
    this.#periodicBalance = undefined;
    this.#earlyBalance?.cancel();
    this.#leaving = [];
    this.#silence.end();
    this.#comparisons.end();
  }

  /** Called with committed changes. */
  follow({ brokers, partitions }: MetadataDelta): void {
    if (brokers.length > 0 && partitions.length >= electionsPerCommandMax) this.#elect();
    if (this.#periodicBalance !== undefined) this.#comparisons.follow(partitions);
    if (brokers.length > 0) this.#warnOfOwnSettings();
    if (brokers.length > 0) this.#balanceAfterOutage();
    const unclean = partitions.filter(
      ({ before, after }) => after?.recovering === true && before?.recovering === false,
    );
    const [first] = unclean;
    if (first === undefined) return;
    const { topicName: topic, index: partition, after } = first;
    this.#options.platform.logger.warn('partitions.unclean_election', {
      count: unclean.length,
      topics: [...new Set(unclean.map(({ topicName }) => topicName))],
      first: { topic, partition, leader: after?.leader ?? -1 },
      hint: 'records that the new leader does not have are lost',
    });
  }

  /** Warns if only this non-broker node has election settings, which have no effect. In Kafka they would, so operators may expect that. */
  #warnOfOwnSettings(): void {
    const { image, node, platform } = this.#options;
    const { brokers } = image();
    if (this.#hasWarned || this.#periodicBalance === undefined || brokers.size === 0 || brokers.has(node.brokerId))
      return;
    const isRegistered = (setting: string): boolean =>
      [...brokers.values()].some(({ features }) => features.some(({ name }) => name === setting));
    const settings = electionFeatures(node)
      .map(({ name }) => name)
      .filter((name) => !isRegistered(name));
    if (settings.length === 0) return;
    this.#hasWarned = true;
    platform.logger.warn('partitions.settings_not_registered', {
      settings,
      hint: `elections follow the settings of brokers, and none has registered these; run "ottla config set broker all ${settings.join(' ')}"`,
    });
  }

  #startPeriodicBalance(): void {
    const { image, node, platform } = this.#options;
    const intervalMs = (): number => 1000 * brokerConfigValue(image(), node, leaderImbalanceCheckIntervalSeconds);
    this.#periodicBalance?.stop();
    this.#periodicBalance = repeat(platform.timers, intervalMs(), () => {
      this.#continueIfNeeded();
      void this.#balance();
      return intervalMs();
    });
  }

  /** Balances the leaders after a delay if a broker is down or silent, unless it has returned by then. */
  #balanceAfterOutage(): void {
    const hasOutage = (): boolean =>
      [...this.#options.image().brokers.values()].some((broker) => !isActive(broker) || this.isSilent(broker.id));
    if (hasOutage()) this.#balanceSoon(hasOutage);
  }

  #balanceSoon(isNeeded: () => boolean): void {
    if (this.#periodicBalance === undefined) return;
    this.#earlyBalance?.cancel();
    this.#earlyBalance = this.#options.platform.timers.after(leaderBalanceDelayMs, () => {
      if (isNeeded()) void this.#balance();
    });
  }

  /** Repeats until nothing is left to elect, because one command elects only a batch. */
  async #balance(): Promise<void> {
    const { image, node, platform } = this.#options;
    if (!brokerConfigValue(image(), node, autoLeaderRebalanceEnable)) return;
    const result = await this.#options.submit({ kind: 'balanceLeaders' });
    const elected = result.kind === 'committed' ? result.reply.elected : 0;
    if (elected === 0) return;
    platform.logger.info('partitions.leaders_balanced', { elected });
    this.#balanceSoon(() => true);
  }

  /** An earlier leader may not have completed the elections, or a command was refused. */
  #continueIfNeeded(): void {
    if (lacksElections(this.#options.image())) this.#elect();
  }

  #elect(leaving: readonly BrokerId[] = []): void {
    this.#leaving = [...this.#leaving, ...leaving];
    if (leaving.length > 0) this.#balanceAfterOutage();
    if (this.#periodicBalance !== undefined) void this.#continueElections();
  }

  async #continueElections(): Promise<void> {
    if (this.#isElecting) return;
    this.#isElecting = true;
    while (this.#periodicBalance !== undefined) {
      // A broker may have responded since the last attempt.
      const leaving = this.#leaving.filter((id) => this.isSilent(id));
      this.#leaving = leaving;
      const result = await this.#options.submit({ kind: 'continueElections', leaving });
      if (result.kind !== 'committed') break;
      const { changed } = result.reply;
      if (changed < electionsPerCommandMax) this.#leaving = this.#leaving.filter((id) => !leaving.includes(id));
      if (changed === 0 && this.#leaving.length === 0) break;
    }
    this.#isElecting = false;
  }
}
