/** Transfers between accounts, while nodes and applications are killed. The rules are those of the simulator. */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { Queue } from '@ottla/queue';
import { accountsTopic, type Booking, receiptsTopic, TransferAudit, type TransferResult } from '@ottla/simulator';
import { expect } from 'vitest';
import { compiled } from '../../../packages/foundation/testing/test/support/compiled.ts';
import { endWithUs } from '../../support/node-process.ts';
import { root } from '../../support/processes.ts';
import { sized } from '../../support/settings.ts';
import { test } from '../../support/test.ts';
import { until } from '../../support/wait.ts';

const transfersInFlight = 3;

test('the books balance and each transfer has one receipt, while nodes and tellers are killed', async ({
  startCluster,
}) => {
  const cluster = await startCluster({
    env: { OTTLA_TRANSACTION_STATE_LOG_NUM_PARTITIONS: '3', OTTLA_OFFSETS_TOPIC_NUM_PARTITIONS: '3' },
    withoutProxies: true,
  });
  const connection = { bootstrapServers: cluster.bootstrap() };
  const { admin } = cluster;
  const receipts = new Queue<Booking>(receiptsTopic, { ...connection, deadLetterTopic: false });
  const tellers = new Tellers(connection.bootstrapServers);
  const { audit } = tellers;
  try {
    await admin.createTopics([{ name: accountsTopic, partitions: 3, configs: { 'key.index.enable': 'true' } }]);
    tellers.start();
    tellers.start();
    for (const victims of [...cluster.members.slice(0, sized(3, 1)).map((member) => [member]), cluster.members]) {
      await tellers.progress();
      await Promise.all([tellers.killOldest(), ...victims.map((member) => cluster.kill(member))]);
      tellers.start();
      if (victims.length === 1) await tellers.progress();
      await Promise.all(victims.map((member) => cluster.start(member)));
      await until('all replicas are in sync', async () =>
        (await admin.describeTopics([accountsTopic, receiptsTopic, '__transaction_state'])).every(({ partitions }) =>
          partitions.every(({ inSyncReplicaIds }) => inSyncReplicaIds.length === 3),
        ),
      );
    }
    await tellers.progress();
    await tellers.killAll();
    const committed = await audit.check(connection);
    const worked = new Map<string, number>();
    receipts.work(({ id, data }) => void worked.set(id, data.serial), { concurrency: 20 });
    await until('a worker has got the jobs', () => worked.size >= committed.length);
    expect([...worked.values()].map(String).sort(), 'the jobs of the worker').toEqual(committed.map(String).sort());
    console.log(`transfers: ${committed.length} committed, attempts ${JSON.stringify(tellers.counts)}`);
  } finally {
    await Promise.all([tellers.killAll(), receipts.close(0)]);
    expect.soft(audit.violations.slice(0, 20)).toEqual([]);
  }
});

class Tellers {
  readonly audit = new TransferAudit();
  readonly counts: Record<TransferResult, number> = { booked: 0, repeated: 0, refused: 0, failed: 0, unknown: 0 };
  readonly #bootstrap: string;
  readonly #running: {
    readonly child: ChildProcess;
    readonly ended: Promise<unknown>;
    readonly open: Map<number, number>;
  }[] = [];
  /** By the number of their call. */
  readonly #ends: ((result: TransferResult) => void)[] = [];
  /** The transfers of killed processes. The others repeat them, as a user without a response would. */
  readonly #pending: number[] = [];

  constructor(bootstrap: string) {
    this.#bootstrap = bootstrap;
  }

  start(): void {
    const child = fork(compiled(new URL('./teller.ts', import.meta.url)), [this.#bootstrap], {
      cwd: root,
      execArgv: [],
    });
    const open = new Map<number, number>();
    endWithUs(child);
    this.#running.push({ child, open, ended: once(child, 'exit') });
    child.on(
      'exit',
      (code) => code === null || this.audit.report('transfer-error', `a teller has ended with code ${code}`),
    );
    child.on('message', ({ call = -1, result }: { call?: number; result?: TransferResult }) => {
      if (result !== undefined && open.delete(call)) {
        this.#ends[call]?.(result);
        this.counts[result] += 1;
      }
      while (!child.killed && open.size < transfersInFlight) {
        const next = this.#ends.length;
        const serial = this.#pending.pop() ?? this.audit.nextSerial((next * 0.618) % 1);
        this.#ends.push(this.audit.begin(serial));
        open.set(next, serial);
        // The exit reports a process that cannot take it.
        child.send({ call: next, serial }, () => undefined);
      }
    });
  }

  progress(): Promise<unknown> {
    const wanted = this.counts.booked + 25;
    return until(`${wanted} transfers are booked`, () => this.counts.booked >= wanted);
  }

  async killOldest(): Promise<void> {
    const teller = this.#running.shift();
    if (teller === undefined) return;
    teller.child.kill('SIGKILL');
    await teller.ended;
    this.counts.unknown += teller.open.size;
    this.#pending.push(...teller.open.values());
  }

  async killAll(): Promise<void> {
    while (this.#running.length > 0) await this.killOldest();
  }
}
