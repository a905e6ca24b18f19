import { messageOf } from '@ottla/base';
import { SourceError } from '@ottla/kafka-source';
import { type MirrorTopic, topicsOfMirror } from '@ottla/metadata-core';
import type { MirrorPromotion, PromoteMirrorRequest, PromoteMirrorResponse } from '@ottla/rpc';
import type { MirrorAudit } from '@ottla/services';
import { awaitsPromotion, Note } from '../plans/choice.ts';
import { decidePromotion, lagOf, type Observation } from '../plans/decide-promotion.ts';
import { forcedSyncMsMax } from '../plans/limits.ts';
import { MirrorError, type Notice, namesText, remark, shownNotices } from '../plans/notices.ts';
import { type PartitionOffsets, partitionKey } from '../plans/plan-offsets.ts';
import { isCopyOf } from '../plans/plan-topics.ts';
import type { MirrorSync, SyncPart } from '../sync/mirror-sync.ts';
import { listTopics, readOffsets } from '../sync/read-source.ts';
import { changeMirror, changeNotes, type SyncContext } from '../sync/sync-context.ts';
import { moveShareGroups } from '../sync/sync-groups.ts';
import { copiesByKey, known, skippedRecords } from './describe-mirror.ts';
import { concerns, forcedNotices, obstacles, requestedTopics } from './promotion-notices.ts';

type Step = Omit<PromoteMirrorResponse, 'attempt'>;

/**
 * One attempt to promote mirror topics, which ends their copying and opens them to writes. Unless it is forced, it first waits until the
 * copies are complete and the source has not changed for `quietMs`. The client asks for each step, so nothing is promoted after it has
 * given up. The state here may be lost at any time: a new attempt waits again, or finds the promotion in the metadata.
 */
export class Promotion {
  readonly #context: SyncContext;
  readonly #sync: MirrorSync;
  readonly #request: PromoteMirrorRequest;
  readonly #alreadyPromoted: ReadonlySet<string>;
  /** The source has not changed since this observation. */
  #unchangedSince: Observation | undefined;
  #latest: Observation | undefined;
  #sourceEnds: PartitionOffsets = new Map();
  /** The notices of the last sync before the promotion. */
  #notices: readonly Notice[] = [];

  constructor(context: SyncContext, sync: MirrorSync, request: PromoteMirrorRequest) {
    this.#context = context;
    this.#sync = sync;
    this.#request = request;
    this.#alreadyPromoted = namesOf(this.#topics().filter(({ mirror }) => mirror.phase === 'promoted'));
  }

  /** Advances the promotion, and returns what it waits for, or the final report. Rejects with a `MirrorError` if waiting cannot help. */
  async step(audit: MirrorAudit): Promise<Step> {
    if (this.#topics().some(awaitsPromotion)) {
      const ready = this.#request.force
        ? await this.#promote(await this.#prepareForced())
        : await this.#promoteIfReady();
      if (typeof ready === 'string')
        return { waitingFor: ready, lagRecords: this.#latest === undefined ? 0 : lagOf(this.#latest), begun: false };
      audit({ link: this.#sync.name, topics: namesText(namesOf(ready)), force: this.#request.force });
    }
    const names = namesOf(this.#topics());
    const copies = (await this.#context.describeCopies(this.#sync.name)).filter(({ topic }) => names.has(topic));
    const late = copies.find(({ isWritable }) => !isWritable);
    if (late !== undefined || this.#topics().some(({ mirror }) => mirror.phase !== 'promoted')) {
      const which = late === undefined ? 'a topic' : partitionKey(late.topic, late.partition);
      return { waitingFor: `${which} takes no writes yet. ${late?.problem ?? ''}`.trim(), lagRecords: 0, begun: true };
    }
    await this.#sync.finishPromotion();
    // A record may have reached the source between the last observation and the promotion.
    const writes = this.#request.force ? [] : (await this.#sync.sync('promoted')).notices;
    const notices = [
      ...this.#notices,
      ...writes.filter(({ kind, name }) => names.has(name) || (kind === 'source' && name === '')),
    ];
    return { waitingFor: '', lagRecords: 0, begun: true, report: this.#report(notices) };
  }

  #topics(): MirrorTopic[] {
    return requestedTopics(this.#context, this.#request.name, this.#request.topics);
  }

  /**
   * Returns the promoted topics, or the reason to wait. The periodic sync of groups waits meanwhile, or it could store outdated offsets.
   */
  #promoteIfReady(): Promise<MirrorTopic[] | string> {
    return this.#sync.withoutGroupSync(async () => {
      const ready = await this.#prepare().catch(unreachableText);
      return typeof ready === 'string' ? ready : ((await this.#moveShareGroups()) ?? this.#promote(ready));
    });
  }

  /** Gives the share groups their positions from the source. Returns the reason to wait, if there is one. */
  async #moveShareGroups(): Promise<string | undefined> {
    const groups = this.#latest?.groups ?? [];
    // After a refusal the groups may continue at the source, so none gets its position before all can.
    const refused = await moveShareGroups(this.#context, groups, { validateOnly: true });
    if (typeof refused === 'string') return refused;
    if (refused.length > 0 && !this.#request.keepOffsets)
      throw refusal(
        `the share group ${refused[0]} has other positions here than at the source, as after a test or an interrupted promotion. If none of its topics has moved here, stop its members and run "ottla group delete ${refused[0]}". Otherwise add --keep-offsets, with which it may repeat records`,
      );
    const used = await moveShareGroups(this.#context, groups, { validateOnly: false });
    if (typeof used === 'string') return used;
    this.#notices = [
      ...this.#notices,
      ...used.map((id) => remark('group', id, `the share group ${id} keeps its own position`)),
    ];
    return undefined;
  }

  /** The topics that can be promoted now, or the reason to wait. */
  async #prepare(): Promise<MirrorTopic[] | string> {
    const first = await this.#syncAndDecide(this.#latest === undefined ? ['topics', 'access'] : ['topics']);
    // Producers register a schema before they use it, so now the registry has those of all records. Reading it can take long, and
    // therefore the source is observed once more.
    if (typeof first === 'string') return first;
    this.#sync.endRegistryReading();
    return this.#syncAndDecide(['topics', 'schemas', 'access']);
  }

  async #syncAndDecide(parts: readonly SyncPart[]): Promise<MirrorTopic[] | string> {
    const results = await Promise.all(parts.map((part) => this.#sync.sync(part)));
    const notices = results.flatMap((result) => result.notices).filter((notice) => concerns(this.#request, notice));
    const problem = notices.find(({ blocks }) => blocks);
    if (problem?.kind === 'source') return problem.message;
    if (problem !== undefined) throw refusal(problem.message);
    const topics = this.#topics().filter(awaitsPromotion);
    const [obstacle] = obstacles(this.#sync, topics);
    if (obstacle !== undefined) throw refusal(obstacle.message);
    const observed = await this.#observe(topics);
    this.#notices = [...notices, ...observed.notices.filter((notice) => concerns(this.#request, notice))];
    const decision = decidePromotion(this.#unchangedSince, observed.observation, this.#request);
    if (decision.kind === 'refuse') throw refusal(decision.reason);
    if (decision.kind === 'wait') this.#unchangedSince = decision.since;
    return (
      observed.notices.find(({ blocks }) => blocks)?.message ?? (decision.kind === 'wait' ? decision.reason : topics)
    );
  }

  /** Copies the offsets of the groups, and then reads the ends of the source. */
  async #observe(topics: readonly MirrorTopic[]): Promise<{ observation: Observation; notices: Notice[] }> {
    const names = namesOf(topics);
    const { groups, copies, notices, diverged, isPartial = false } = await this.#sync.syncLastOffsets(names);
    const counts = await this.#readSourceEnds(topics);
    const byKey = copiesByKey(copies);
    const partitions = topics.flatMap((topic) =>
      Array.from({ length: Math.max(topic.partitions.length, counts.get(topic.name) ?? 0) }, (_, partition) => {
        const key = partitionKey(topic.name, partition);
        const { endOffset, openTransactions = 0, problem = '' } = byKey.get(key) ?? {};
        return {
          key,
          sourceEndOffset: this.#sourceEnds.get(key),
          copiedEndOffset: known(endOffset),
          openTransactions: Math.max(0, openTransactions),
          problem,
        };
      }),
    );
    this.#latest = { atMs: this.#context.clock.monotonicMs(), partitions, groups, diverged, isPartial };
    return {
      observation: this.#latest,
      notices: [...notices, ...skippedRecords(this.#topics())],
    };
  }

  /** Updates `#sourceEnds`, and returns each topic's partition count at the source. */
  async #readSourceEnds(topics: readonly MirrorTopic[]): Promise<Map<string, number>> {
    const { source } = this.#sync.connection;
    const byName = new Map(topics.map((topic) => [topic.name, topic]));
    const listed = (await listTopics(source)).filter(({ name, topicId }) => {
      const topic = byName.get(name);
      return topic !== undefined && isCopyOf(topic, topicId);
    });
    this.#sourceEnds = await readOffsets(source, listed, 'end');
    return new Map(listed.map(({ name, partitions }) => [name, partitions.length]));
  }

  /** Makes a last, time-limited attempt to sync with a source that may be down. Returns the topics to promote. */
  async #prepareForced(): Promise<MirrorTopic[]> {
    const sync = this.#sync;
    const topics = this.#topics().filter(awaitsPromotion);
    await sync.within(
      forcedSyncMsMax,
      Promise.allSettled([
        sync.sync('groups'),
        sync.sync('schemas', { mayBeEnded: true }),
        this.#readSourceEnds(topics),
      ]),
    );
    this.#notices = forcedNotices(sync, topics).filter((notice) => concerns(this.#request, notice));
    return topics;
  }

  async #promote(topics: MirrorTopic[]): Promise<MirrorTopic[]> {
    const { name } = this.#sync;
    const waiting = topicsOfMirror(this.#context.metadata.image(), name).filter(awaitsPromotion);
    const notes = topics.map((topic) => Note.promoted + topic.name);
    if (waiting.length === topics.length) notes.push(Note.finished);
    await changeNotes(this.#context, name, 'add', notes);
    await changeMirror(this.#context, name, { kind: 'promote', topicIds: topics.map(({ id }) => id) });
    return topics;
  }

  #report(notices: readonly Notice[]): MirrorPromotion {
    const skipped = new Set(
      notices.filter(({ kind, isForMove }) => kind === 'group' && isForMove !== true).map(({ name }) => name),
    );
    const topics = this.#topics();
    const partitions = topics.flatMap(({ name: topic, mirror }) =>
      [...mirror.ends]
        .sort(([one], [other]) => one - other)
        .map(([partition, { endOffset, abortedTransactions, sourceEndOffset: seenByLeader }]) => {
          const sourceEndOffset = known(
            Math.max(seenByLeader, this.#sourceEnds.get(partitionKey(topic, partition)) ?? -1),
          );
          const missingRecords = sourceEndOffset === undefined ? undefined : Math.max(0, sourceEndOffset - endOffset);
          return { topic, partition, endOffset, sourceEndOffset, missingRecords, abortedTransactions };
        }),
    );
    return {
      topics: [...namesOf(topics)].filter((name) => !this.#alreadyPromoted.has(name)),
      alreadyPromoted: [...this.#alreadyPromoted],
      groups: this.#latest?.groups.map(({ groupId }) => groupId).filter((groupId) => !skipped.has(groupId)) ?? [],
      forced: this.#request.force,
      partitions,
      notices: shownNotices(notices),
    };
  }
}

function namesOf(topics: readonly MirrorTopic[]): Set<string> {
  return new Set(topics.map(({ name }) => name));
}

function refusal(reason: string): MirrorError {
  return new MirrorError(`nothing was promoted, because ${reason}`);
}

/** Turns a failure of the source into a reason to wait, because one of its brokers may only be restarting. */
function unreachableText(error: unknown): string {
  if (error instanceof SourceError) return messageOf(error);
  throw error;
}
