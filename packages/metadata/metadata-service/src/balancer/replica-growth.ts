/** Adds replicas to topics as `planGrowth` decides, during one leadership of this node. It has no timer while no topic is due to grow. */
import { ErrorCode, type Logger, messageOf, type Platform, succeeded, type Timer } from '@ottla/base';
import {
  type BalancerInput,
  isGrowthDue,
  type MetadataDelta,
  type MetadataImage,
  type NodeDefaults,
  planGrowth,
  type ReassignPartitions,
  type ReassignPartitionsReply,
  type SubmitResult,
} from '@ottla/metadata-core';
import { balancerFollowUpMs } from '../limits.ts';
import { inTurns } from './in-turns.ts';

interface ReplicaGrowthOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers'>;
  readonly logger: Logger;
  readonly node: NodeDefaults;
  readonly committed: { readonly image: MetadataImage };
  readonly input: () => BalancerInput;
  /** Never rejects. */
  readonly submit: (command: ReassignPartitions) => Promise<SubmitResult<ReassignPartitionsReply>>;
}

export class ReplicaGrowth {
  readonly #options: ReplicaGrowthOptions;
  /** Whether a topic needs more replicas. It is cached, because the check reads all partitions; undefined if it must be checked again. */
  #isDue: boolean | undefined;
  #timer: Timer | undefined;
  #isInRound = false;
  #hasEnded = false;

  constructor(options: ReplicaGrowthOptions) {
    this.#options = options;
  }

  follow({ brokers, configs, partitions }: MetadataDelta): void {
    if (brokers.length > 0 || configs.length > 0) this.#isDue ||= undefined;
    if (this.#isDue !== true) return;
    const hasMoveEnded = partitions.some(({ before, after }) => before?.reassignment && !after?.reassignment);
    if (hasMoveEnded || configs.length > 0) this.planSoon();
  }

  /** Called for each report of a disk. Brokers report when growth becomes due and after each interval, which repeats a failed round. */
  planSoon(): void {
    const { committed, node, platform } = this.#options;
    if (this.#hasEnded) return;
    this.#isDue ??= isGrowthDue(committed.image, node);
    if (!this.#isDue) return;
    this.#timer ??= platform.timers.after(balancerFollowUpMs, () => {
      this.#timer = undefined;
      if (this.#isInRound) this.planSoon();
      else void this.#round();
    });
  }

  end(): void {
    this.#hasEnded = true;
    this.#timer?.cancel();
  }

  async #round(): Promise<void> {
    const { committed, node, platform, logger, input } = this.#options;
    this.#isDue = isGrowthDue(committed.image, node);
    if (!this.#isDue) return;
    this.#isInRound = true;
    try {
      const changes = await inTurns(planGrowth(input(), node), platform, () => !this.#hasEnded);
      if (changes !== undefined && changes.length > 0) await this.#submit(changes);
    } catch (error) {
      // A mistake in a plan must not stop the metadata leader.
      logger.error('balancer.failed', { error: messageOf(error) });
    }
    this.#isInRound = false;
  }

  async #submit(partitions: ReassignPartitions['partitions']): Promise<void> {
    const { submit, logger } = this.#options;
    const result = await submit({
      kind: 'reassignPartitions',
      partitions,
      allowReplicationFactorChange: true,
      placement: 'growth',
    });
    if (result.kind !== 'committed') return;
    for (const [at, { topic, partition, outcome }] of result.reply.partitions.entries()) {
      if (succeeded(outcome))
        logger.info('balancer.replicas_adding', { topic, partition, replicas: partitions[at]?.replicas?.join() });
      else if (outcome.code === ErrorCode.INVALID_UPDATE_VERSION) this.planSoon();
      else logger.warn('balancer.replicas_refused', { topic, partition, reason: outcome.message });
    }
  }
}
