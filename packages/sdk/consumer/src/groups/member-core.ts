/**
 * The membership of a consumer in a group, without I/O. The coordinator assigns partitions; the member releases what it must give
 * up before it takes anything new.
 *
 *   outside ── subscribe ──▶ joining ── responded ──▶ member ── leave ──▶ leaving ── released ──▶ outside
 *                               ▲                       │
 *                               └── partitions lost ◀───┘ fenced
 *
 * A refused member also loses its partitions, and stays outside until the application subscribes again.
 *
 * INV-MEMBER-1: `request.partitions` contains every partition that this consumer reads, or will read without another response.
 * So the coordinator gives no partition to another member while this one can still read it.
 */
import type { TopicPartition } from '../record.ts';

/** An assigned partition. */
export interface MemberPartition extends TopicPartition {
  readonly topicId: string;
  /** Whether it was added while the group read the topic. */
  readonly isAdded: boolean;
}

export type MemberInput =
  /** The subscription is new or has changed. */
  | { readonly kind: 'subscribe' }
  | {
      readonly kind: 'responded';
      readonly epoch: number;
      readonly assignment: number;
      readonly partitions: readonly MemberPartition[];
    }
  /** The stream is lost. Another one begins with the same epoch. */
  | { readonly kind: 'disconnected' }
  /** The coordinator does not know the member any more, or its session has timed out. */
  | { readonly kind: 'fenced' }
  /** The coordinator does not accept the member, and a new attempt does not help. */
  | { readonly kind: 'refused' }
  /** The application does not ask for records any more. */
  | { readonly kind: 'stalled' }
  /** The application asks again. */
  | { readonly kind: 'resumed' }
  | { readonly kind: 'leave' }
  /** The last `release`, `lose` or `take` is complete. */
  | { readonly kind: 'done' };

/** What the shell must do, in this order. There is one `release`, `lose` or `take` at a time. */
export type MemberEffect =
  /** Sends `request`. */
  | { readonly kind: 'send' }
  | { readonly kind: 'sendLeave' }
  /** Finishes the records of these partitions and commits their offsets. */
  | { readonly kind: 'release'; readonly partitions: readonly MemberPartition[] }
  /** Ends all ownerships at once, also during a `release` or `take`. Other members may already read the partitions. */
  | { readonly kind: 'stop' }
  /** Tells the application about the partitions that were stopped. */
  | { readonly kind: 'lose'; readonly partitions: readonly MemberPartition[] }
  /** Begins to read these partitions. */
  | { readonly kind: 'take'; readonly partitions: readonly MemberPartition[] };

/** An effect that takes time. `done` reports its end. */
export type MemberWork = Extract<MemberEffect, { kind: 'release' | 'lose' | 'take' }>;

/** The part of a request that this state machine decides. */
export interface MemberState {
  readonly epoch: number;
  readonly assignment: number;
  readonly partitions: readonly MemberPartition[];
}

type Partitions = ReadonlyMap<string, MemberPartition>;

const none: Partitions = new Map();

export class MemberCore {
  #phase: 'outside' | 'member' | 'stalled' | 'refused' | 'leaving' = 'outside';
  #epoch = 0;
  /** The number of the coordinator's last assignment on this stream; 0 if there is none. */
  #assignment = 0;
  #held: Partitions = none;
  /**
   * Held partitions that `leave` has given up. Their ownerships may end before their turn to be released, as by `assign`. So they are
   * released even if the application subscribes again, and are then taken anew.
   */
  #givenUp = new Set<string>();
  /** Undefined until the coordinator has responded on this stream. */
  #target: Partitions | undefined;
  #work: MemberWork | undefined;
  #isLost = false;

  /** Whether the member has lost its partitions, and the application was not told yet. */
  get isLost(): boolean {
    return this.#isLost;
  }

  get request(): MemberState {
    const partitions = new Map([...this.#held, ...(this.#target ?? none)]);
    return { epoch: this.#epoch, assignment: this.#assignment, partitions: [...partitions.values()] };
  }

  /** Whether the coordinator has accepted the member, and has not fenced it since. */
  get isMember(): boolean {
    return this.#epoch > 0 && !this.#isLost;
  }

  /** Whether new partitions may be taken: the member is neither fenced nor about to leave. */
  get mayTake(): boolean {
    return this.isMember && this.#phase === 'member';
  }

  /** Whether the member has left because the application did not ask for records. */
  get isStalled(): boolean {
    return this.#phase === 'stalled';
  }

  get isOutside(): boolean {
    return this.#phase === 'outside' && this.#work === undefined;
  }

  step(input: MemberInput): readonly MemberEffect[] {
    switch (input.kind) {
      case 'subscribe':
        return this.#enter();
      case 'responded':
        return this.#responded(input);
      case 'disconnected':
        return this.#disconnected();
      case 'fenced':
        return this.#phase === 'outside' ? [] : this.#lose();
      case 'refused':
        return this.#refused();
      case 'stalled':
        return this.#stalled();
      case 'resumed':
        return this.#phase === 'stalled' ? this.#enter() : [];
      case 'leave':
        return this.#leave();
      case 'done':
        return this.#done();
    }
  }

  #enter(): readonly MemberEffect[] {
    this.#phase = 'member';
    return this.#isLost ? [] : [{ kind: 'send' }];
  }

  #responded({ epoch, assignment, partitions }: Extract<MemberInput, { kind: 'responded' }>): readonly MemberEffect[] {
    if (this.#phase !== 'member' || this.#isLost) return [];
    this.#epoch = epoch;
    this.#assignment = assignment;
    this.#target = new Map(partitions.map((partition) => [keyOf(partition), partition]));
    return this.#reconcile();
  }

  /**
   * The coordinator may have given partitions of the last assignment to others meanwhile, so nothing is taken without a new
   * response.
   */
  #disconnected(): readonly MemberEffect[] {
    this.#assignment = 0;
    if (this.#phase === 'member') this.#target = undefined;
    return [];
  }

  #lose(): readonly MemberEffect[] {
    this.#epoch = 0;
    this.#assignment = 0;
    this.#target = undefined;
    this.#isLost = true;
    return [{ kind: 'stop' }, ...this.#reconcile()];
  }

  #refused(): readonly MemberEffect[] {
    if (this.#phase === 'outside') return [];
    if (this.#phase === 'member') this.#phase = 'refused';
    return this.#lose();
  }

  #stalled(): readonly MemberEffect[] {
    if (this.#phase !== 'member') return [];
    this.#phase = 'stalled';
    return [{ kind: 'sendLeave' }, ...this.#lose()];
  }

  #leave(): readonly MemberEffect[] {
    if (this.#phase === 'outside' || this.#phase === 'leaving') return [];
    this.#phase = 'leaving';
    this.#target = none;
    this.#givenUp = new Set(this.#held.keys());
    return this.#reconcile();
  }

  #done(): readonly MemberEffect[] {
    const work = this.#work;
    this.#work = undefined;
    if (work === undefined || work.kind === 'take') return this.#reconcile();
    const released = new Set(work.partitions.map(keyOf));
    this.#held = new Map([...this.#held].filter(([key]) => !released.has(key)));
    for (const key of released) this.#givenUp.delete(key);
    const tells = work.kind === 'release' && this.#phase === 'member' && !this.#isLost;
    return [...(tells ? [{ kind: 'send' } as const] : []), ...this.#reconcile()];
  }

  /**
   * Starts the next step towards the assignment, unless one is running: report lost partitions, release surplus ones, then take new ones.
   */
  #reconcile(): readonly MemberEffect[] {
    if (this.#work !== undefined) return [];
    if (this.#isLost) return this.#held.size > 0 ? this.#begin('lose', [...this.#held.values()]) : this.#lostAll();
    const target = this.#target;
    if (target === undefined) return [];
    const surplus = [...this.#held]
      .filter(([key]) => !target.has(key) || this.#givenUp.has(key))
      .map(([, partition]) => partition);
    if (surplus.length > 0) return this.#begin('release', surplus);
    if (this.#phase === 'leaving') return this.#left();
    const missing = [...target].filter(([key]) => !this.#held.has(key)).map(([, partition]) => partition);
    if (missing.length === 0) return [];
    this.#held = new Map([...this.#held, ...target]);
    return this.#begin('take', missing);
  }

  #begin(kind: 'release' | 'lose' | 'take', partitions: readonly MemberPartition[]): readonly MemberEffect[] {
    const work = { kind, partitions };
    this.#work = work;
    return [work];
  }

  #lostAll(): readonly MemberEffect[] {
    this.#isLost = false;
    if (this.#phase === 'member') return [{ kind: 'send' }];
    return this.#phase === 'leaving' ? this.#left() : [];
  }

  #left(): readonly MemberEffect[] {
    this.#phase = 'outside';
    this.#epoch = 0;
    this.#assignment = 0;
    this.#target = undefined;
    return [{ kind: 'sendLeave' }];
  }
}

/** A topic that is created again has other partitions, with the same name and numbers. */
function keyOf({ topicId, partition }: MemberPartition): string {
  return `${topicId}/${partition}`;
}
