/**
 * Lists the *uses* of a topic: the queues, schedules, applications and connectors that depend on it. Stream applications and connectors
 * declare theirs; all others follow from existing state.
 */
import { ErrorCode, journalTopicOf, outcome, type ProtocolOutcome, succeeded, type TopicId } from '@ottla/base';
import type { Caller } from '@ottla/login';
import {
  hasCapability,
  internalTopics,
  isMirrorTopic,
  type KeyOperation,
  levelProblem,
  type MetadataImage,
  noMetadataLeader,
  operationsPerTransactionMax,
  topicByName,
  topicConfigDeclarations,
  topicConfigValue,
} from '@ottla/metadata-core';
import { failure, type Submitted } from '@ottla/partitions';
import type { DeclareUsesRequest, ListedShare, ListUsesResponse, TopicUse } from '@ottla/rpc';
import { declarationProblem, declaredGroupId, declaredUses, usePath } from '../declared-uses.ts';
import { shareRulesOf } from '../groups/share-rules.ts';
import { declaredUsesMax } from '../limits.ts';
import type { QueuesOptions } from '../queues/context.ts';
import { listShares } from '../queues/queue-store.ts';
import { readSchedule, scheduleKeys } from '../schedules/stored-schedule.ts';
import { submit } from '../submit.ts';

type UsesContext = Pick<QueuesOptions, 'metadata' | 'defaults' | 'admission' | 'groups' | 'peers'>;

/** The topic in which relays of outbox tables note the rows that they have published. Its name is fixed, so nobody declares it. */
const outboxTopic = 'ottla-outbox';

const tooMany = outcome(
  ErrorCode.POLICY_VIOLATION,
  `A cluster has at most ${declaredUsesMax} declared uses of topics; remove those of retired applications with "ottla topic forget-uses".`,
);

export class UsesService {
  readonly #context: UsesContext;

  constructor(context: UsesContext) {
    this.#context = context;
  }

  /** Without names, the uses of all topics. It also responds during an outage, because `topic describe` is needed most then. */
  async list(caller: Caller, names: readonly string[]): Promise<ListUsesResponse> {
    const { metadata, admission } = this.#context;
    const [isCurrent, shares] = await Promise.all([
      metadata.caughtUp(),
      hasCapability(metadata.image(), 'shareGroups') ? listShares(this.#context) : [],
    ]);
    const image = metadata.image();
    const wanted = new Set(names);
    const uses = [
      ...this.#queueUses(image, typeof shares === 'number' ? [] : shares),
      ...scheduleUses(image),
      ...this.#topicUses(image, wanted.size === 0 ? image.topicIds.keys() : wanted),
      ...declaredUses(image),
    ]
      .filter(({ topic }) => wanted.size === 0 || wanted.has(topic))
      .filter(({ topic }) => admission.permits(caller, 'describe', { kind: 'topic', name: topic }))
      .map((use) => (this.#maySeeName(caller, use) ? use : { ...use, name: '' }));
    const found = { uses, featureLevel: image.cluster.metadataLevel };
    if (!isCurrent)
      return { ...found, incompleteCode: 'noMetadataLeader', incompleteBecause: 'no metadata leader can be reached' };
    if (typeof shares !== 'number') return { ...found, incompleteBecause: '' };
    return {
      ...found,
      incompleteCode: 'coordinatorUnavailable',
      incompleteBecause: 'a coordinator of queues is not available',
    };
  }

  /**
   * Replaces the declared uses of one application. The permitted changes are made even if others are denied. Otherwise one revoked
   * permission on a former input would keep the application from declaring its new changelog.
   */
  async declare(caller: Caller, request: DeclareUsesRequest): Promise<Submitted<void>> {
    const { metadata, admission } = this.#context;
    const { kind, name } = request;
    const problem = declarationProblem(request);
    if (problem !== undefined) return failure(ErrorCode.INVALID_REQUEST, problem);
    if (!(await metadata.caughtUp())) return failure(noMetadataLeader);
    const tooNew = levelProblem(metadata.image(), 'declaredUses');
    if (tooNew !== undefined) return failure(tooNew);
    const all = declaredUses(metadata.image());
    const before = byPath(all.filter((use) => use.kind === kind && use.name === name));
    const after = byPath(request.topics.map((topic) => ({ ...topic, kind, name })));
    const groupId = hasCapability(metadata.image(), 'declaredGroups') ? request.groupId : '';
    const value = new TextEncoder().encode(groupId);
    const operations: KeyOperation[] = [];
    let denial: ProtocolOutcome | undefined;
    for (const [path, use] of new Map([...after, ...before])) {
      const refusal = this.#refusal(caller, use);
      denial ??= refusal;
      if (refusal !== undefined) continue;
      if (!after.has(path)) operations.push({ kind: 'delete', path });
      else if (!before.has(path) || declaredGroupId(metadata.image(), use) !== groupId)
        operations.push({ kind: 'put', path, value, sequential: false, session: undefined });
    }
    // A use that the caller may not remove stays, so it makes no room for a new one.
    const growth = operations.reduce((sum, { path }) => sum + Number(after.has(path)) - Number(before.has(path)), 0);
    if (all.length + growth > declaredUsesMax) return failure(tooMany);
    const storeError = await this.#store(operations);
    if (storeError !== undefined) return failure(storeError);
    if (operations.length > 0) admission.audit.changed(caller, 'uses.declare', { kind, name, topics: after.size });
    return denial === undefined ? { ok: true, reply: undefined } : failure(denial);
  }

  async #store(all: readonly KeyOperation[]): Promise<ProtocolOutcome | undefined> {
    for (let at = 0; at < all.length; at += operationsPerTransactionMax) {
      const operations = all.slice(at, at + operationsPerTransactionMax);
      const result = await submit(this.#context.metadata, {
        kind: 'transact',
        conditions: [],
        operations,
        otherwise: [],
      });
      if (!result.ok) return result.outcome;
      if (!succeeded(result.reply.outcome)) return result.reply.outcome;
    }
    return undefined;
  }

  /**
   * Declaring or removing a use needs the `read` or `write` permission on its topic. `delete` suffices too, so that operators can clean up.
   */
  #refusal(caller: Caller, { topic, role }: TopicUse): ProtocolOutcome | undefined {
    const { admission } = this.#context;
    const resource = { kind: 'topic', name: topic } as const;
    if (admission.permits(caller, 'delete', resource)) return undefined;
    return admission.refusal(caller, role === 'reads' ? 'read' : 'write', resource);
  }

  /** Whether the caller may see the name of the group or schedule, by the same rules as in their own listings. */
  #maySeeName(caller: Caller, { kind, name, topic }: TopicUse): boolean {
    const { admission } = this.#context;
    if (kind === 'queue' || kind === 'streams') return admission.permits(caller, 'describe', { kind: 'group', name });
    return kind !== 'schedule' || admission.permits(caller, 'read', { kind: 'topic', name: topic });
  }

  *#queueUses(image: MetadataImage, shares: readonly ListedShare[]): Generator<TopicUse> {
    const groups = new Set<string>();
    for (const { groupId, topicId } of shares) {
      const topic = image.topics.get(topicId as TopicId)?.name;
      if (topic === undefined) continue;
      groups.add(groupId);
      yield { topic, kind: 'queue', name: groupId, role: 'reads' };
      if (topic === groupId && shareRulesOf(this.#context, groupId).hasSteps)
        yield { topic: journalTopicOf(topic), kind: 'queue', name: groupId, role: 'owns' };
    }
    for (const name of groups) {
      const topic = shareRulesOf(this.#context, name).deadLetterTopic;
      if (topic !== '') yield { topic, kind: 'queue', name, role: 'writes' };
    }
  }

  *#topicUses(image: MetadataImage, names: Iterable<string>): Generator<TopicUse> {
    for (const topic of names) {
      if (topicConfigValue(image, topic, this.#context.defaults, topicConfigDeclarations.keyIndexEnable))
        yield { topic, kind: 'keyIndex', name: '', role: 'reads' };
      const state = topicByName(image, topic);
      if (state?.mirror !== undefined && isMirrorTopic(state))
        yield { topic, kind: 'link', name: state.mirror.link, role: 'owns' };
      else if (state !== undefined && topic === outboxTopic) yield { topic, kind: 'outbox', name: '', role: 'owns' };
      const coordinator = state && internalTopics.get(topic);
      if (coordinator !== undefined) yield { topic, kind: 'coordinator', name: coordinator, role: 'owns' };
    }
  }
}

function* scheduleUses(image: MetadataImage): Generator<TopicUse> {
  for (const schedule of scheduleKeys(image).map(readSchedule)) {
    const topic = schedule && image.topics.get(schedule.topicId)?.name;
    if (schedule !== undefined && topic !== undefined)
      yield { topic, kind: 'schedule', name: schedule.name, role: 'writes' };
  }
}

function byPath(uses: readonly TopicUse[]): Map<string, TopicUse> {
  return new Map(uses.map((use) => [usePath(use), use]));
}
