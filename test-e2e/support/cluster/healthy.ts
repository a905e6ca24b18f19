/** What must hold after each procedure: a new topic takes records, a group works, and `ottla doctor` has no finding. */
import { Admin } from '@ottla/admin';
import { Consumer } from '@ottla/consumer';
import { Producer } from '@ottla/producer';
import { expect } from 'vitest';
import { sleep, until } from '../wait.ts';
import type { Member, RealCluster } from './real-cluster.ts';

/** Only a cluster that is stuck needs so long. */
export const stuckAfterMs = 120_000;
/** Many checks start a command, so the pause between them grows. */
const pauseMs = { first: 200, longest: 2_000 };
/** The findings of these checks depend on the machine. */
const machineChecks = ['sync of the disk', 'free space', 'open files', 'clocks'];
/** These checks report what an earlier procedure has lost on purpose, and do not end with that procedure. */
const lossChecks = ['recent losses', 'orphaned logs'];

/** The findings about files that a procedure leaves for the operator. A case accepts only those that it can cause. */
export const leftovers = {
  recovery: /kept directories: "ottla recover" has kept/,
  removedBroker: /kept directories: the files of a removed broker/,
  olderCopy: /older copy: /,
};

let count = 0;

/**
 * Throws if the cluster is not healthy. The replicas come first, because groups could cause their repair. `expected`
 * matches the findings of `doctor` that are correct at this point of a procedure.
 */
export async function mustBeHealthy(cluster: RealCluster, ...expected: readonly RegExp[]): Promise<void> {
  const brokers = cluster.members.filter(({ node, roles }) => node !== undefined && roles.includes('broker'));
  const replicas = brokers.length >= 3 ? 3 : 1;
  count += 1;
  const topic = `check-${count}`;
  await withAdmin(cluster, async (admin) => {
    await untilPasses(async () => expect(await missingReplicas(admin, replicas)).toEqual([]));
    // The chart's default.replication.factor is too high for one recovered node.
    await admin.createTopics([{ name: topic, partitions: 2, ...(replicas < 3 && { replicationFactor: 1 }) }]);
    await write(cluster, topic, ['one', 'two']);
    await consumeAsGroup(cluster, topic);
    await untilPasses(async () => expect(await missingReplicas(admin, replicas)).toEqual([]));
    await untilPasses(async () =>
      expect((await findings(cluster)).filter((found) => !expected.some((one) => one.test(found)))).toEqual([]),
    );
    await admin.deleteTopics([topic]);
  });
}

/** A new client for the nodes that run now. `cluster.admin` keeps its first addresses, which fails if a case replaces all nodes. */
export async function withAdmin<Result>(
  cluster: Pick<RealCluster, 'bootstrap'>,
  use: (admin: Admin) => Promise<Result>,
): Promise<Result> {
  const admin = new Admin({ bootstrapServers: cluster.bootstrap() });
  try {
    return await use(admin);
  } finally {
    await admin.close();
  }
}

/** Writes the first value to partition 0, the second one to partition 1, and so on. */
export async function write(cluster: RealCluster, topic: string, values: readonly string[]): Promise<void> {
  const producer = new Producer({ bootstrapServers: cluster.bootstrap() });
  try {
    await Promise.all(values.map((value, partition) => producer.send({ topic, partition, value })));
  } finally {
    await producer.close();
  }
}

/** The values of all records of a topic, sorted. */
export async function read(cluster: RealCluster, topic: string): Promise<readonly string[]> {
  const text = await cluster.mustCli('consume', topic, '--from-beginning', '--exit-at-end', '--format', '%s\\n');
  return text.split('\n').slice(0, -1).sort();
}

export function mustEqual(what: string, found: unknown, expected: unknown): void {
  const [one, other] = [JSON.stringify(found), JSON.stringify(expected)];
  if (one !== other) throw new Error(`${what}: ${one.slice(0, 500)}, not ${other.slice(0, 500)}`);
}

/** Waits until the response of a node to this path has the text. */
export async function untilStatus({ id, ports }: Member, path: string, text: string): Promise<void> {
  await until(
    `${path} of node ${id} says ${text}`,
    async () => {
      const response = await fetch(`http://127.0.0.1:${ports.http}${path}`).catch(() => undefined);
      return (await response?.text())?.includes(text) === true;
    },
    stuckAfterMs,
  );
}

/** Repeats a check while one of its assertions fails. Unlike `vi.waitFor`, it stops at any other error, such as a command that fails. */
export async function untilPasses(check: () => unknown): Promise<void> {
  const beganMs = performance.now();
  for (;;) {
    try {
      await check();
      return;
    } catch (error) {
      const waitedMs = performance.now() - beganMs;
      if (!(error instanceof Error && error.name === 'AssertionError') || waitedMs > stuckAfterMs) throw error;
      await sleep(Math.min(pauseMs.longest, pauseMs.first + waitedMs / 4));
    }
  }
}

async function missingReplicas(admin: Admin, replicas: number): Promise<readonly string[]> {
  const topics = await admin.describeTopics([], { sizes: false });
  return topics.flatMap(({ name, partitions }) =>
    partitions
      .filter(
        ({ replicaIds, inSyncReplicaIds }) => replicaIds.length !== replicas || inSyncReplicaIds.length !== replicas,
      )
      .map(
        (one) => `${name}-${one.partition} is on ${one.replicaIds.join()}, in sync on ${one.inSyncReplicaIds.join()}`,
      ),
  );
}

/** The group has the name of the topic. */
async function consumeAsGroup(cluster: RealCluster, topic: string): Promise<void> {
  const consumer = new Consumer({ bootstrapServers: cluster.bootstrap(), groupId: topic, autoOffsetReset: 'earliest' });
  const values: string[] = [];
  const limit = setTimeout(() => void consumer.close(), stuckAfterMs);
  try {
    consumer.subscribe([topic]);
    for await (const { value } of consumer) if (values.push(Buffer.from(value ?? []).toString()) === 2) break;
    expect(values.sort(), 'the records that a new group has read').toEqual(['one', 'two']);
    const partitions = [0, 1].map((partition) => ({ topic, partition }));
    await consumer.commit(partitions.map((partition) => ({ ...partition, offset: 1 })));
    const offsets = (await consumer.committed(partitions)).map((committed) => committed?.offset);
    expect(offsets, 'the committed offsets of a new group').toEqual([1, 1]);
  } finally {
    clearTimeout(limit);
    await consumer.close();
  }
}

async function findings(cluster: RealCluster): Promise<readonly string[]> {
  const { stdout, stderr } = await cluster.cli('doctor', '--json');
  if (stdout === '') return [`ottla doctor: ${stderr}`];
  return (JSON.parse(stdout) as readonly { level: string; check: string; found: string }[])
    .filter(({ level, check }) => level !== 'ok' && !machineChecks.includes(check) && !lossChecks.includes(check))
    .map(({ check, found }) => `ottla doctor, ${check}: ${found}`);
}
