/** Keeps a sink that skips tombstones by default from losing deletions in silence. */
import { type ConnectRecord, DataError, type PluginContext, warn } from '@ottla/connect';

export class SkippedDeletions {
  readonly #advice: string;
  readonly #context: PluginContext;
  /** The topics whose last value was a plain row. In a topic of change events, a tombstone only repeats the delete event before it. */
  readonly #plainTopics = new Set<string>();

  constructor(advice: string, context: PluginContext) {
    this.#advice = advice;
    this.#context = context;
  }

  /**
   * `value` is the result of the transforms. A stored tombstone is never rejected: as the first record after a restart, it cannot be
   * told from one that follows a delete event.
   */
  check(stored: Pick<ConnectRecord, 'topic' | 'value'>, value: unknown): void {
    const { topic } = stored;
    if (value !== null && value !== undefined) {
      const showsDeletions =
        typeof value === 'object' && (('op' in value && 'source' in value) || '__deleted' in value);
      if (showsDeletions) this.#plainTopics.delete(topic);
      else this.#plainTopics.add(topic);
    } else if (stored.value !== null)
      throw new DataError(
        `a deletion has become a tombstone, which the sink would skip. To write the old row with a __deleted field, set delete.tombstone.handling.mode of unwrap to rewrite. ${this.#advice}`,
      );
    else if (this.#plainTopics.has(topic))
      warn(
        this.#context,
        `${topic} has tombstones, which the sink skips, so deleted keys stay in its target. ${this.#advice}`,
      );
  }
}
