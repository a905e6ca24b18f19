/** The part of the admin client that asks each node about itself. */
import { messageOf } from '@ottla/base';
import {
  type AbortOptions,
  type CallGuard,
  type Connection,
  integerOption,
  isUnauthorized,
  objectArgument,
  RequestFailedError,
  textArgument,
} from '@ottla/client-core';
import { clusterService, diagnosisService } from '@ottla/rpc';
import type { AdminContext } from '../context.ts';
import { sizesTimeoutMsMax } from '../limits.ts';
import type { ExaminedNode, NodeDescription } from '../types.ts';
import { examineNodes } from './examine-nodes.ts';
import { type History, type NodeHistory, sumOfHistories } from './history.ts';

/** Selects the part of the cluster to get the history for. */
export interface HistoryQuestion {
  /** Only the writes to this topic, and the lag in it. */
  readonly topic?: string | undefined;
  /** Only the lag of this group. With `topic`, the points also have the jobs of that queue. */
  readonly group?: string | undefined;
  /** Only the writes to partitions that this broker has led, and the lag of groups that it has coordinated. */
  readonly nodeId?: number | undefined;
}

/** Examines nodes and reports their history. Available as `admin.nodes`. */
export class NodeAdmin {
  readonly #guard: CallGuard;
  readonly #connection: Connection;

  /** @internal */
  constructor({ guard, connection }: AdminContext) {
    this.#guard = guard;
    this.#connection = connection;
  }

  /** Asks one broker to examine its machine and its partitions. Undefined if no such broker is in service. */
  examine(nodeId: number, options?: AbortOptions): Promise<ExaminedNode | undefined> {
    return this.#guard.read(
      'examine',
      options,
      async () => (await examineNodes(this.#connection, await this.#brokers(nodeId), []))[0],
    );
  }

  /**
   * Throughput and lag in the last hour, of the topics and groups that the user may describe. Each broker keeps its share in memory. If
   * a share is missing, `incompleteBecause` gives the reason. Rejects if no broker responds.
   */
  history(question: HistoryQuestion & AbortOptions = {}): Promise<History> {
    return this.#guard.read(
      { method: 'history', names: { topic: true, group: true, nodeId: true } },
      question,
      async (question) => {
        const { topic, group, nodeId } = objectArgument('the question', question, 'an object');
        const request = {
          topic: topic === undefined ? '' : textArgument('topic', topic),
          groupId: group === undefined ? '' : textArgument('group', group),
        };
        const connection = this.#connection;
        const ask = async (node: NodeDescription): Promise<NodeHistory> => {
          const [method, about] = [diagnosisService.describeHistory, `get the history of node ${node.id}`];
          // A node without a known address is the one that this client is connected to.
          const response = await (node.host === ''
            ? connection.callAny(method, request, about)
            : connection.callAt({ ...node, nodeId: node.id }, method, request, about, sizesTimeoutMsMax));
          return { ...response, nodeId: node.id, receivedMs: connection.platform.clock.wallMs() };
        };
        const settled = await Promise.allSettled((await this.#brokers(nodeId)).map(ask));
        const histories = settled.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
        const errors = settled.flatMap((one) => (one.status === 'rejected' ? [one.reason as Error] : []));
        const refusal = errors.find((error) => histories.length === 0 || isUnauthorized(error));
        if (refusal !== undefined) throw refusal;
        if (histories.length === 0)
          throw new RequestFailedError(`no broker ${nodeId === undefined ? '' : `${nodeId} `}is in service`, {
            kafkaError: 'BROKER_NOT_AVAILABLE',
            retriable: true,
          });
        const absent = nodeId === undefined ? (histories[0]?.absentNodeIds ?? []) : [];
        return sumOfHistories(histories, [
          ...absent.map((id) => `node ${id} is out of service`),
          ...errors.map(messageOf),
        ]);
      },
    );
  }

  /** The brokers in service, or only the one with this id. */
  async #brokers(nodeId: number | undefined): Promise<NodeDescription[]> {
    if (nodeId !== undefined) integerOption('nodeId', nodeId, 0);
    const { nodes } = await this.#connection.callAny(clusterService.describeCluster, {}, 'describe the cluster');
    return nodes.filter(({ id }) => id === (nodeId ?? id));
  }
}
