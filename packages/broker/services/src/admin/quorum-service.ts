import { type BrokerId, ErrorCode, outcome, type ProtocolOutcome, succeeded } from '@ottla/base';
import { type Caller, clusterResource } from '@ottla/login';
import {
  type BrokerRegistration,
  forgottenHostProblem,
  isActive,
  type LocalQuorum,
  type MemberChange,
  type MetadataImage,
  type QuorumDescription,
  type ReachableLevel,
  reachableLevels,
  type SnapshotTaken,
} from '@ottla/metadata-core';
import { failure, type Submitted } from '@ottla/partitions';
import type { ServiceContext } from '../service-context.ts';
import { submit } from '../submit.ts';
import { audited } from './audited.ts';

export type QuorumContext = ServiceContext<'metadata' | 'admission'>;

/** The quorum and the brokers. */
export interface ClusterHealth {
  /** The quorum as the node that got the request sees it. It is available also without a leader. */
  readonly requested: LocalQuorum;
  /** The quorum as its leader describes it, or the error if no leader could be reached. */
  readonly quorum: Submitted<QuorumDescription>;
  /** Sorted by id. */
  readonly brokers: readonly BrokerRegistration[];
}

/** Describes the quorum of the metadata service, and performs changes that operators request. */
export class QuorumService {
  readonly #context: QuorumContext;

  constructor(context: QuorumContext) {
    this.#context = context;
  }

  async describe(caller: Caller): Promise<Submitted<ClusterHealth>> {
    const { admission, metadata } = this.#context;
    const refusal = admission.refusal(caller, 'describe', clusterResource);
    if (refusal !== undefined) return failure(refusal);
    const described = await metadata.quorum.describe();
    const quorum: ClusterHealth['quorum'] = 'code' in described ? failure(described) : { ok: true, reply: described };
    const brokers = [...metadata.image().brokers.values()].sort((a, b) => a.id - b.id);
    return { ok: true, reply: { requested: metadata.quorum.local(), quorum, brokers } };
  }

  async changeMembers(caller: Caller, change: MemberChange): Promise<ProtocolOutcome> {
    const result = this.#refusal(caller) ?? (await this.#context.metadata.quorum.changeMembers(change));
    const members = JSON.stringify(change, (_, value: unknown) =>
      value instanceof Map || value instanceof Set ? [...value] : value,
    );
    return audited(this.#context, caller, { action: 'quorum.change', outcome: result, fields: { members } });
  }

  async transferLeadership(caller: Caller, to: number): Promise<ProtocolOutcome> {
    const result = this.#refusal(caller) ?? (await this.#context.metadata.quorum.transferLeadership(to));
    return audited(this.#context, caller, { action: 'quorum.transfer', outcome: result, fields: { to } });
  }

  async takeSnapshot(caller: Caller): Promise<SnapshotTaken & { readonly nodeId: number }> {
    const { quorum } = this.#context.metadata;
    const { nodeId } = quorum.local();
    const refusal = this.#refusal(caller);
    if (refusal !== undefined) return { nodeId, outcome: refusal, position: 0 };
    const taken = await quorum.takeSnapshot();
    audited(this.#context, caller, { action: 'snapshot.take', outcome: taken.outcome });
    return { nodeId, ...taken };
  }

  /**
   * All metadata that was acknowledged before the call, including coordination keys and credentials. The caller must be
   * authorized to alter the cluster.
   */
  async readAll(caller: Caller): Promise<Submitted<{ readonly image: MetadataImage; readonly position: number }>> {
    const { metadata } = this.#context;
    const refusal = this.#refusal(caller);
    if (refusal !== undefined) return failure(refusal);
    if (await metadata.caughtUp()) {
      this.#context.admission.audit.changed(caller, 'snapshot.save');
      return { ok: true, reply: { image: metadata.image(), position: metadata.position() - 1 } };
    }
    return failure(
      ErrorCode.NOT_CONTROLLER,
      'No metadata leader confirmed that this node has the latest metadata, so nothing was saved; try again, or use another node.',
    );
  }

  /** Unregisters a broker that is out of service. Its partitions remain without a leader. */
  async unregisterBroker(caller: Caller, id: number): Promise<ProtocolOutcome> {
    const { metadata } = this.#context;
    const refusal = this.#refusal(caller);
    if (refusal !== undefined) return refusal;
    const brokerId = id as BrokerId;
    // This node may be behind, or may have been removed from the quorum, so its image may be old.
    if (!(await metadata.caughtUp()))
      return outcome(
        ErrorCode.NOT_CONTROLLER,
        `No metadata leader confirmed whether broker ${id} is in service. Nothing was changed; send the request to another node.`,
      );
    if (isActive(metadata.image().brokers.get(brokerId)))
      return outcome(
        ErrorCode.INVALID_REQUEST,
        `Broker ${id} is in service and would register again at once; stop it first. Nothing was changed.`,
      );
    const problem = forgottenHostProblem(metadata.image(), brokerId);
    if (problem !== undefined) return problem;
    const result = await submit(metadata, { kind: 'unregisterBroker', brokerId });
    if (!result.ok) return result.outcome;
    return audited(this.#context, caller, {
      action: 'broker.unregister',
      outcome: result.reply.outcome,
      fields: { brokerId },
    });
  }

  /** Raises the feature levels as far as all nodes support it. Returns the levels before the change. */
  async raiseFeatureLevels(
    caller: Caller,
    { validateOnly }: { readonly validateOnly: boolean },
  ): Promise<Submitted<readonly ReachableLevel[]>> {
    const { metadata } = this.#context;
    const refusal = this.#refusal(caller);
    if (refusal !== undefined) return failure(refusal);
    if (!(await metadata.caughtUp()))
      return failure(
        ErrorCode.NOT_CONTROLLER,
        'No metadata leader confirmed the feature levels. Nothing was changed; try again, or use another node.',
      );
    const levels = reachableLevels(metadata.image(), await metadata.quorum.metadataLevels());
    const updates = levels
      .filter(({ level, highest }) => highest > level)
      .map(({ name, highest }) => ({ name, level: highest }));
    if (validateOnly || updates.length === 0) return { ok: true, reply: levels };
    const result = await submit(metadata, { kind: 'updateFeatures', updates, validateOnly });
    if (!result.ok) return result;
    for (const [slot, update] of result.reply.updates.entries())
      audited(this.#context, caller, {
        action: 'feature.raise',
        outcome: update.outcome,
        fields: { ...updates[slot] },
      });
    const rejected = result.reply.updates.find((update) => !succeeded(update.outcome));
    return rejected === undefined ? { ok: true, reply: levels } : failure(rejected.outcome);
  }

  #refusal(caller: Caller): ProtocolOutcome | undefined {
    return this.#context.admission.refusal(caller, 'alter', clusterResource);
  }
}
