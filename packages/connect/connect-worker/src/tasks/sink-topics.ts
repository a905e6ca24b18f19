/** The subscription of a sink task. With `tasks.assignment: topics`, each task subscribes to its own topics, and so gets all their partitions. */
import { partitionOfKey } from '@ottla/base';
import { topicListMs } from '../limits.ts';
import type { TaskRun } from './task-run.ts';

export class SinkTopics {
  readonly hasWholeTopics: boolean;
  readonly #run: TaskRun;
  #dueMs = 0;
  #subscribed = '';

  constructor(run: TaskRun, needsWholeTopics: boolean) {
    const { common, taskCount } = run.spec.pipeline;
    this.#run = run;
    this.hasWholeTopics = taskCount === 1 || needsWholeTopics || common['tasks.assignment'] === 'topics';
  }

  /** Whether the task has had topics. There may be more tasks than topics. */
  get isSubscribed(): boolean {
    return this.#subscribed !== '';
  }

  /** The new subscription, if it has changed. */
  async changed(): Promise<readonly string[] | RegExp | undefined> {
    if (this.#run.context.clock.monotonicMs() < this.#dueMs) return undefined;
    const wanted = await this.#wanted();
    if (['', this.#subscribed].includes(String(wanted))) return undefined;
    this.#subscribed = String(wanted);
    return wanted;
  }

  async #wanted(): Promise<readonly string[] | RegExp> {
    const { runtime, pipeline, task } = this.#run.spec;
    const { taskCount } = pipeline;
    const { topics, 'topics.regex': regex = '' } = pipeline.common;
    this.#dueMs = Infinity;
    if (taskCount === 1 || !this.hasWholeTopics) return regex === '' ? topics : new RegExp(regex);
    if (regex === '') return [...new Set(topics)].filter((_, index) => index % taskCount === task);
    this.#dueMs = this.#run.context.clock.monotonicMs() + topicListMs;
    const pattern = new RegExp(`^(?:${regex})$`);
    // With a hash, a new topic moves no other.
    return (await runtime.admin.listTopics())
      .map(({ name }) => name)
      .filter((name) => pattern.test(name) && partitionOfKey(Buffer.from(name), taskCount) === task)
      .sort();
  }
}
