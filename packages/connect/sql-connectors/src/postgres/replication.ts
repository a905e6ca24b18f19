/** The stream of a logical replication slot, on a connection of its own. */
import type { Timer } from '@ottla/base';
import type { PluginContext } from '@ottla/connect';
import type pg from 'pg';
import { Inbox } from '../inbox.ts';
import { chunkPauseMs, pendingStatusesMax, statusIntervalMs } from '../limits.ts';
import type { Postgres } from './database.ts';
import { decodeFrame, formatLsn, type Message, statusFrame } from './pgoutput.ts';

interface Start {
  readonly slot: string;
  readonly publication: string;
  readonly lsn: bigint;
  readonly rowsMax: number;
}

/** The driver calls the methods `submit` and `handle…` of its active query. */
export class Replication implements pg.Submittable {
  readonly inbox: Inbox<Message>;
  readonly #database: Postgres;
  readonly #context: PluginContext;
  readonly #command: string;
  /** The LSN before which the server may remove its WAL; 0 until the first `confirm`. */
  #confirmed = 0n;
  #pendingStatuses = 0;
  #pingedAtMs = -Infinity;
  #timer: Timer | undefined;
  #isStreaming = false;

  constructor(database: Postgres, { slot, publication, lsn, rowsMax }: Start, context: PluginContext) {
    this.#database = database;
    this.#context = context;
    this.inbox = new Inbox(database.client.connection.stream, context.timers, rowsMax);
    // Replication commands have no parameters, and no escapes but the doubled quote.
    const options = `proto_version '1', publication_names '${database.quote(publication).replaceAll("'", "''")}'`;
    this.#command = `START_REPLICATION SLOT ${database.quote(slot)} LOGICAL ${formatLsn(lsn)} (${options})`;
    database.client.query(this);
  }

  confirm(lsn: bigint): void {
    if (lsn <= this.#confirmed) return;
    this.#confirmed = lsn;
    this.#sendStatus(false);
  }

  /** Asks for a keep-alive, which tells how far the server has read its log. */
  ping(): void {
    const nowMs = this.#context.clock.monotonicMs();
    if (nowMs - this.#pingedAtMs < chunkPauseMs) return;
    this.#pingedAtMs = nowMs;
    this.#sendStatus(true);
  }

  close(): Promise<void> {
    this.handleError(new Error('The replication was stopped.'));
    return this.#database.close();
  }

  submit(connection: pg.Connection): void {
    connection.once('replicationStart', () => {
      this.#isStreaming = true;
      this.#tick();
    });
    connection.query(this.#command);
  }

  /** The driver reuses the memory of `chunk`, so it is decoded at once. */
  handleCopyData({ chunk }: { readonly chunk: Buffer }): void {
    this.#pendingStatuses = 0;
    try {
      const message = decodeFrame(chunk);
      if (message === undefined) return;
      if (message.kind === 'keepAlive' && message.wantsReply) this.#sendStatus(false);
      this.inbox.push(message, 1, chunk.length, message.kind === 'row' || message.kind === 'truncate');
    } catch (error) {
      this.handleError(error);
    }
  }

  handleError(error: unknown): void {
    this.#isStreaming = false;
    this.#timer?.cancel();
    this.inbox.fail(error);
  }

  handleCommandComplete(): void {
    this.handleError(new Error('PostgreSQL has ended the replication, because it shuts down.'));
  }

  handleReadyForQuery(): void {
    this.handleCommandComplete();
  }

  /** Sends the periodic status, and fails the stream if the server stays silent. Silence while the inbox is full does not count. */
  #tick(): void {
    if (!this.inbox.isFull && ++this.#pendingStatuses > pendingStatusesMax) {
      const seconds = (pendingStatusesMax * statusIntervalMs) / 1_000;
      this.handleError(new Error(`PostgreSQL has sent nothing for ${seconds} seconds.`));
      return;
    }
    this.#sendStatus(!this.inbox.isFull);
    this.#timer = this.#context.timers.after(statusIntervalMs, () => this.#tick());
  }

  #sendStatus(wantsReply: boolean): void {
    if (!this.#isStreaming) return;
    const connection = this.#database.client.connection as unknown as { sendCopyFromChunk(chunk: Buffer): void };
    connection.sendCopyFromChunk(statusFrame(this.#confirmed, this.#context.clock.wallMs(), wantsReply));
  }
}
