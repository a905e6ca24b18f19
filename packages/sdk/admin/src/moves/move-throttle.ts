/**
 * Limits the bytes per second that each node sends and receives for moved replicas, with Kafka's configs (KIP-73).
 *
 * These configs belong to the whole cluster, so each throttled call writes a claim: its rate and its current topics. The
 * configs follow from all claims, and are changed under a lock. A claim counts while its session lives. After an
 * interruption it counts until its topics have no moves, or until a call with the same aims takes over.
 */
import { TimedOutError, unlessTopicMissing } from '@ottla/client-core';
import { type Coordination, jsonOf, type Key, type Session, SessionLostError } from '@ottla/coordination';
import { alterConfigs, describeConfigs } from '../configs.ts';
import type { AdminContext } from '../context.ts';
import { throttleLockWaitMs } from '../limits.ts';
import { listReassignments } from '../topics/replicas.ts';
import type { ConfigChange, ConfigResource } from '../types.ts';

const rateConfigs = ['leader.replication.throttled.rate', 'follower.replication.throttled.rate'];
const replicaConfigs = ['leader.replication.throttled.replicas', 'follower.replication.throttled.replicas'];

/** The name of the lock, and the beginning of all keys. */
const root = '/ottla/throttled-moves';
/** Below it is one key for each throttled resource, with the values that operators had set there before. */
const savedPrefix = `${root}/`;
/** Below it is one claim for each session. */
const claimsPrefix = `${root}-by/`;

/** The values by config; null if none was set. */
type OperatorValues = Readonly<Record<string, string | null>>;

interface Claim {
  readonly sessionId: number;
  /** Equal for a call and its repetition. */
  readonly aims: string;
  readonly bytesPerSecond: number;
  readonly topics: readonly string[];
}

interface ThrottleState {
  readonly saved: readonly Key[];
  /** The claims of other calls that count. */
  readonly others: readonly Claim[];
  /** The paths of the claims that do not count. */
  readonly ended: readonly string[];
}

/** The share of one call in the throttle. Without a rate, it only removes what no other call needs. */
export class MoveThrottle {
  readonly #context: AdminContext;
  readonly #aims: string;
  readonly #bytesPerSecond: number | undefined;
  #session: Session | undefined;
  /** The topics in this call's claim, joined by commas. Undefined forces a rewrite, after an incomplete change or a lost session. */
  #claimedTopics: string | undefined = '';

  constructor(context: AdminContext, aims = '', bytesPerSecond?: number) {
    this.#context = context;
    this.#aims = aims;
    this.#bytesPerSecond = bytesPerSecond;
  }

  /** Whether a call has set a throttle that has not ended. */
  async isSet(): Promise<boolean> {
    return (await this.#coordination.count(savedPrefix)) > 0;
  }

  /** Throttles the moves of these topics, and releases this call's other topics. May be repeated after a failure. */
  async claim(moving: readonly string[]): Promise<void> {
    const topics = this.#bytesPerSecond === undefined ? [] : [...new Set(moving)].sort();
    if (this.#session?.isAlive === false) {
      await this.close();
      this.#claimedTopics = undefined;
    }
    const { saved, others, ended } = await this.#read();
    const isUnclaimed = saved.length > 0 && others.length + topics.length === 0;
    if (this.#claimedTopics === topics.join() && ended.length === 0 && !isUnclaimed) return;
    this.#claimedTopics = undefined;
    try {
      await this.#change(topics);
    } catch (error) {
      if (!(error instanceof SessionLostError)) throw error;
      throw new TimedOutError(`change the throttle of moves: ${error.message}`, { cause: error });
    }
    this.#claimedTopics = topics.join();
  }

  /** Ends the session. A remaining claim is then that of an interrupted call. */
  async close(): Promise<void> {
    const session = this.#session;
    this.#session = undefined;
    // If no node can be reached, the session expires.
    await session?.close().catch(() => undefined);
  }

  get #coordination(): Coordination {
    return this.#context.coordination('move replicas');
  }

  async #read(): Promise<ThrottleState> {
    const keys = await Array.fromAsync(this.#coordination.list(root));
    const others: Claim[] = [];
    const ended: string[] = [];
    for (const key of keys.filter(({ path }) => path.startsWith(claimsPrefix))) {
      const claim = jsonOf(key) as Claim;
      if (claim.sessionId === this.#session?.id) continue;
      if (await this.#isInEffect(claim)) others.push(claim);
      else ended.push(key.path);
    }
    return { saved: keys.filter(({ path }) => path.startsWith(savedPrefix)), others, ended };
  }

  async #isInEffect({ sessionId, aims, topics }: Claim): Promise<boolean> {
    if ((await this.#coordination.findSession(sessionId)) !== undefined) return true;
    return aims !== this.#aims && (await listReassignments(this.#context)).some(({ topic }) => topics.includes(topic));
  }

  async #change(topics: readonly string[]): Promise<void> {
    const coordination = this.#coordination;
    this.#session ??= await coordination.openSession();
    const sessionId = this.#session.id;
    const lock = await this.#session.lock(root, { waitMs: throttleLockWaitMs });
    try {
      const { saved, others, ended } = await this.#read();
      const own = { sessionId, aims: this.#aims, bytesPerSecond: this.#bytesPerSecond ?? 0, topics };
      const path = `${claimsPrefix}${sessionId}`;
      if (topics.length > 0) await coordination.put(path, JSON.stringify(own));
      await this.#apply(topics.length > 0 ? [...others, own] : others, saved);
      for (const unused of topics.length > 0 ? ended : [...ended, path]) await coordination.delete(unused);
    } finally {
      await lock.release();
    }
  }

  /** Sets the configs that the claims need, and restores the others. */
  async #apply(claims: readonly Claim[], saved: readonly Key[]): Promise<void> {
    const wanted = new Map<string, string>();
    if (claims.length > 0)
      wanted.set(`${savedPrefix}broker`, String(Math.min(...claims.map(({ bytesPerSecond }) => bytesPerSecond))));
    for (const topic of claims.flatMap(({ topics }) => topics)) wanted.set(`${savedPrefix}topic/${topic}`, '*');
    for (const [path, value] of wanted) await this.#set(path, value, saved).catch(unlessTopicMissing);
    for (const key of saved.filter(({ path }) => !wanted.has(path))) {
      await this.#alter(key.path, jsonOf(key) as OperatorValues).catch(unlessTopicMissing);
      await this.#coordination.delete(key.path);
    }
  }

  async #set(path: string, value: string, saved: readonly Key[]): Promise<void> {
    const resource = resourceOf(path);
    const [names, source] = resource.type === 'topic' ? [replicaConfigs, 'topic'] : [rateConfigs, 'cluster'];
    const own = (await describeConfigs(this.#context, resource, names)).filter((config) => config.source === source);
    const present = names.map((name) => [name, own.find((config) => config.name === name)?.value ?? null] as const);
    // Save the operator's values only once. If the key exists, the present values are those of our own throttle.
    if (!saved.some((key) => key.path === path))
      await this.#coordination.compareAndSet(path, undefined, JSON.stringify(Object.fromEntries(present)));
    await this.#alter(path, Object.fromEntries(names.map((name) => [name, value])));
  }

  #alter(path: string, values: OperatorValues): Promise<void> {
    const changes = Object.entries(values).map(
      ([name, value]): ConfigChange =>
        value === null ? { name, operation: 'delete' } : { name, operation: 'set', value },
    );
    return alterConfigs(this.#context, resourceOf(path), changes);
  }
}

function resourceOf(path: string): ConfigResource {
  const [type, name = ''] = path.slice(savedPrefix.length).split('/');
  return { type: type === 'topic' ? 'topic' : 'broker', name };
}
