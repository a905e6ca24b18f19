/**
 * The transactions part of the admin client. An open transaction blocks `read_committed` consumers at its first offset. `listBlocking`
 * finds it, and `abort` ends it through its coordinator. `abortHanging` is for a transaction that no coordinator knows (KIP-664).
 */
import { type RpcMethod, retry } from '@ottla/base';
import {
  type AbortOptions,
  type CallGuard,
  InvalidStateError,
  integerArgument,
  OttlaClientError,
  partitionsArgument,
  RequestFailedError,
  textArgument,
} from '@ottla/client-core';
import { type Node, transactionsService } from '@ottla/rpc';
import { gather, listAtCoordinators } from '../all-coordinators.ts';
import type { AdminContext } from '../context.ts';
import { leadersTimeoutMsDefault, sizesTimeoutMsMax } from '../limits.ts';
import type { TopicPartition } from '../types.ts';
import type {
  BlockingTransaction,
  TransactionDescription,
  TransactionListing,
  TransactionListings,
  TransactionStart,
} from './transaction-types.ts';

/** The topic whose partitions' leaders are the coordinators. */
const stateTopic = '__transaction_state';

/** Lists, describes and aborts transactions: `admin.transactions`. */
export class TransactionAdmin {
  readonly #guard: CallGuard;
  readonly #context: AdminContext;

  /** @internal */
  constructor(context: AdminContext) {
    this.#guard = context.guard;
    this.#context = context;
  }

  /** The transactional ids of all coordinators, in sorted order. */
  list(options?: AbortOptions): Promise<TransactionListings<TransactionListing>> {
    return this.#guard.read('list', options, async () => {
      const about = 'list transactions';
      const { items, incompleteBecause } = await listAtCoordinators(this.#context, stateTopic, about, async (at) => {
        const method = transactionsService.listTransactions;
        const response = await this.#context.connection.callAt(at, method, { states: [] }, about, sizesTimeoutMsMax);
        return response.transactions.map(({ topics: _, ...listing }) => listing);
      });
      const unique = [...new Map(items.map((one) => [one.transactionalId, one])).values()];
      unique.sort((one, other) => (one.transactionalId < other.transactionalId ? -1 : 1));
      return { transactions: unique, incompleteBecause };
    });
  }

  /** Rejects with TRANSACTIONAL_ID_NOT_FOUND if the id is unknown. */
  describe(transactionalId: string, options?: AbortOptions): Promise<TransactionDescription> {
    return this.#guard.read('describe', options, async () => {
      const about = 'describe transaction';
      const { transaction } = await this.#callCoordinator(
        transactionsService.describeTransaction,
        transactionalId,
        about,
      );
      if (transaction === undefined) throw new RequestFailedError(`${about} ${transactionalId}: the response is empty`);
      const { topics, ...listing } = transaction;
      const partitions = topics.flatMap(({ topic, partitions: all }) => all.map((partition) => ({ topic, partition })));
      return { ...listing, partitions };
    });
  }

  /** Aborts the open transaction of an id, as its timeout would. Its producer can continue. Resolves with false if none was open. */
  abort(transactionalId: string, options?: AbortOptions): Promise<boolean> {
    return this.#guard.run('abort', options, async () => {
      const about = 'abort transaction';
      return (await this.#callCoordinator(transactionsService.abortTransaction, transactionalId, about)).aborted;
    });
  }

  /** The oldest open transaction of each partition; the oldest comes first. */
  listBlocking(options?: AbortOptions): Promise<TransactionListings<BlockingTransaction>> {
    return this.#guard.read('listBlocking', options, async () => {
      const about = 'list open transactions';
      await this.#context.metadata.refresh();
      const lists = [...this.#context.metadata.view.nodes.values()].map(async (node) => {
        const method = transactionsService.listOpenTransactions;
        return (await this.#context.connection.callAt(node, method, {}, about, sizesTimeoutMsMax)).transactions;
      });
      const open = await gather(lists, about);
      const known = open.items.length === 0 ? undefined : await this.list();
      const ids = new Map(known?.transactions.map(({ producerId, transactionalId }) => [producerId, transactionalId]));
      const transactions = open.items.map((one) => ({ ...one, transactionalId: ids.get(one.producerId) }));
      transactions.sort((one, other) => other.blockingMs - one.blockingMs);
      return { transactions, incompleteBecause: open.incompleteBecause ?? known?.incompleteBecause };
    });
  }

  /**
   * Aborts a transaction in one partition. Rejects unless it is certain that no coordinator will finish the
   * transaction, because a coordinator could still commit it in its other partitions.
   */
  abortHanging(start: TransactionStart, options?: AbortOptions): Promise<void> {
    return this.#guard.run('abortHanging', options, async () => {
      partitionsArgument('start', [start]);
      const { topic, partition, startOffset } = start;
      integerArgument('startOffset', startOffset, 0);
      const about = `abort the transaction at offset ${startOffset} of ${topic}-${partition}`;
      const isHere = (one: TopicPartition): boolean => one.topic === topic && one.partition === partition;
      const { transactions, incompleteBecause } = await this.listBlocking();
      if (incompleteBecause !== undefined)
        throw new InvalidStateError(`${about}: try again when all nodes respond (${incompleteBecause})`);
      const found = transactions.find((one) => isHere(one) && one.startOffset === startOffset);
      if (found === undefined) throw new InvalidStateError(`${about}: no transaction blocks readers there`);
      const { transactionalId } = found;
      if (transactionalId !== undefined && (await this.describe(transactionalId)).partitions.some(isHere))
        throw new InvalidStateError(
          `${about}: it belongs to the transactional id ${transactionalId}; abort it by this id`,
        );
      const aborts = this.#context.leaders.each([{ topic, partition }], {
        about,
        aboutOne: () => about,
        timeoutMs: leadersTimeoutMsDefault,
        ask: async (leader) => {
          const request = { topic, partition, startOffset };
          await this.#context.connection.callAt(leader, transactionsService.abortOpenTransaction, request, about);
          return [{ ok: true, result: undefined }];
        },
      });
      await Promise.all(aborts);
    });
  }

  /** Asks any node. A response with `coordinator` is a redirect to that node. A request is repeated only if it had no effect. */
  #callCoordinator<Response extends { readonly coordinator?: Node | undefined }>(
    method: RpcMethod<{ readonly transactionalId: string }, Response>,
    transactionalId: string,
    action: string,
  ): Promise<Response> {
    const request = { transactionalId: textArgument('transactionalId', transactionalId) };
    const about = `${action} ${transactionalId}`;
    const { connection, metadata } = this.#context;
    const shouldRetry = (error: unknown): boolean =>
      error instanceof OttlaClientError &&
      error.retriable &&
      error.outcome === 'definitelyFailed' &&
      !connection.isClosed;
    const options = { shouldRetry, pauseMs: connection.settings.retryBackoffMs, timeoutMs: leadersTimeoutMsDefault };
    return retry(connection.platform, options, async () => {
      let response = await connection.callAny(method, request, about);
      if (response.coordinator === undefined) return response;
      await metadata.refresh();
      const coordinator = metadata.view.nodes.get(response.coordinator.id);
      if (coordinator !== undefined) response = await connection.callAt(coordinator, method, request, about);
      if (response.coordinator === undefined) return response;
      throw new RequestFailedError(`${about}: the coordinator is moving; try again`, { retriable: true });
    });
  }
}
