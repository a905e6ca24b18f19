/** The faults, and their timetable. */
import { expect } from 'vitest';
import { stuckAfterMs } from '../../support/cluster/healthy.ts';
import { killed, stopped } from '../../support/cluster/node-faults.ts';
import { sleep, until } from '../../support/wait.ts';
import type { Service, Stage } from './stage.ts';

const pauseMsMax = 180_000;
const downMs = 3_000;

export interface Fault {
  readonly name: string;
  /** From the start of the traffic. */
  readonly dueMs: number;
  /** Resolves when all processes run again. */
  run(): Promise<unknown>;
}

/**
 * Even a short run has each of the four kinds, and ends with a span without a fault. A trend shows only in a process that lives long. So
 * node 3 never restarts, and shop 2 and Connect do so only in the first half.
 */
export function faultsOf({ cluster, postgres, shops, connect }: Stage, durationMs: number): Fault[] {
  const count = Math.max(4, Math.floor(durationMs / pauseMsMax) - 1);
  return Array.from({ length: count }, (_, index) => {
    const dueMs = ((index + 1) * durationMs) / (count + 1);
    const round = Math.floor(index / 4);
    const isEarly = dueMs < durationMs / 2;
    const deployed = isEarly ? [...shops, connect] : [shops[0]];
    const crashed = isEarly ? [shops[round % 2]!, connect] : [shops[0]];
    const isAbrupt = round % 2 === 1;
    const member = cluster.member(1 + (Math.floor((round + 1) / 2) % 2));
    const nodeFault = isAbrupt ? killed : stopped;
    const kinds = [
      { name: `deployment of ${namesOf(deployed)}`, run: () => deploy(deployed) },
      { name: `crash of ${namesOf(crashed)}`, run: () => Promise.all(crashed.map(crash)) },
      {
        name: `${isAbrupt ? 'crash' : 'restart'} of PostgreSQL`,
        run: async () => {
          await (isAbrupt ? postgres.crash() : postgres.stop());
          await sleep(downMs);
          await postgres.start();
        },
      },
      {
        name: `node ${member.id} ${nodeFault.name}`,
        run: async () => {
          await nodeFault.run(cluster, member);
          const url = `http://127.0.0.1:${member.ports.http}/readyz/replicas`;
          await until(`node ${member.id} is in sync`, async () => (await fetch(url)).ok, stuckAfterMs);
        },
      },
    ];
    return { ...kinds[index % 4]!, dueMs };
  });
}

const namesOf = (services: readonly Service[]): string => services.map(({ name }) => name).join(', ');

async function deploy(services: readonly Service[]): Promise<void> {
  for (const service of services) {
    expect.soft(await service.stop(), `the exit of ${service.name} in a deployment`).toBe('0');
    await service.start();
  }
}

async function crash(service: Service): Promise<void> {
  await service.kill();
  await sleep(downMs);
  await service.start();
}
