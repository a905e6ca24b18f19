/** The share of one broker in a round: it brings the logs that it leads to their cuts. One job runs at a time. */
import { Budget, messageOf, SerialQueue, type TopicId, wait } from '@ottla/base';
import type { Partition } from '@ottla/partitions';
import type { ReachCutsRequest, ReachCutsResponse, SiteCut, SiteLack } from '@ottla/rpc';
import { allEnded, currentSite, grouped, type StandbyContext } from '../context.ts';
import { concurrentCutsMax, progressMs } from '../limits.ts';
import type { SiteClient } from '../site-client.ts';
import { Copier } from './copier.ts';
import { cutBack } from './cut-back.ts';
import { type Job, LedLog, waitFor } from './led-log.ts';

interface Running {
  readonly request: ReachCutsRequest;
  readonly ended: AbortController;
  /** Undefined until the end, and empty after a success. */
  problem?: string;
}

export class LeaderWork {
  readonly #context: StandbyContext;
  readonly #copier: Copier;
  readonly #jobs = new SerialQueue();
  #newest: Running | undefined;
  #isClosed = false;

  constructor(context: StandbyContext, client: SiteClient) {
    this.#context = context;
    this.#copier = new Copier(context, client);
  }

  async serve(request: ReachCutsRequest): Promise<ReachCutsResponse> {
    const running = this.#newest?.request.attempt === request.attempt ? this.#newest : this.#begin(request);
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

  #begin(request: ReachCutsRequest): Running {
    const running: Running = { request, ended: new AbortController() };
    this.#newest = running;
    void this.#jobs.run(async () => {
      running.problem = await this.#run(running).then(() => '', messageOf);
      running.ended.abort();
    });
    return running;
  }

  async #run(running: Running): Promise<void> {
    const context = this.#context;
    const { version, cuts, nodes } = running.request;
    const isWanted = (): boolean =>
      !this.#isClosed && this.#newest === running && context.metadata.image().standby?.version === version;
    const job: Job = { context, site: await currentSite(context), isWanted };
    if (!isWanted()) throw new Error('another round has begun');
    const logs: LedLog[] = [];
    for (const cut of cuts) logs.push(await this.#ledLog(job, cut));
    const turns = new Budget(concurrentCutsMax);
    if (job.site.phase === 'following') {
      // A full volume gets space only from these deletions.
      await allEnded(logs.map((led) => turns.use(1, () => led.followStart())));
      await allEnded(
        [...grouped(logs, ({ cut }) => cut.leaderId)].map(async ([leaderId, group]) => {
          const address = nodes.find(({ id }) => id === leaderId);
          if (address === undefined)
            throw new Error(`node ${leaderId} of the primary lacks the gRPC listener that the pair uses`);
          await this.#copier.copy(address, group);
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
