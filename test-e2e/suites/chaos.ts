/**
 * Three nodes under faults, with producers and consumer groups of the SDK and of Kafka clients: containers of the real image where a Docker
 * engine runs, otherwise plain processes. Every acknowledged record must exist once and in order, and the groups must process all records.
 * `OTTLA_E2E_CHAOS_SCENARIOS` names the scenarios, `OTTLA_E2E_CHAOS_SECONDS` is the duration of each, and with `OTTLA_E2E_CHAOS_MINUTES`
 * they are repeated with other seeds.
 */
import { bundlePrograms } from '../chaos/bundle.ts';
import type { ChaosCluster, ClusterOptions } from '../chaos/cluster.ts';
import { ProcessCluster } from '../chaos/process-cluster.ts';
import { runScenario } from '../chaos/run-scenario.ts';
import type { Scenario } from '../chaos/scenario.ts';
import { scenarios } from '../chaos/scenarios.ts';
import { Summary } from '../chaos/summary.ts';
import { skip } from '../lib/requirements.ts';

const names = process.env['OTTLA_E2E_CHAOS_SCENARIOS']?.split(',');
const seconds = Number(process.env['OTTLA_E2E_CHAOS_SECONDS'] ?? 60);
const minutes = Number(process.env['OTTLA_E2E_CHAOS_MINUTES'] ?? 0);
const firstSeed = Number(process.env['OTTLA_E2E_SEED'] ?? 1);
/** `processes` also where an engine runs. */
const wanted = process.env['OTTLA_E2E_CHAOS_CLUSTER'];

interface Stage {
  readonly kind: ChaosCluster['kind'];
  start(options: ClusterOptions): Promise<ChaosCluster>;
}

/** The problems that were found. */
export async function runChaos(): Promise<string[]> {
  const unknown = names?.filter((name) => scenarios.every((scenario) => scenario.name !== name)) ?? [];
  if (unknown.length > 0)
    return [`no scenario is named ${unknown.join()}: one of ${scenarios.map(({ name }) => name).join()}`];
  const chosen = scenarios.filter(({ name, isByNameOnly }) => names?.includes(name) ?? isByNameOnly !== true);
  const stage = await findStage();
  await bundlePrograms();
  const summary = new Summary();
  const endMs = performance.now() + minutes * 60_000;
  const problems: string[] = [];
  for (let seed = firstSeed; seed === firstSeed || performance.now() < endMs; seed += 1)
    for (const scenario of chosen) {
      if (seed > firstSeed && performance.now() > endMs) break;
      problems.push(...(await run(scenario, seed, stage, summary)));
    }
  summary.printTotals();
  return problems;
}

async function findStage(): Promise<Stage> {
  const processes: Stage = { kind: 'processes', start: (options) => ProcessCluster.started(options) };
  if (wanted === 'processes') return processes;
  // Loaded here, because the library takes long to load.
  const { findImage } = await import('../chaos/images.ts');
  const image = await findImage();
  if ('missing' in image) {
    if (wanted === 'containers') throw new Error(image.missing);
    skip(`containers, so the nodes are plain processes: ${image.missing}`);
    return processes;
  }
  const { ContainerCluster } = await import('../chaos/container-cluster.ts');
  console.log(`  in containers of the image ${image.found}`);
  return { kind: 'containers', start: (options) => ContainerCluster.started(image.found, options) };
}

async function run(scenario: Scenario, seed: number, { kind, start }: Stage, summary: Summary): Promise<string[]> {
  const { name } = scenario;
  const prepared = (await scenario.prepare?.(kind)) ?? {};
  if ('missing' in prepared) {
    skip(`${name}: ${prepared.missing}`);
    return [];
  }
  try {
    const result = await runScenario({ scenario, seed, seconds, start }, prepared);
    summary.add(result);
    return result.problems.map((problem) => `${name}, seed ${seed}: ${problem}`);
  } finally {
    await prepared.cleanUp?.();
  }
}
