/**
 * Keeps the view of the cluster up to date. There is at most one metadata request at a time, for all topics in use.
 * Callers that arrive during a request wait for the next one. Nothing is requested before it is needed.
 */

import { isError } from '@ottla/base';
import { textArgument } from '../arguments/arguments.ts';
import { type ClusterView, emptyView, type TopicView, withMetadata, withoutTopics } from '../cluster/cluster-view.ts';
import type { Connection } from '../connection/connection.ts';
import { topicsPerRequestMax } from '../limits.ts';

/** How the view is updated. */
export interface MetadataViewOptions {
  /** Whether requests create missing topics, if the cluster allows that. */
  readonly allowAutoCreate: boolean;
  /** The age from which the view is outdated. */
  readonly maxAgeMs: number;
  /**
   * The topics that are currently in use. If this is set, a refresh requests only these topics and those that were
   * passed to `want` since the last one. Otherwise a request for an unused topic could create it again after its
   * deletion. Default: all topics that were ever requested.
   */
  readonly inUse?: () => Iterable<string>;
  /** A request has created a missing topic. */
  readonly created?: (topic: string, partitions: number) => void;
}

export class MetadataView {
  readonly #connection: Connection;
  readonly #wanted = new Set<string>();
  readonly #options: MetadataViewOptions;
  /** When the metadata of each topic arrived, on the monotonic clock. */
  readonly #respondedAtMs = new Map<string, number>();
  #view: ClusterView = emptyView;
  #fetchedAtMs = -Infinity;
  #refreshing: Promise<void> | undefined;
  #failure: Error | undefined;
  #queuedRefresh: Promise<void> | undefined;

  constructor(connection: Connection, options: MetadataViewOptions) {
    this.#connection = connection;
    this.#options = options;
    connection.shareLeaders((change) => {
      this.#view = change(this.#view);
    });
  }

  get view(): ClusterView {
    return this.#view;
  }

  /** The current metadata of a topic. This call also adds the topic to later refreshes. */
  topic(name: string): TopicView | undefined {
    this.#wanted.add(name);
    return this.#view.topics.get(name);
  }

  /** Whether the view is older than `maxAgeMs`. */
  isStale(): boolean {
    return this.#nowMs() - this.#fetchedAtMs > this.#options.maxAgeMs;
  }

  /** Milliseconds since the last response about a topic. Needs the option `inUse`. */
  ageMsOf(topic: string): number {
    return this.#nowMs() - (this.#respondedAtMs.get(topic) ?? -Infinity);
  }

  /** Why the last refresh failed; undefined if it succeeded. */
  get failure(): Error | undefined {
    return this.#failure;
  }

  /**
   * Adds topics to the next refreshes. Throws an `InvalidOptionError` if a name is not a string, because no request
   * could contain it.
   */
  want(topics: readonly string[]): void {
    for (const topic of topics) textArgument('topic', topic);
    for (const topic of topics) this.#wanted.add(topic);
  }

  /** Requests the metadata. A call during a request waits for the next one. Rejects with a client error. */
  refresh(): Promise<void> {
    if (this.#refreshing === undefined) return (this.#refreshing = this.#run());
    this.#queuedRefresh ??= this.#refreshing.then(ignore, ignore).then(() => {
      this.#queuedRefresh = undefined;
      return this.refresh();
    });
    return this.#queuedRefresh;
  }

  async #run(): Promise<void> {
    try {
      const topics = this.#takeWanted();
      for (let at = 0; at === 0 || at < topics.length; at += topicsPerRequestMax) {
        const request = {
          topics: topics.slice(at, at + topicsPerRequestMax),
          allTopics: false,
          allowAutoCreate: this.#options.allowAutoCreate,
        };
        const response = await this.#connection.readMetadata(request);
        const before = this.#view;
        this.#view = withMetadata(this.#view, response, this.#connection.settings.bootstrapServers[0]?.host);
        this.#connection.settings.shared?.leaders.publish(before, this.#view);
        this.#connection.learn([...this.#view.nodes.values()]);
        for (const { name, partitions, created } of response.topics)
          if (created === true) this.#options.created?.(name, partitions.length);
      }
      this.#fetchedAtMs = this.#nowMs();
      this.#forgetUnused(topics);
      this.#failure = undefined;
    } catch (error) {
      this.#failure = isError(error) ? error : new Error(String(error));
      throw error;
    } finally {
      this.#refreshing = undefined;
    }
  }

  #takeWanted(): readonly string[] {
    const { inUse } = this.#options;
    if (inUse === undefined) return [...this.#wanted];
    const topics = [...new Set([...inUse(), ...this.#wanted])];
    this.#wanted.clear();
    return topics;
  }

  /** Removes topics whose metadata is older than `maxAgeMs`. No refresh requested them, so they are not in use. */
  #forgetUnused(requested: readonly string[]): void {
    if (this.#options.inUse === undefined) return;
    for (const topic of requested) this.#respondedAtMs.set(topic, this.#fetchedAtMs);
    const old = [...this.#respondedAtMs].filter(([, atMs]) => this.#fetchedAtMs - atMs > this.#options.maxAgeMs);
    if (old.length === 0) return;
    for (const [topic] of old) this.#respondedAtMs.delete(topic);
    this.#view = withoutTopics(this.#view, new Set(old.map(([topic]) => topic)));
  }

  #nowMs(): number {
    return this.#connection.platform.clock.monotonicMs();
  }
}

function ignore(): void {
  // The next request reports its own result.
}
