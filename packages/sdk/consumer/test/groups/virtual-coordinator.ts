/**
 * A group with one member on the virtual nodes. The coordinator assigns the partitions that the test chooses, and refuses what the test
 * wants to be refused.
 */
import { ErrorCode, RpcError, type RpcRegistration, type RpcStream, serve } from '@ottla/base';
import {
  type CommitOffsetsRequest,
  type FetchOffsetsRequest,
  type ItemError,
  type JoinRequest,
  type JoinResponse,
  membershipService,
  serveUnary,
} from '@ottla/rpc';
import { Consumer, type ConsumerOptions, serdes } from '../../src/index.ts';
import { VirtualNodes } from '../virtual-nodes.ts';

type Text = string | null;

export const heartbeatMs = 1000;

export class VirtualCoordinator {
  readonly nodes: VirtualNodes;
  /** All requests of the member. */
  readonly joins: JoinRequest[] = [];
  /** All requests that committed something, or tried to. */
  readonly commits: CommitOffsetsRequest[] = [];
  /** All requests for the committed offsets. */
  readonly fetches: FetchOffsetsRequest[] = [];
  /** By partition. */
  readonly committed = new Map<number, number>();
  /** The leader epochs that were committed with the offsets, by partition. */
  readonly committedEpochs = new Map<number, number>();
  /** Why the coordinator refuses a heartbeat, a commit of a topic, or a read of the committed offsets. */
  refusal: ItemError | undefined;
  commitRefusal: ItemError | undefined;
  fetchRefusal: ItemError | undefined;
  /** So many of the next reads of the committed offsets lose their connection. */
  fetchFailures = 0;
  /** The session timeout of the node. */
  sessionTimeoutMs = 45_000;
  /** The coordinator receives heartbeats and does not respond. */
  isSilent = false;
  /** The first partition that was added while the group read the topic. */
  addedFrom: number | undefined;
  #partitions: readonly number[];
  #assignment = 1;
  #member: { readonly stream: RpcStream<JoinResponse>; readonly request: JoinRequest } | undefined;

  private constructor(nodes: VirtualNodes, partitions: readonly number[]) {
    this.nodes = nodes;
    this.#partitions = partitions;
  }

  /** The member gets these partitions of a topic with these values. */
  static async start(logs: readonly (readonly string[])[], partitions: readonly number[]): Promise<VirtualCoordinator> {
    const coordinator = new VirtualCoordinator(new VirtualNodes(logs), partitions);
    await coordinator.nodes.start(coordinator.#services());
    await coordinator.nodes.up();
    return coordinator;
  }

  get time() {
    return this.nodes.platform.time;
  }

  /** The epochs with which the member has left. */
  get leaves(): number[] {
    return this.joins.flatMap(({ memberEpoch }) => (memberEpoch < 0 ? [memberEpoch] : []));
  }

  consumer(options: ConsumerOptions<Text, Text> = {}): Consumer<Text, Text> {
    return new Consumer<Text, Text>({
      bootstrapServers: this.nodes.bootstrapServers,
      platform: this.nodes.platform,
      groupId: 'g',
      autoOffsetReset: 'earliest',
      keyDeserializer: serdes.string,
      valueDeserializer: serdes.string,
      ...options,
    });
  }

  assign(...partitions: readonly number[]): void {
    this.#partitions = partitions;
    this.#assignment += 1;
    this.#respond();
  }

  /** The session of the member has ended. It may join again. */
  fence(): void {
    this.refusal = { code: ErrorCode.UNKNOWN_MEMBER_ID, message: 'the session has ended' };
    this.#respond();
    this.refusal = undefined;
  }

  /** The connection of the member breaks. */
  disconnect(): void {
    this.#member?.stream.abort(new RpcError('unavailable', 'the connection is lost'));
    this.#member = undefined;
  }

  #services(): readonly RpcRegistration[] {
    return [
      serve(membershipService.join, (stream) => ({
        message: (request) => {
          this.joins.push(request);
          this.#member = { stream, request };
          this.#respond();
        },
        drained: () => undefined,
        ended: () => undefined,
        failed: () => undefined,
      })),
      serveUnary(membershipService.commitOffsets, (request) => {
        this.commits.push(request);
        const offsets = request.offsets.map(({ topic, topicId, partition, offset, leaderEpoch }) => {
          const isOld = topicId !== '' && topicId !== this.nodes.topicId;
          const error = isOld ? { code: ErrorCode.UNKNOWN_TOPIC_ID, message: 'deleted' } : this.commitRefusal;
          if (error === undefined) {
            this.committed.set(partition, offset);
            this.committedEpochs.set(partition, leaderEpoch);
          }
          return { topic, partition, error };
        });
        return { offsets };
      }),
      serveUnary(membershipService.fetchOffsets, (request) => {
        this.fetches.push(request);
        if (this.fetchFailures > 0) {
          this.fetchFailures -= 1;
          throw new RpcError('unavailable', 'the connection is lost');
        }
        const offsets = request.partitions.map(({ topic, partition }) => {
          const offset = this.committed.get(partition) ?? -1;
          const leaderEpoch = this.committedEpochs.get(partition) ?? -1;
          return { topic, partition, error: this.fetchRefusal, offset, leaderEpoch, metadata: '' };
        });
        return { offsets };
      }),
    ];
  }

  #respond(): void {
    if (this.#member === undefined || this.isSilent) return;
    const { stream, request } = this.#member;
    const { topicId } = this.nodes;
    const isOver = request.memberEpoch < 0 || this.refusal !== undefined;
    stream.write({
      correlationId: request.correlationId,
      error: this.refusal,
      memberEpoch: isOver ? 0 : this.#assignment,
      heartbeatIntervalMs: heartbeatMs,
      sessionTimeoutMs: this.sessionTimeoutMs,
      assignment: this.#assignment,
      partitions: isOver ? [] : [{ topic: 't', topicId, partitions: this.#partitions, addedFrom: this.addedFrom }],
    });
    if (!isOver) return;
    stream.end();
    this.#member = undefined;
  }
}
