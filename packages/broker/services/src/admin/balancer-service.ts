import { ErrorCode, succeeded, success } from '@ottla/base';
import { type Caller, clusterResource } from '@ottla/login';
import { type BalancerStatus, noMetadataLeader, topicByName } from '@ottla/metadata-core';
import { failure, type Submitted } from '@ottla/partitions';
import type { ServiceContext } from '../service-context.ts';
import { submit } from '../submit.ts';
import { audited } from './audited.ts';

export type BalancerContext = ServiceContext<'metadata' | 'admission'>;

/** The admin requests about the balancer, which moves replicas automatically but leaves manually placed ones alone. */
export class BalancerService {
  readonly #context: BalancerContext;

  constructor(context: BalancerContext) {
    this.#context = context;
  }

  async describe(caller: Caller): Promise<Submitted<BalancerStatus>> {
    const { admission, metadata } = this.#context;
    const status = admission.refusal(caller, 'describe', clusterResource) ?? (await metadata.balancer.status());
    return 'code' in status ? failure(status) : { ok: true, reply: status };
  }

  /** Lets the balancer move a topic's manually placed partitions, and returns their number. It fails while one of them is being moved. */
  async adopt(caller: Caller, name: string): Promise<Submitted<number>> {
    const { admission, metadata } = this.#context;
    const refusal = admission.refusal(caller, 'alter', clusterResource);
    if (refusal !== undefined) return failure(refusal);
    if (!(await metadata.caughtUp())) return failure(noMetadataLeader);
    const topic = topicByName(metadata.image(), name);
    if (topic === undefined)
      return failure(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `There is no topic ${name.slice(0, 249)}.`);
    const manual = [...topic.partitions.entries()].filter(
      ([, { placedByHand, reassignment }]) => placedByHand === true || reassignment?.origin === 'hand',
    );
    if (manual.some(([, { reassignment }]) => reassignment !== undefined))
      return failure(
        ErrorCode.REASSIGNMENT_IN_PROGRESS,
        `Replicas of ${name} are being moved. Nothing was changed; try again when "ottla cluster moves" shows none.`,
      );
    const partitions = manual.map(([partition, { replicas, partitionEpoch }]) => {
      return { topic: name, partition, replicas, basedOn: { topicId: topic.id, partitionEpoch } };
    });
    const command = { partitions, allowReplicationFactorChange: false, placement: 'automatic' } as const;
    const result = await submit(metadata, { kind: 'reassignPartitions', ...command });
    if (!result.ok) return result;
    const ended = result.reply.partitions.find((one) => !succeeded(one.outcome))?.outcome ?? success;
    audited(this.#context, caller, { action: 'balancer.adopt', outcome: ended, fields: { topic: name } });
    return succeeded(ended) ? { ok: true, reply: partitions.length } : failure(ended);
  }
}
