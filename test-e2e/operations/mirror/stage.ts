/** The two clusters of a case, and the programs that use them. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { vi } from 'vitest';
import type { MemberProgram } from '../../clients/groups/member-programs.ts';
import type { ClusterOptions, RealCluster } from '../../support/cluster/real-cluster.ts';
import { type RunOptions, runToEnd } from '../../support/processes.ts';
import { KafkaSource, type SourcePlan, user, waitMsMax } from './kafka-source.ts';

interface Programs {
  /** The path of the program in go/. */
  readonly franzGo: string;
  readonly members: readonly MemberProgram[];
}

export interface Stage extends Programs {
  readonly source: KafkaSource;
  readonly cluster: RealCluster;
  /** The address of Ottla for Kafka clients. */
  readonly target: string;
  /** Prints a line with the seconds since the start of the case. */
  readonly report: (line: string) => void;
  /** Registers what to do at the end of the case, also after a failure. */
  readonly atEnd: (cleanUp: () => unknown) => void;
}

/** Kafka's default validator takes a JWT without a signature. */
const tokenModule = `const part = (json) => Buffer.from(JSON.stringify(json)).toString('base64url');
export default () => [part({ alg: 'none' }), part({ sub: '${user.name}', exp: Date.now() / 1000 + 600 }), ''].join('.');`;

interface StageOptions extends Programs {
  readonly plan: SourcePlan;
  /** For the files of Kafka. They have the password of the mirror, which must not be in the folder of the cluster. */
  readonly folder: string;
  readonly startCluster: (options: ClusterOptions) => Promise<RealCluster>;
}

/** Ottla has three nodes if Kafka has two brokers, and otherwise one. */
export async function onStage(
  { plan, folder, startCluster, ...programs }: StageOptions,
  run: (stage: Stage) => Promise<void>,
): Promise<void> {
  const startedMs = performance.now();
  const report = (line: string): void =>
    console.log(`    ${((performance.now() - startedMs) / 1_000).toFixed(0).padStart(3)} s  ${line}`);
  const source = new KafkaSource(plan, folder);
  const cleanUps: (() => unknown)[] = [() => source.close()];
  let cluster: RealCluster | undefined;
  try {
    await source.start();
    await mustRun([programs.franzGo, 'user', source.bootstrap, user.name, user.password]);
    await source.allowReading();
    writeFileSync(join(folder, 'token.mjs'), tokenModule);
    const env = {
      OTTLA_MIRROR_SECRET_KEY: 'the key of the nodes in the suite mirror',
      OTTLA_MIRROR_TOKEN_PROVIDERS: `unsigned=${join(folder, 'token.mjs')}`,
    };
    const nodes = plan.brokers === 1 ? 1 : 3;
    cluster = await startCluster({ nodes, withoutProxies: true, env });
    report('both clusters run');
    const target = cluster.kafkaBootstrap(cluster.member(1));
    await run({ ...programs, source, cluster, target, report, atEnd: (cleanUp) => void cleanUps.unshift(cleanUp) });
  } catch (error) {
    const status = await cluster?.cli('mirror', 'status', 'old', '--partitions');
    if (status !== undefined) console.log(status.stdout, status.stderr);
    throw error;
  } finally {
    for (const cleanUp of cleanUps) await cleanUp();
  }
}

/** Returns the output. */
export async function mustRun(command: readonly string[], options: RunOptions = {}): Promise<string> {
  const { code, stdout, stderr } = await runToEnd(command, { timeoutMs: waitMsMax, ...options });
  if (code !== 0) throw new Error(`${command.join(' ')} ended with ${code}: ${stderr.slice(-2_000)}`);
  return stdout;
}

/** Repeats a check until it passes. The limit leaves time for a last attempt, which may read a large topic. */
export function eventually<Result>(check: () => Promise<Result> | Result): Promise<Result> {
  return vi.waitFor(check, { timeout: 1.5 * waitMsMax, interval: 500 });
}

/** Writes 100 records to each of three partitions with librdkafka. Their values begin with `name`. */
export async function writeWithKcat(
  bootstrap: string,
  topic: string,
  name: string,
  setting = 'enable.idempotence=true',
): Promise<void> {
  for (const partition of ['0', '1', '2']) {
    const input = Array.from({ length: 100 }, (_, index) => `${name}-${partition}-${index}\n`).join('');
    await mustRun(['kcat', '-P', '-b', bootstrap, '-t', topic, '-p', partition, '-X', setting, '-m', '60'], { input });
  }
}
