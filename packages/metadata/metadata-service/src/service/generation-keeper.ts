/**
 * An operator who starts nodes from copies of their data raises `cluster.generation`. When this node leads, it begins that `Generation`
 * before any other command. Otherwise it could assign session ids and revisions a second time.
 *
 * A restored node that joins a healthy cluster has lost nothing, because the others have every committed change. It
 * ignores the setting when it has proof of that. Without proof, such as when one of the two other nodes is down, it
 * keeps the setting: an unnecessary generation ends locks, but a missing one could give a lock to two holders.
 */
import { type Logger, pollUntil, succeeded } from '@ottla/base';
import { type BeginGeneration, hasCapability, type MetadataImage, type OutcomeReply } from '@ottla/metadata-core';
import { isVoter, membersOf } from '@ottla/raft-core';
import { generationCheckMs } from '../limits.ts';
import { queryMembers } from '../probes/query-members.ts';
import type { Result } from '../result.ts';
import type { MetadataPeers, MetadataServiceOptions } from './service-options.ts';

interface GenerationKeeperOptions extends Pick<MetadataServiceOptions, 'log' | 'platform' | 'peers' | 'generation'> {
  readonly logger: Logger;
  readonly image: () => MetadataImage;
  readonly submit: (command: BeginGeneration) => Promise<Result>;
}

export class GenerationKeeper {
  readonly #options: GenerationKeeperOptions;
  /** The setting, or 0 when it is ignored. */
  #requested: number;
  #isRunning = false;
  readonly #stopped = new AbortController();

  constructor(options: GenerationKeeperOptions) {
    this.#options = options;
    this.#requested = options.generation ?? 0;
  }

  /** The generation that this node has, or would begin as the leader. Undefined unless it runs. */
  get wanted(): number | undefined {
    const { number, due } = this.#options.image().generation;
    return this.#isRunning ? Math.max(this.#requested, due, number) : undefined;
  }

  /** The setting, or 0 if that generation has begun or is ignored. */
  get pending(): number {
    return this.#requested > this.#options.image().generation.number ? this.#requested : 0;
  }

  /** The log is replayed. */
  start(): void {
    this.#isRunning = true;
    this.beginIfLeading();
    if (this.#options.peers !== undefined) void this.#ignoreIfOthersAreIntact(this.#options.peers);
  }

  stop(): void {
    this.#isRunning = false;
    this.#stopped.abort();
  }

  beginIfLeading(): void {
    const { log, platform, logger, image, submit } = this.#options;
    const generation = this.wanted ?? 0;
    if (log.leadership().kind !== 'leader' || generation <= image().generation.number) return;
    void submit({ kind: 'beginGeneration', generation, nowMs: platform.clock.wallMs() }).then((result) => {
      const outcome = result.kind === 'committed' ? (result.reply as OutcomeReply).outcome : result.outcome;
      if (!succeeded(outcome)) {
        logger.error('metadata.generation.failed', { generation, error: outcome.message });
        return;
      }
      logger.info('metadata.generation', {
        generation,
        hint: 'delete the state.dir of every Kafka Streams instance before it starts, or it may count records twice',
      });
      if (hasCapability(image(), 'topicLives')) return;
      logger.warn('metadata.generation.positions', {
        reason: 'offsets after the restored copy are used again, and below feature level 11 clients cannot notice that',
        hint: 'discard the job ids and positions that programs have got since the copy, and rebuild the tables of sinks with "ottla connect rebuild"',
      });
    });
  }

  #isUndecided(): boolean {
    return this.#isRunning && this.pending > 0;
  }

  async #ignoreIfOthersAreIntact(peers: MetadataPeers): Promise<void> {
    const { platform, logger } = this.#options;
    const polling = { intervalMs: generationCheckMs, signal: this.#stopped.signal };
    await pollUntil(platform, polling, () => !this.#isUndecided() || this.#othersAreIntact(peers));
    if (!this.#isUndecided()) return;
    logger.warn('metadata.generation.ignored', {
      generation: this.#requested,
      hint: 'the other voters were not restored, so remove cluster.generation from this node; if they were, stop all nodes and start each with it',
    });
    this.#requested = 0;
  }

  /**
   * Whether half of the voters or more have a leader and want no such generation. Every majority contains one of them, so
   * they have every committed change.
   */
  async #othersAreIntact({ rpc, clusterId }: MetadataPeers): Promise<boolean> {
    const { log } = this.#options;
    const status = log.member?.status();
    if (status === undefined || log.leadership().kind === 'leader') return false;
    const voters = membersOf(status.membership).filter((id) => isVoter(status.membership, id));
    const others = voters.filter((id) => id !== status.id);
    const members = await queryMembers(
      rpc,
      clusterId,
      others.flatMap((id) => log.addressOf(id) ?? []),
    );
    const intact = others.filter((id) =>
      members.some(({ nodeId, generation = Infinity }) => nodeId === id && generation < this.#requested),
    );
    return intact.length > 0 && intact.length >= voters.length / 2;
  }
}
