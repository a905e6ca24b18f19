/**
 * Tracks the topics that a produce or fetch stream was allowed to use, and ends the stream when ACL changes have revoked all of them. One
 * stream serves all topics of a client, so until then only the requests for the revoked topics are rejected.
 */
import type { ProtocolOutcome, TopicId } from '@ottla/base';
import type { Caller } from '@ottla/login';
import type { ServiceContext } from './service-context.ts';

type StreamRightsContext = ServiceContext<'admission' | 'metadata'>;

/** Gets the refusal when a stream has lost its right on the last of its topics. It is called once. */
export type RightsLost = (refusal: ProtocolOutcome) => void;

/** The topic of one item in a request. Its id takes precedence, unless that is empty. */
export interface TopicItem {
  readonly topic: string;
  readonly topicId?: string;
}

export class StreamRights {
  readonly #context: StreamRightsContext;
  readonly #caller: Caller;
  readonly #operation: 'read' | 'write';
  /** The names of the permitted topics, by the id or name that requests use. */
  readonly #topics = new Map<string, string>();
  /** Undefined if the node enforces no ACLs. */
  readonly #unsubscribe: (() => void) | undefined;
  #refusal: ProtocolOutcome | undefined;

  constructor(context: StreamRightsContext, caller: Caller, operation: 'read' | 'write', onLost: RightsLost) {
    this.#context = context;
    this.#caller = caller;
    this.#operation = operation;
    const { authorizer } = context.admission;
    if (!authorizer.isEnforced) return;
    this.#unsubscribe = authorizer.onChange(() => {
      if (this.#refusal !== undefined) return;
      this.#refusal = this.#refusalIfAllLost();
      if (this.#refusal !== undefined) onLost(this.#refusal);
    });
  }

  close(): void {
    this.#unsubscribe?.();
  }

  add(items: readonly TopicItem[]): void {
    if (this.#unsubscribe === undefined) return;
    for (const { topic, topicId = '' } of items) {
      const key = topicId === '' ? topic : topicId;
      if (this.#topics.has(key)) continue;
      const { topics, topicIds } = this.#context.metadata.image();
      const name = topicId === '' ? topic : topics.get(topicId as TopicId)?.name;
      if (name === undefined || !topicIds.has(name) || !this.#permits(name)) continue;
      // Bound the map. A topic has at most two keys, so beyond this size some entries belong to deleted topics.
      if (this.#topics.size >= 2 * topics.size) this.#topics.clear();
      this.#topics.set(key, name);
    }
  }

  /** The refusal, if no topic is left. */
  #refusalIfAllLost(): ProtocolOutcome | undefined {
    const names = [...this.#topics.values()];
    const [name] = names;
    if (name === undefined || names.some((one) => this.#permits(one))) return undefined;
    return this.#context.admission.refusal(this.#caller, this.#operation, { kind: 'topic', name });
  }

  #permits(name: string): boolean {
    return this.#context.admission.permits(this.#caller, this.#operation, { kind: 'topic', name });
  }
}
