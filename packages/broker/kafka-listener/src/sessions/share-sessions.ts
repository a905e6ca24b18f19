import { ErrorCode } from '@ottla/base';
import type { QueueSession, SessionPartition } from '@ottla/services';
import { shareSessionsMax } from '../limits.ts';

/** The part of a connection that share sessions use. */
export interface SessionConnection {
  /** Runs `task` when the connection closes. Returns the function that removes the task. */
  whenClosed(task: () => void): () => void;
}

/** The partitions that a member fetches from this node, and the records that it holds (KIP-932). */
export interface ShareSession {
  readonly key: string;
  readonly worker: QueueSession;
  readonly partitions: Map<string, SessionPartition>;
  epoch: number;
  connection: SessionConnection | undefined;
  unbind: () => void;
  /** Completes the fetch that waits, if there is one. */
  endWait: () => void;
}

export interface SessionRequest {
  readonly groupId: string;
  readonly memberId: string;
  /** 0 opens the session, and -1 closes it. */
  readonly epoch: number;
  readonly connection: SessionConnection;
}

/** The share sessions of a node. A session ends with the connection of its last request, and only with that one. */
export class ShareSessions {
  readonly #sessions = new Map<string, ShareSession>();
  readonly #openWorker: (groupId: string) => QueueSession;

  constructor(openWorker: (groupId: string) => QueueSession) {
    this.#openWorker = openWorker;
  }

  /** The session of a request. With epoch -1, the caller closes it. */
  enter({ groupId, memberId, epoch, connection }: SessionRequest): ShareSession | ErrorCode {
    const key = `${groupId.length}:${groupId}${memberId}`;
    const known = this.#sessions.get(key);
    if (known === undefined && epoch !== 0) return ErrorCode.SHARE_SESSION_NOT_FOUND;
    if (known === undefined && this.#sessions.size >= shareSessionsMax) return ErrorCode.SHARE_SESSION_LIMIT_REACHED;
    if (epoch !== 0 && epoch !== -1 && epoch !== known?.epoch) return ErrorCode.INVALID_SHARE_SESSION_EPOCH;
    const nothing = (): void => undefined;
    // A member that opens its session again keeps its records.
    const session = known ?? {
      key,
      worker: this.#openWorker(groupId),
      partitions: new Map(),
      epoch,
      connection: undefined,
      unbind: nothing,
      endWait: nothing,
    };
    this.#sessions.set(key, session);
    session.endWait();
    if (epoch === 0) session.partitions.clear();
    session.epoch = (epoch % 2_147_483_647) + 1;
    if (session.connection !== connection) {
      session.unbind();
      session.connection = connection;
      session.unbind = connection.whenClosed(() => this.close(session, 'lost'));
    }
    return session;
  }

  close(session: ShareSession, how: 'closed' | 'lost'): void {
    if (this.#sessions.get(session.key) === session) this.#sessions.delete(session.key);
    session.unbind();
    session.worker.close(how);
  }
}
