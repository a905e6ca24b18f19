/** What must hold for any set of clients in the matrix. */
import { expect } from 'vitest';
import type { Deployment } from '../../support/cluster/deployment.ts';
import { loadDataset } from '../../support/dataset.ts';
import { notCommitted } from './committed.ts';
import { type Listeners, runMatrix, runShapes } from './matrix.ts';
import type { Participant } from './participants.ts';
import { reportMatrix } from './report.ts';
import { otherCodecs } from './stored-batches.ts';

/** With server-side assignment, members learn with a heartbeat that they must give up partitions. */
export const matrixFlags: readonly string[] = ['--set', 'group.consumer.heartbeat.interval.ms=100'];

const partitions = 4;
const workers = 2;

const listenersOf = (node: Deployment): Listeners => ({ kafka: node.kafkaBootstrap(), grpc: node.bootstrap() });

/** Each client writes `count` records with each of its codecs, and the others read them. `name` is that of the report. */
export async function expectEqualRecords(
  name: string,
  node: Deployment,
  participants: readonly Participant[],
  count: number,
): Promise<void> {
  const { records, origin } = loadDataset(count);
  console.log(`${name}: ${origin}, ${partitions} partitions`);

  const rows = await runMatrix(listenersOf(node), { participants, records, partitions, workers });

  const groups = participants.filter(({ isGroup }) => isGroup).map((each) => each.name);
  expect.soft(reportMatrix(name, rows), 'differences from the input').toEqual([]);
  expect.soft(await otherCodecs(node.kafkaBootstrap(), rows), 'topics with another codec').toEqual([]);
  expect.soft(await notCommitted(node.bootstrap(), groups, rows), 'unfinished groups').toEqual([]);
}

/** Each client reads each shape of log. */
export async function expectEqualShapes(node: Deployment, participants: readonly Participant[]): Promise<void> {
  const rows = await runShapes(listenersOf(node), { participants, workers });

  expect(reportMatrix('client-shapes', rows), 'differences from the input').toEqual([]);
}
