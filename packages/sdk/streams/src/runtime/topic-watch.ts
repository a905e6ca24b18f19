/** Notices that a topic is deleted or replaced under a running instance, and tells the cluster which topics the application uses. */
import type { Admin, TopicDescription } from '@ottla/admin';
import { messageOf, waitAtMost } from '@ottla/base';
import { RequestFailedError, unlessTopicMissing } from '@ottla/client-core';
import { hasNewMatch } from '../graph/patterns.ts';
import { lastDeclarationMsMax } from '../limits.ts';
import { lostOutputText } from './changed-topics.ts';
import { manifestTopicOf } from './manifest.ts';
import type { InstanceParts } from './parts.ts';
import type { Layout } from './topics.ts';

/** The error that ends a membership if one of these topics has left its life. The next `prepareTopics` decides what follows. */
export async function changeOfLives(
  admin: Admin,
  { lifeIds }: Layout,
  names: readonly string[],
): Promise<Error | undefined> {
  const topics = await describeIfPresent(admin, names);
  if (topics?.every(({ name, life }) => lifeIds.get(name) === life.id) === true) return undefined;
  return new RequestFailedError('a topic of the application was deleted, restored or created again', {
    retriable: true,
  });
}

/** The error that ends a membership if a new topic matches a pattern. */
export async function changeOfMatches({ admin, plan }: InstanceParts): Promise<Error | undefined> {
  if (!plan.hasPattern) return undefined;
  const names = (await admin.listTopics()).map(({ name }) => name);
  if (!hasNewMatch(plan, names)) return undefined;
  return new RequestFailedError('a new topic matches a pattern of the application', { retriable: true });
}

/** Outputs may be created by their first record, so they are found while the instance runs. */
export class OutputWatch {
  readonly #parts: InstanceParts;
  readonly #topicIds = new Map<string, string>();
  #isDeclared = false;

  constructor(parts: InstanceParts) {
    this.#parts = parts;
  }

  /** Warns of replaced outputs, and declares the uses. A failure is logged, and the next call tries again. */
  async check(): Promise<void> {
    const { admin, plan, platform, isClosing } = this.#parts;
    // A live map has no state in the cluster, and no reset that would withdraw its use.
    if (plan.stages.length === 0) return;
    try {
      for (const name of plan.outputs()) {
        const [topic] = (await describeIfPresent(admin, [name])) ?? [];
        const earlierId = this.#topicIds.get(name);
        if (topic === undefined || topic.topicId === earlierId) continue;
        this.#topicIds.set(name, topic.topicId);
        if (earlierId === undefined) this.#isDeclared = false;
        else platform.logger.warn('streams.topic.changed', { reason: lostOutputText(plan, name) });
      }
      // A cluster below the feature level of uses takes them after its upgrade.
      this.#isDeclared ||= await this.#declare();
    } catch (thrown) {
      if (!isClosing()) platform.logger.warn('streams.chore.failed', { reason: messageOf(thrown) });
    }
  }

  /** A short run may create an output and end between two checks. */
  async finish(): Promise<void> {
    const { plan, platform } = this.#parts;
    if (this.#isDeclared && [...plan.outputs()].every((name) => this.#topicIds.has(name))) return;
    await waitAtMost(platform.timers, lastDeclarationMsMax, this.check());
  }

  #declare(): Promise<boolean> {
    const { admin, plan } = this.#parts;
    const read = new Set([...plan.inputs('external'), ...plan.globals.map(({ name }) => name)]);
    const owned = [manifestTopicOf(plan.applicationId), ...plan.inputs('internal'), ...plan.changelogs()];
    const topics = [
      ...[...read].map((topic) => ({ topic, role: 'reads' as const })),
      ...[...this.#topicIds.keys()].map((topic) => ({ topic, role: 'writes' as const })),
      ...owned.map((topic) => ({ topic, role: 'owns' as const })),
    ];
    return admin.uses.declare({ kind: 'streams', name: plan.applicationId, topics });
  }
}

/** Undefined if one of the topics does not exist. */
function describeIfPresent(admin: Admin, names: readonly string[]): Promise<readonly TopicDescription[] | undefined> {
  return admin.describeTopics(names, { sizes: false }).catch(unlessTopicMissing);
}
