/**
 * Serves the coordinator of this site, which asks each broker to bring the logs that it leads to given ranges of offsets, called cuts. On a
 * following standby that means copying from the primary. In the other phases, such as a promotion, it means truncating.
 *
 * A copy can take hours, so the coordinator repeats its request with the same `attempt`, and each response reports the progress. A request
 * with another `attempt` cancels the running job, and starts when that has ended.
 */
import { Budget, messageOf, type NetworkAddress, SerialQueue, type TopicId, wait } from '@ottla/base';
import type { Partition } from '@ottla/partitions';
import type { ReachCutsRequest, ReachCutsResponse, SiteCut, SiteLack } from '@ottla/rpc';
import { allEnded, currentSite, DivergenceError, type StandbyContext } from '../context.ts';
import { concurrentCutsMax, progressMs } from '../limits.ts';
import type { SiteClient } from '../site-client.ts';
import { Copier } from './copier.ts';
import { cutBack } from './cut-back.ts';
import { type Job, LedLog, waitFor } from './led-log.ts';
import { rewindLog } from './rewind-log.ts';

interface Running {
  readonly request: ReachCutsRequest;
  readonly task: 'reach' | 'rewind';
  readonly ended: AbortController;
  /** Undefined until the end, and empty after a success. */
  problem?: string;
  hasDiverged?: boolean;
}

export class LeaderWork {
  readonly #context: StandbyContext;
  readonly #client: SiteClient;
  readonly #copier: Copier;
  readonly #jobs = new SerialQueue();
  #newest: Running | undefined;
  #isClosed = false;

  constructor(context: StandbyContext, client: SiteClient) {
    this.#context = context;
    this.#client = client;
    this.#copier = new Copier(context, client);
  }

  async serve(request: ReachCutsRequest, task: Running['task']): Promise<ReachCutsResponse> {
    const running = this.#newest?.request.attempt === request.attempt ? this.#newest : this.#begin(request, task);
    await wait(this.#context.timers, progressMs, running.ended.signal);
    let remainingOffsets = 0;
    for (const cut of request.cuts)
      remainingOffsets += Math.max(
        0,
        cut.endOffset - Math.max(cut.startOffset, this.#partitionOf(cut)?.log.endOffset ?? 0),
      );
    return {
      hasEnded: running.problem !== undefined,
      problem: running.problem ?? '',
      hasDiverged: running.hasDiverged === true,
      remainingOffsets,
      lacking: request.cuts.flatMap((cut) => this.#lackOf(cut)),
    };
  }

  close(): void {
    this.#isClosed = true;
  }

  #partitionOf({ topicId, partition }: SiteCut): Partition | undefined {
    return this.#context.partitions.get(topicId as TopicId, partition);
  }

  #lackOf(cut: SiteCut): SiteLack[] {
    const own = this.#partitionOf(cut);
    if (own === undefined || own.records.startOffset <= cut.startOffset) return [];
    const { partition, startOffset } = cut;
    return [{ topic: own.topicName, partition, startOffset, endOffset: own.records.startOffset }];
  }

  #begin(request: ReachCutsRequest, task: Running['task']): Running {
    const running: Running = { request, task, ended: new AbortController() };
    this.#newest = running;
    void this.#jobs.run(async () => {
      try {
        await this.#run(running);
        running.problem = '';
      } catch (error) {
        running.problem = messageOf(error);
        running.hasDiverged = error instanceof DivergenceError;
      }
      running.ended.abort();
    });
    return running;
  }

  /**
   * Does this node's part of a round. It rewinds its logs, or brings each to its cut (the end offset that the round has chosen): by copying
   * while the site follows, and otherwise by truncating.
   */
  async #run(running: Running): Promise<void> {
    const context = this.#context;
    const { version, cuts, nodes, freesSpace } = running.request;
    const isWanted = (): boolean =>
      !this.#isClosed && this.#newest === running && context.metadata.image().standby?.version === version;
    const job: Job = { context, site: await currentSite(context), isWanted };
    if (!isWanted()) throw new Error('another round has begun');
    const logs: LedLog[] = [];
    for (const cut of cuts) logs.push(await this.#ledLog(job, cut));
    const turns = new Budget(concurrentCutsMax);
    const addressOf = (leaderId: number): NetworkAddress => {
      const address = nodes.find(({ id }) => id === leaderId);
      if (address === undefined)
        throw new Error(`node ${leaderId} of the primary lacks the gRPC listener that the pair uses`);
      return address;
    };
    if (running.task === 'rewind') {
      const rewind = (led: LedLog): Promise<void> =>
        rewindLog(led, this.#client, led.cut.leaderId < 0 ? undefined : addressOf(led.cut.leaderId));
      await allEnded(logs.map((led) => turns.use(1, () => rewind(led))));
      return;
    }
    if (job.site.phase === 'following') {
      // A full volume gets space only from these deletions.
      await allEnded(logs.map((led) => turns.use(1, () => led.followStart(freesSpace))));
      await allEnded(
        [...Map.groupBy(logs, ({ cut }) => cut.leaderId)].map(async ([leaderId, group]) => {
          await this.#copier.copy(addressOf(leaderId), group);
        }),
      );
    } else await allEnded(logs.map((led) => turns.use(1, () => cutBack(led))));
    for (const led of logs) await led.replicated();
    // A full volume may have rolled appends back.
    const short = logs.find(({ partition, cut }) => partition.highWatermark < cut.endOffset);
    if (short !== undefined && job.site.phase === 'following') throw short.error('its disk has not taken the records');
  }

  async #ledLog(job: Job, cut: SiteCut): Promise<LedLog> {
    const { nodeId, metadata } = this.#context;
    const topic = metadata.image().topics.get(cut.topicId as TopicId);
    const obstacle = (): string => `${topic?.name}-${cut.partition}: its leader is not ready`;
    if (topic?.partitions[cut.partition]?.leader !== nodeId) throw new Error(obstacle());
    await waitFor(job, () => this.#partitionOf(cut)?.isLeader === true, obstacle);
    const partition = this.#partitionOf(cut);
    if (partition === undefined) throw new Error(obstacle());
    return new LedLog(job, partition, cut);
  }
}
