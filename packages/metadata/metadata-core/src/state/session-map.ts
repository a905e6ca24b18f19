import { OrderedMap } from '../collections/ordered-map.ts';
import type { MapChange } from '../collections/persistent-map.ts';
import { sortable } from './revision.ts';
import type { SessionId, SessionState } from './session.ts';
import { weighSession } from './weights.ts';

/** The open sessions in the order of their ids. Immutable. A changed map shares structure with the earlier one. */
export class SessionMap {
  static readonly empty: SessionMap = new SessionMap(
    OrderedMap.empty<SessionState>((_id, session) => weighSession(session)),
  );
  readonly #sessions: OrderedMap<SessionState>;

  private constructor(sessions: OrderedMap<SessionState>) {
    this.#sessions = sessions;
  }

  get size(): number {
    return this.#sessions.size;
  }

  /** The heap of all sessions, in bytes. */
  get weight(): number {
    return this.#sessions.weight;
  }

  get(id: SessionId): SessionState | undefined {
    return this.#sessions.get(sortable(id));
  }

  has(id: SessionId): boolean {
    return this.get(id) !== undefined;
  }

  /** A new map with this session added or replaced. */
  set(session: SessionState): SessionMap {
    return new SessionMap(this.#sessions.set(sortable(session.id), session));
  }

  /** A new map without this session. */
  delete(id: SessionId): SessionMap {
    return new SessionMap(this.#sessions.delete(sortable(id)));
  }

  /** The sessions with ids above this one. Earlier sessions are not visited. */
  *after(id: number): IterableIterator<SessionState> {
    for (const [, session] of this.#sessions.from(sortable(id + 1))) yield session;
  }

  *keys(): IterableIterator<SessionId> {
    for (const { id } of this.values()) yield id;
  }

  values(): IterableIterator<SessionState> {
    return this.#sessions.values();
  }

  /** The changes from this map to `next`. Skips sessions that both share. */
  changesTo(next: SessionMap): MapChange<SessionId, SessionState>[] {
    return this.#sessions
      .changesTo(next.#sessions)
      .map(({ key, before, after }) => ({ key: Number.parseInt(key, 16) as SessionId, before, after }));
  }
}
