/**
 * The active brokers whose nodes do not respond to the metadata leader, although most other nodes do. Such a node is
 * suspended, its machine is dead, or other nodes cannot reach it. Elections avoid these brokers long before their sessions
 * expire. They are not fenced: a broker that was only slow keeps its epoch and catches up. Pure.
 *
 *     responsive --silent for brokerSilenceMs--> silent --responds, or its session has ended--> responsive
 *
 * Only the metadata leader has this state. Each new leader begins without silent brokers.
 */
import type { BrokerId } from '@ottla/base';
import { isActive, type MetadataImage, type SessionId } from '@ottla/metadata-core';
import type { RaftStatus } from '@ottla/raft-core';
import { brokerResponsiveMs, brokerSilenceMs, brokerSilencePauseMs } from '../limits.ts';

/** The other nodes as the leader sees them. Silence counts in ticks, so a pause of the leader itself adds nothing. */
export interface Contacts {
  readonly followers: ReadonlyArray<Pick<RaftStatus['followers'][number], 'id' | 'ticksSinceContact'>>;
  readonly tickMs: number;
  /** The monotonic time. */
  readonly nowMs: number;
}

/** The changes since the last check. */
export interface SilenceChanges {
  readonly began: readonly BrokerId[];
  readonly ended: readonly BrokerId[];
}

export class SilentBrokers {
  readonly #silent = new Map<BrokerId, SessionId | undefined>();
  /** Brokers that responded again in the same session, with the time. */
  readonly #returned = new Map<BrokerId, { readonly sessionId: SessionId | undefined; readonly atMs: number }>();

  get size(): number {
    return this.#silent.size;
  }

  has(id: BrokerId): boolean {
    return this.#silent.has(id);
  }

  clear(): void {
    this.#silent.clear();
    this.#returned.clear();
  }

  /**
   * Ends the silence of brokers that respond or have lost their session, and marks the newly silent ones. A broker that has just returned
   * is not marked again for `brokerSilencePauseMs`.
   */
  check({ brokers }: MetadataImage, { followers, tickMs, nowMs }: Contacts): SilenceChanges {
    const silenceMs = new Map(followers.map((one) => [one.id as number, one.ticksSinceContact * tickMs]));
    // The first node stands for its host. Otherwise one dead machine with most of the brokers would resemble a busy cluster.
    const hosts = [...silenceMs].filter(([id]) => brokers.get(id as BrokerId)?.hostId === undefined);
    const responsive = hosts.filter(([, ms]) => ms < brokerResponsiveMs).length + 1;
    // If most nodes are slow, the machines or the network are busy, and another leader would not be faster.
    const mayBegin = responsive > (hosts.length + 1) / 2;
    const began: BrokerId[] = [];
    const ended: BrokerId[] = [];
    for (const [id, sessionId] of this.#silent) {
      const hasResponded = (silenceMs.get(id) ?? 0) < brokerResponsiveMs;
      const broker = brokers.get(id);
      const isSame = isActive(broker) && broker.sessionId === sessionId;
      if (isSame && !hasResponded) continue;
      if (isSame) this.#returned.set(id, { sessionId, atMs: nowMs });
      this.#silent.delete(id);
      ended.push(id);
    }
    for (const { id, sessionId } of mayBegin ? brokers.values() : []) {
      if ((silenceMs.get(id) ?? 0) < brokerSilenceMs || this.#silent.has(id) || !isActive(brokers.get(id))) continue;
      const returned = this.#returned.get(id);
      if (returned !== undefined && returned.sessionId === sessionId && nowMs - returned.atMs < brokerSilencePauseMs)
        continue;
      this.#silent.set(id, sessionId);
      began.push(id);
    }
    return { began, ended };
  }
}
