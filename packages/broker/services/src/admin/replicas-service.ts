import type { ProtocolOutcome, TimePorts } from '@ottla/base';
import { type Caller, clusterResource } from '@ottla/login';
import {
  type ElectLeaders,
  type ElectLeadersReply,
  type MoveAim,
  type ProposedMoves,
  proposeMoves,
  type ReassignPartitions,
  reassignmentsIn,
} from '@ottla/metadata-core';
import { failure, type Submitted } from '@ottla/partitions';
import type { ServiceContext } from '../service-context.ts';
import { submit } from '../submit.ts';
import { audited } from './audited.ts';
import { completedElections } from './preferred-elections.ts';

export type ReplicasContext = TimePorts & ServiceContext<'metadata' | 'admission'>;

/** The results of a request about partitions, in its order. */
export type PartitionResults = ElectLeadersReply['partitions'];

/**
 * Elects leaders and moves replicas. The methods return only an outcome if the caller is not authorized, or if the
 * metadata cannot be changed.
 */
export class ReplicasService {
  readonly #context: ReplicasContext;

  constructor(context: ReplicasContext) {
    this.#context = context;
  }

  /** Elects leaders. If `partitions` is undefined, all are meant, and those that need no election are omitted from the results. */
  async electLeaders(caller: Caller, request: Omit<ElectLeaders, 'kind'>): Promise<Submitted<PartitionResults>> {
    const refusal = this.#refusal(caller, 'alter');
    if (refusal !== undefined) return failure(refusal);
    const result = await submit(this.#context.metadata, { kind: 'electLeaders', ...request });
    if (!result.ok) return result;
    const accepted = this.#audited(caller, `leader.elect.${request.election}`, result.reply.partitions);
    const reply = request.election === 'preferred' ? await completedElections(this.#context, accepted) : accepted;
    return { ok: true, reply };
  }

  async reassign(caller: Caller, request: Omit<ReassignPartitions, 'kind'>): Promise<Submitted<PartitionResults>> {
    const refusal = this.#refusal(caller, 'alter');
    if (refusal !== undefined) return failure(refusal);
    const result = await submit(this.#context.metadata, { kind: 'reassignPartitions', ...request });
    if (!result.ok) return result;
    return { ok: true, reply: this.#audited(caller, 'partition.reassign', result.reply.partitions) };
  }

  /** The partitions whose replicas are being moved. */
  reassignments(caller: Caller): Submitted<ReturnType<typeof reassignmentsIn>> {
    const refusal = this.#refusal(caller, 'describe');
    if (refusal !== undefined) return failure(refusal);
    return { ok: true, reply: reassignmentsIn(this.#context.metadata.image()) };
  }

  proposeMoves(caller: Caller, aim: MoveAim): ProposedMoves {
    const refusal = this.#refusal(caller, 'describe');
    if (refusal !== undefined) return { ok: false, outcome: refusal };
    return proposeMoves(this.#context.metadata.image(), aim);
  }

  #audited(caller: Caller, action: string, results: PartitionResults): PartitionResults {
    for (const { topic, partition, outcome } of results)
      audited(this.#context, caller, { action, outcome, fields: { topic, partition } });
    return results;
  }

  #refusal(caller: Caller, operation: 'alter' | 'describe'): ProtocolOutcome | undefined {
    return this.#context.admission.refusal(caller, operation, clusterResource);
  }
}
