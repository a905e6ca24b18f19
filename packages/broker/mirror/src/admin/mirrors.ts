import { ErrorCode, randomUuid, succeeded } from '@ottla/base';
import { SourceError } from '@ottla/kafka-source';
import { isMirrorTopic, mirrorCoordinator, topicsOfMirror, unknownMirror } from '@ottla/metadata-core';
import { failure, type Submitted } from '@ottla/partitions';
import { RegistryError } from '@ottla/registry';
import * as rpc from '@ottla/rpc';
import type { MirrorAdministration, MirrorAudit, MirrorCalls, ProposedConfigs } from '@ottla/services';
import { awaitsPromotion, isFinished, Note } from '../plans/choice.ts';
import { promotionAttemptsMax, updateSyncMsMax } from '../plans/limits.ts';
import { MirrorError, namesText, shownNotices } from '../plans/notices.ts';
import { declareSyncMetrics } from '../sync/metrics.ts';
import { MirrorSync, notCoordinator } from '../sync/mirror-sync.ts';
import { changeMirror, changeNotes, chunksOf, errorOf, type SyncContext, submit } from '../sync/sync-context.ts';
import { storeOffsets } from '../sync/sync-groups.ts';
import { releaseSubjects } from '../sync/sync-schemas.ts';
import { changedDefinition, checkMirror, sourceSetting } from './definition.ts';
import { describeMirror } from './describe-mirror.ts';
import { Promotion } from './promotion.ts';
import { previewPromotion } from './promotion-notices.ts';
import { configRefusals } from './undone-configs.ts';
import { verifyPage } from './verify-page.ts';

type Handlers = {
  readonly [Kind in keyof MirrorCalls]: (
    request: MirrorCalls[Kind]['request'],
    audit: MirrorAudit,
  ) => Promise<MirrorCalls[Kind]['response']>;
};

const noOptions: rpc.MirrorOptions = { source: [], acceptedSettings: [] };

/** The syncs of all mirrors on this broker, and the calls of administrators about them. */
export class Mirrors implements MirrorAdministration {
  readonly #context: SyncContext;
  /** One for each mirror of the image. */
  readonly #syncs = new Map<string, MirrorSync>();
  /** The unfinished promotions, keyed by their request with its attempt id. The least recently used comes first. */
  readonly #promotions = new Map<string, Promotion>();
  readonly #handlers: Handlers = {
    // No mirror can have the empty name.
    check: async ({ options = noOptions }) => ({ plan: (await checkMirror(this.#context, '', options)).plan }),
    create: (request, audit) => this.#create(request, audit),
    update: (request, audit) => this.#update(request, audit),
    describe: ({ name, promotion }) =>
      promotion === undefined
        ? describeMirror(this.#context, this.#syncOf(name))
        : previewPromotion(this.#context, this.#syncOf(name), promotion),
    verify: (request) => verifyPage(this.#context, this.#syncOf(request.name), request),
    promote: (request, audit) => this.#promote(request, audit),
    delete: (request, audit) => this.#delete(request, audit),
  };

  constructor(context: SyncContext) {
    this.#context = context;
    declareSyncMetrics(context.metrics, () => this.#syncs.values());
    context.server.handle(rpc.mirrorOffsetsService.storeMirroredOffsets, (request) => storeOffsets(context, request));
  }

  /** Starts and closes syncs to match the metadata. Call it when the mirrors or the brokers have changed. */
  follow(): void {
    const { links: mirrors } = this.#context.metadata.image();
    for (const [name, sync] of this.#syncs) {
      if (mirrors.has(name)) continue;
      sync.close();
      this.#syncs.delete(name);
    }
    for (const name of mirrors.keys()) {
      const sync = this.#syncs.getOrInsertComputed(name, () => new MirrorSync(this.#context, name));
      sync.follow();
    }
  }

  close(): void {
    for (const sync of this.#syncs.values()) sync.close();
  }

  configRefusals(proposed: ProposedConfigs): Promise<ReadonlyMap<string, string>> {
    return configRefusals(this.#context, proposed);
  }

  async call<Kind extends keyof MirrorCalls>(
    kind: Kind,
    request: MirrorCalls[Kind]['request'],
    audit: MirrorAudit,
  ): Promise<Submitted<MirrorCalls[Kind]['response']>> {
    const { metadata, nodeId } = this.#context;
    try {
      if (kind !== 'check' && kind !== 'verify' && mirrorCoordinator(metadata.image()) !== nodeId)
        throw notCoordinator();
      return { ok: true, reply: await this.#handlers[kind](request, audit) };
    } catch (error) {
      if (error instanceof MirrorError) return failure(error.errorCode, error.message);
      if (error instanceof RegistryError) return failure(ErrorCode.POLICY_VIOLATION, error.message);
      if (!(error instanceof SourceError)) throw error;
      // A long comparison must outlast the restart of a source's broker. A wrong address must fail at once.
      const isTransient = kind === 'verify' && ['unreachable', 'timedOut', 'closed'].includes(error.code);
      return failure(isTransient ? ErrorCode.LEADER_NOT_AVAILABLE : ErrorCode.INVALID_CONFIG, error.message);
    }
  }

  #syncOf(name: string): MirrorSync {
    const sync = this.#syncs.get(name);
    if (sync === undefined) throw errorOf(unknownMirror(name));
    return sync;
  }

  async #create(
    { name, options = noOptions }: rpc.CreateMirrorRequest,
    audit: MirrorAudit,
  ): Promise<rpc.CreateMirrorResponse> {
    if (this.#syncs.has(name))
      throw new MirrorError(
        `mirror ${name} already exists; "ottla mirror update" changes it`,
        ErrorCode.DUPLICATE_RESOURCE,
      );
    const { definition, plan } = await checkMirror(this.#context, name, options);
    // Blockers about groups do not prevent the creation: a group's coordinator may be moving, and the next sync tries again.
    const [first, ...others] = plan.notices.filter(({ blocks, kind }) => blocks && kind !== 'group');
    const more = others.length === 0 ? '' : `. "ottla mirror check" shows ${others.length} more`;
    if (first !== undefined) throw new MirrorError(`nothing was created, because ${first.message}${more}`);
    await changeMirror(this.#context, name, { kind: 'create', definition });
    const sync = this.#syncOf(name);
    audit({ link: name, source: sourceSetting(sync.mirror, 'bootstrap.servers') });
    await sync.syncAll();
    // Either side may have changed since the check.
    const failures = shownNotices(sync.notices.filter(({ blocks, kind }) => blocks && kind !== 'group'));
    return { plan: { ...plan, notices: [...failures, ...plan.notices] } };
  }

  async #update(
    { name, options, paused }: rpc.UpdateMirrorRequest,
    audit: MirrorAudit,
  ): Promise<rpc.UpdateMirrorResponse> {
    const sync = this.#syncOf(name);
    const beginsStage = (options?.topics ?? options?.excludeTopics) !== undefined;
    if (options?.groups !== undefined && !beginsStage && isFinished(this.#context.metadata.image(), sync.mirror))
      throw new MirrorError(
        `all topics of mirror ${name} are promoted, so it copies no more offsets. Those of the source are valid here; set them with "ottla group reset-offsets"`,
      );
    const { notices, ...changed } =
      options === undefined ? { notices: [] } : await changedDefinition(this.#context, sync.mirror, options);
    const definition = paused === undefined ? changed : { ...changed, isPaused: paused };
    await changeMirror(this.#context, name, { kind: 'update', definition });
    const { source, acceptedSettings, ...choice } = options ?? noOptions;
    const accepted = acceptedSettings.join() || undefined;
    audit({ link: name, paused, connection: source.length > 0, accepted, ...choice });
    if (beginsStage) await changeNotes(this.#context, name, 'remove', [Note.finished]);
    await sync.within(updateSyncMsMax, sync.syncAll());
    return { notices };
  }

  async #promote(request: rpc.PromoteMirrorRequest, audit: MirrorAudit): Promise<rpc.PromoteMirrorResponse> {
    const attempt = request.attempt || randomUuid(this.#context.randomness.stream('promotions'));
    const key = JSON.stringify({ ...request, attempt });
    const promotion = this.#promotions.get(key) ?? new Promotion(this.#context, this.#syncOf(request.name), request);
    this.#promotions.delete(key);
    const step = await promotion.step(audit);
    if (step.report === undefined) this.#promotions.set(key, promotion);
    for (const old of [...this.#promotions.keys()].slice(0, -promotionAttemptsMax)) this.#promotions.delete(old);
    return { ...step, attempt };
  }

  async #delete(
    { name, deleteTopics }: rpc.DeleteMirrorRequest,
    audit: MirrorAudit,
  ): Promise<rpc.DeleteMirrorResponse> {
    const sync = this.#syncOf(name);
    if (deleteTopics) await this.#deleteTopics(sync, audit);
    const mirrors = topicsOfMirror(this.#context.metadata.image(), name).filter(isMirrorTopic);
    if (mirrors.length > 0)
      throw new MirrorError(
        `it still mirrors ${namesText(mirrors.map((topic) => topic.name))}; promote these topics, or add --delete-topics`,
      );
    await sync.withoutImports(async () => {
      await releaseSubjects(this.#context, sync.mirror, 'all');
      await changeMirror(this.#context, name, { kind: 'delete' });
    });
    audit({ link: name });
    return {};
  }

  async #deleteTopics(sync: MirrorSync, audit: MirrorAudit): Promise<void> {
    // Pause first, because a running mirror would create the deleted topics again.
    await changeMirror(this.#context, sync.name, { kind: 'update', definition: { isPaused: true } });
    await sync.sync('topics');
    for (const chunk of chunksOf(topicsOfMirror(this.#context.metadata.image(), sync.name).filter(awaitsPromotion))) {
      const topics = chunk.map(({ id }) => ({ name: undefined, topicId: id }));
      for (const deleted of (await submit(this.#context, { kind: 'deleteTopics', topics })).topics) {
        if (!succeeded(deleted.outcome)) throw errorOf(deleted.outcome);
        audit({ link: sync.name, topic: deleted.name });
      }
    }
  }
}
