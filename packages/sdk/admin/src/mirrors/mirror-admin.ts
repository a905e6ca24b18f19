/** The part of the admin client about links to other clusters. */
import {
  type AbortOptions,
  type Connection,
  type Duration,
  durationOption,
  flagOption,
  guardCalls,
  InvalidOptionError,
  integerArgument,
  listArgument,
  objectArgument,
  textArgument,
} from '@ottla/client-core';
import { mirrorsService, type MirrorOptions as WireOptions } from '@ottla/rpc';
import { LinkCalls } from './link-calls.ts';
import type {
  MirrorOptions,
  MirrorPlan,
  MirrorPromotion,
  MirrorStatus,
  MirrorVerification,
  PromoteMirrorOptions,
  VerifyMirrorOptions,
} from './mirror-types.ts';
import { promoteMirror } from './promote-mirror.ts';
import { verifyMirror } from './verify-mirror.ts';

/** `admin.mirrors`. A link copies topics from Kafka or another Ottla, at the same offsets. */
export class MirrorAdmin {
  readonly #calls: LinkCalls;

  /** @internal */
  constructor(connection: Connection) {
    this.#calls = new LinkCalls(connection);
  }

  /** Says what a link would copy and what it would not. Changes nothing. */
  async check(options: MirrorOptions<Duration> & AbortOptions): Promise<MirrorPlan> {
    const request = { options: wireOptions(options) };
    return (await this.#calls.toCoordinator(mirrorsService.checkMirror, request, 'check the source'))
      .plan as MirrorPlan;
  }

  /** Resolves when the mirror topics exist. Rejects, and creates nothing, if the check finds a topic or schema that cannot be copied. */
  async create(
    name: string,
    options: MirrorOptions<Duration> & AbortOptions,
  ): Promise<MirrorPlan & { readonly name: string }> {
    const request = { name: nameOf(name), options: wireOptions(options) };
    const { plan } = await this.#calls.toCoordinator(mirrorsService.createMirror, request, `create link ${name}`);
    return { name, ...(plan as MirrorPlan) };
  }

  /** Changes the given options. `source` replaces all properties but the two addresses, and only if the login with it works. */
  async update(name: string, options: Partial<MirrorOptions<Duration>> & AbortOptions): Promise<MirrorStatus> {
    return this.#update(name, { options: wireOptions(options) });
  }

  /** The names of all links. Any broker knows them, also while the one that coordinates the links is away. */
  names(_options?: AbortOptions): Promise<readonly string[]> {
    return this.#calls.names();
  }

  /** All links, by name. */
  async list(_options?: AbortOptions): Promise<readonly MirrorStatus[]> {
    return Promise.all((await this.#calls.names()).map((name) => this.#calls.status(name)));
  }

  /** The lag of each partition, and the things that are not copied. */
  async status(name: string, _options?: AbortOptions): Promise<MirrorStatus> {
    return this.#calls.status(nameOf(name));
  }

  /** Compares all copied batches with those of the source. It reads them again, at the rate of the link. */
  async verify(name: string, options: VerifyMirrorOptions = {}): Promise<MirrorVerification> {
    checkTopics(options);
    return verifyMirror(this.#calls, await this.status(name), options);
  }

  /** Nothing is copied until `resume`. The topics stay readable. */
  pause(name: string, _options?: AbortOptions): Promise<MirrorStatus> {
    return this.#update(name, { paused: true });
  }

  /** Ends a pause, and tries stopped topics again. */
  resume(name: string, _options?: AbortOptions): Promise<MirrorStatus> {
    return this.#update(name, { paused: false });
  }

  /** Names the things that would stay behind or not work after this promotion. Promotes nothing. */
  async previewPromotion(
    name: string,
    options: Pick<PromoteMirrorOptions, 'topics' | 'force'> & AbortOptions = {},
  ): Promise<MirrorStatus['notices']> {
    checkTopics(options);
    const promotion = { topics: options.topics ?? [], force: flagOption('force', options.force ?? false) };
    return (await this.#calls.status(nameOf(name), promotion)).notices;
  }

  /**
   * Waits for the last records, commits and schemas, ends the copy for good, and resolves when every partition takes writes. Rejects while
   * the source gets records. It can be repeated after any error.
   */
  async promote(name: string, options: PromoteMirrorOptions<Duration> = {}): Promise<MirrorPromotion> {
    checkTopics(options);
    return promoteMirror(this.#calls, nameOf(name), options);
  }

  /** Promoted topics, ACLs and schemas stay. Rejects while the link has mirror topics, unless `deleteTopics` deletes them here. */
  async delete(
    name: string,
    { deleteTopics = false }: { readonly deleteTopics?: boolean | undefined } & AbortOptions = {},
  ): Promise<void> {
    await this.#calls.toCoordinator(
      mirrorsService.deleteMirror,
      { name: nameOf(name), deleteTopics: flagOption('deleteTopics', deleteTopics) },
      `delete link ${name}`,
    );
  }

  async #update(
    name: string,
    change: { readonly options: WireOptions } | { readonly paused: boolean },
  ): Promise<MirrorStatus> {
    const { notices } = await this.#calls.toCoordinator(
      mirrorsService.updateMirror,
      { name: nameOf(name), ...change },
      `change link ${name}`,
    );
    const status = await this.#calls.status(name);
    return { ...status, notices: [...status.notices, ...(notices as MirrorStatus['notices'])] };
  }
}

guardCalls(MirrorAdmin, {
  check: {
    at: 0,
    names: {
      source: true,
      topics: true,
      excludeTopics: true,
      groups: true,
      excludeSubjects: true,
      acls: true,
      bytesPerSecond: true,
      replicationFactor: true,
      syncIntervalMs: true,
      registryRequestsPerSecond: true,
    },
  },
  create: {
    at: 1,
    names: {
      source: true,
      topics: true,
      excludeTopics: true,
      groups: true,
      excludeSubjects: true,
      acls: true,
      bytesPerSecond: true,
      replicationFactor: true,
      syncIntervalMs: true,
      registryRequestsPerSecond: true,
    },
  },
  update: {
    at: 1,
    names: {
      source: true,
      topics: true,
      excludeTopics: true,
      groups: true,
      excludeSubjects: true,
      acls: true,
      bytesPerSecond: true,
      replicationFactor: true,
      syncIntervalMs: true,
      registryRequestsPerSecond: true,
    },
  },
  names: { at: 0 },
  list: { at: 0 },
  status: { at: 1 },
  verify: { at: 1, names: { topics: true, onProgress: true } },
  pause: { at: 1 },
  resume: { at: 1 },
  previewPromotion: { at: 1, names: { topics: true, force: true } },
  promote: {
    at: 1,
    names: {
      topics: true,
      force: true,
      ignoreMembers: true,
      keepOffsets: true,
      quietMs: true,
      timeoutMs: true,
      onProgress: true,
    },
    readsSignal: true,
  },
  delete: { at: 1, names: { deleteTopics: true } },
});

function nameOf(name: string): string {
  return textArgument('the name of a link', name);
}

/** An empty list, or a list in place of the options, would otherwise promote all topics. */
function checkTopics(options: { readonly topics?: readonly string[] | undefined }): void {
  const { topics } = objectArgument('options', options, 'topics');
  if (Array.isArray(options) || topics?.length === 0)
    throw new InvalidOptionError('give { topics: [names] }, or omit topics for all');
  for (const topic of listArgument('topics', topics ?? [])) textArgument('the name of a topic', topic);
}

function wireOptions(options: Partial<MirrorOptions<Duration>>): WireOptions {
  const { source = {}, groups, acls } = objectArgument('options', options, 'source');
  const text = (name: string, value: unknown): string | undefined => {
    if (value === undefined || typeof value === 'string') return value;
    // The value may be a secret.
    throw new InvalidOptionError(`${name} must be a string`);
  };
  const integer = (
    name: 'bytesPerSecond' | 'replicationFactor' | 'registryRequestsPerSecond',
    least: number,
  ): number | undefined => (options[name] === undefined ? undefined : integerArgument(name, options[name], least));
  if (typeof source !== 'object')
    throw new InvalidOptionError("source must be like { 'bootstrap.servers': 'kafka:9092' }");
  return {
    source: Object.entries(source).map(([name, value]) => ({ name, value: text(name, value) ?? '' })),
    topics: text('topics', options.topics),
    excludeTopics: text('excludeTopics', options.excludeTopics),
    groups: groups === false ? '' : text('groups', groups),
    excludeSubjects: text('excludeSubjects', options.excludeSubjects),
    acls: acls === undefined ? undefined : flagOption('acls', acls),
    bytesPerSecond: integer('bytesPerSecond', 0),
    replicationFactor: integer('replicationFactor', -1),
    registryRequestsPerSecond: integer('registryRequestsPerSecond', 1),
    syncIntervalMs:
      options.syncIntervalMs === undefined
        ? undefined
        : durationOption('syncIntervalMs', options.syncIntervalMs, 1, Number.MAX_SAFE_INTEGER),
  };
}
