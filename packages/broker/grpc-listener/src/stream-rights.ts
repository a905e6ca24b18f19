/**
 * The topics on which a stream of records has had its right. One stream serves all topics of a client, so it ends only when it has
 * lost the right on all of them. Until then the requests for the lost ones are refused.
 */
import type { ProtocolOutcome, TopicId } from '@ottla/base';
import type { Caller } from '@ottla/login';
import type { GrpcListenerParts } from './listener-parts.ts';

/** A part of a request. Its id takes precedence, unless that is empty. */
export interface TopicItem {
  readonly topic: string;
  readonly topicId?: string;
}

export class StreamRights {
  readonly #parts: Pick<GrpcListenerParts, 'admission' | 'metadata'>;
  readonly #caller: Caller;
  readonly #operation: 'read' | 'write';
  /** The names, by the id or name in the requests. */
  readonly #topics = new Map<string, string>();

  constructor(parts: Pick<GrpcListenerParts, 'admission' | 'metadata'>, caller: Caller, operation: 'read' | 'write') {
    this.#parts = parts;
    this.#caller = caller;
    this.#operation = operation;
  }

  add(items: readonly TopicItem[]): void {
    for (const { topic, topicId = '' } of items) {
      const key = topicId === '' ? topic : topicId;
      if (this.#topics.has(key)) continue;
      const { topics, topicIds } = this.#parts.metadata.image();
      const name = topicId === '' ? topic : topics.get(topicId as TopicId)?.name;
      if (name === undefined || !topicIds.has(name) || !this.#permits(name)) continue;
      // Each topic has at most two keys, so some of these topics were deleted.
      if (this.#topics.size >= 2 * topics.size) this.#topics.clear();
      this.#topics.set(key, name);
    }
  }

  /** The refusal, if no topic is left. */
  lost(): ProtocolOutcome | undefined {
    const names = [...this.#topics.values()];
    const [name] = names;
    if (name === undefined || names.some((one) => this.#permits(one))) return undefined;
    return this.#parts.admission.refusal(this.#caller, this.#operation, { kind: 'topic', name });
  }

  #permits(name: string): boolean {
    return this.#parts.admission.permits(this.#caller, this.#operation, { kind: 'topic', name });
  }
}
