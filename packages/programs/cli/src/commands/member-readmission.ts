/**
 * `ottla cluster members readmit`: a voter that has lost its data directory returns under its id. The id first leaves the
 * quorum, so that its lost votes and entries count for nothing. The node then joins like a new one: as a learner, and as a
 * voter when it has caught up. Each step follows from the state of the quorum, so the command can be repeated.
 */

import type { Admin, QuorumMember } from '@ottla/admin';
import { messageOf, partitionsByTopicText, retry } from '@ottla/base';
import { defaultClientPlatform, wait } from '@ottla/client-core';
import { readmissionRetryMs, voterContactsMin, voterSilenceMsMin } from '../limits.ts';
import { completeOf } from '../output/partition-list.ts';
import { UsageError } from '../usage-error.ts';
import { advise, type ClientFlags, withAdmin } from './client-options.ts';
import { changeUntilDone } from './member-change.ts';
import { quorumOf } from './query-servers.ts';
import { furtherBrokersOf, unregisterWhenFenced } from './whole-host.ts';

export interface ReadmitFlags extends ClientFlags {
  readonly timeout: number;
  readonly force?: boolean;
}

/** Resolves with a sentence when the node votes. `given` is its peer address; by default the one in the membership. */
export async function readmit(flags: ReadmitFlags, id: number, given: string | undefined): Promise<string> {
  const endMs = performance.now() + flags.timeout * 1000;
  const member = await memberOf(flags, id, endMs);
  const address = given ?? member?.address;
  if (address === undefined)
    throw new UsageError(`node ${id} is no member, so its address is unknown; write ${id}@<host>:<peer port>`);
  // A learner that responds already runs with its new directory. A silent one is the old voter, whose vote the cluster has moved.
  const hasContact = member !== undefined && (await responds(flags, id, endMs));
  if (member?.role === 'voter' && hasContact)
    return `node ${id} votes and responds, so it needs no readmission; nothing was changed`;
  await withAdmin(flags, async (admin) => {
    if (!hasContact) await refuseOrAcceptLoss(admin, id, flags.force === true);
    const options = { timeoutMs: endMs - performance.now(), showsProgress: false };
    if (member !== undefined && member.role !== 'outgoing' && !hasContact)
      await changeUntilDone(admin, { add: [], remove: [id] }, options);
    const resume = `\`ottla cluster members readmit ${id}@${address}\` continues`;
    advise(flags, `node ${id} has no vote now; waiting until it runs with an empty data directory (${resume})`);
    await addWhenStarted(admin, { id, address }, { flags, endMs, resume });
  });
  return `node ${id} votes again, with its new data directory`;
}

/** Waits for a leader, because the lost node may have been the last one. */
async function memberOf(flags: ClientFlags, id: number, endMs: number): Promise<QuorumMember | undefined> {
  const shouldRetry = (error: unknown, attempt: number): boolean => {
    if (error instanceof UsageError) return false;
    if (attempt === 1) advise(flags, `waiting for the metadata leader: ${messageOf(error)}`);
    return true;
  };
  const options = { shouldRetry, pauseMs: readmissionRetryMs, timeoutMs: endMs - performance.now() };
  const { members } = await retry(defaultClientPlatform(), options, () => quorumOf(flags));
  return members.find((member) => member.id === id);
}

/**
 * A node that has just stopped still seems to have contact, and so does every node after an election. The leader counts
 * the silence in ticks, which are late on a busy machine. So a node responds only if its silence does not keep growing.
 */
async function responds(flags: ClientFlags, id: number, endMs: number): Promise<boolean> {
  let beforeMs = -1;
  for (let contacts = 0; contacts < voterContactsMin;) {
    const silentMs = (await memberOf(flags, id, endMs))?.silentMs;
    if (silentMs === undefined || silentMs >= voterSilenceMsMin) return false;
    if (silentMs <= beforeMs) contacts += 1;
    beforeMs = silentMs;
    await wait(defaultClientPlatform().timers, readmissionRetryMs);
  }
  return true;
}

/**
 * Handles partitions whose only complete replicas were on this host. Throws if they have other replicas, or without `--force`. Otherwise it
 * unregisters their brokers, so that these partitions can start again with empty logs.
 */
async function refuseOrAcceptLoss(admin: Admin, id: number, isForced: boolean): Promise<void> {
  const further = furtherBrokersOf(await admin.describeQuorum(), [id]);
  const isOnHost = (holder: number): boolean => holder === id || further.includes(holder);
  const topics = await admin.describeTopics([], { sizes: false });
  const lost = topics.flatMap(({ name: topic, partitions }) =>
    partitions.filter((one) => completeOf(one).every(isOnHost)).map((one) => ({ topic, ...one })),
  );
  const replicated = lost.filter(({ replicaIds }) => replicaIds.length > 1);
  if (replicated.length > 0)
    throw new Error(
      `node ${id} had the only complete replica of ${partitionsByTopicText(replicated)}, and the other replicas would delete their records; first elect one of them with \`ottla topic elect-leaders TOPIC --unclean\`. Nothing was changed`,
    );
  if (lost.length > 0 && !isForced)
    throw new Error(
      `node ${id} had the only replica of ${partitionsByTopicText(lost)}; add --force to accept that these start again without records. Nothing was changed`,
    );
  // While it is registered, the cluster refuses a broker that joins by itself without the only replica of a partition.
  for (const broker of [...further, id])
    if (lost.some(({ replicaIds }) => replicaIds.includes(broker))) await unregisterWhenFenced(admin, broker);
}

/** The leader refuses a node that does not run yet. */
async function addWhenStarted(
  admin: Admin,
  node: { readonly id: number; readonly address: string },
  { flags, endMs, resume }: { readonly flags: ClientFlags; readonly endMs: number; readonly resume: string },
): Promise<void> {
  let reported = '';
  for (;;) {
    try {
      const options = { timeoutMs: endMs - performance.now(), showsProgress: false };
      await changeUntilDone(admin, { add: [node], remove: [] }, options);
      return;
    } catch (error) {
      if ((error as { kafkaError?: unknown }).kafkaError !== 'INVALID_REQUEST') throw error;
      const reason = messageOf(error);
      if (performance.now() >= endMs)
        throw new Error(`Node ${node.id} has no vote until ${resume}. The last attempt to add it: ${reason}`, {
          cause: error,
        });
      if (reason !== reported) advise(flags, reason);
      reported = reason;
    }
    await wait(defaultClientPlatform().timers, readmissionRetryMs);
  }
}
