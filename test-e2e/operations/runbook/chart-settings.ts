/** The settings that the Helm chart gives to its nodes, from `helm template`. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { chart, Helm, manifestsOf, requiredValues } from '../../deploy/kubernetes/helm.ts';

interface SetSpec {
  readonly template: { readonly spec: { readonly containers: readonly { readonly env: readonly Variable[] }[] } };
}

interface Variable {
  readonly name: string;
  readonly value?: string;
}

/** They name pods, so the suite has its own. */
const addressVariables = [
  'OTTLA_CLUSTER_ID',
  'OTTLA_METADATA_NODES',
  'OTTLA_JOIN',
  'OTTLA_NODE_ID',
  'OTTLA_ADVERTISED_HOST',
];

/** The variables of a pod. `flags` are those of Helm, such as `--set=broker.perPod=2`. */
export async function chartSettings(program: string, flags: readonly string[]): Promise<Record<string, string>> {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-chart-'));
  try {
    const text = await new Helm(program, folder).must('template', 'ottla', chart, requiredValues, ...flags);
    const variables = manifestsOf(text).flatMap(({ kind, data = {}, spec }): readonly Variable[] =>
      kind === 'StatefulSet'
        ? (spec as SetSpec).template.spec.containers.flatMap(({ env }) => env)
        : Object.entries(data).map(([name, value]) => ({ name, value })),
    );
    const settings: Record<string, string> = {};
    for (const { name, value } of variables)
      if (name.startsWith('OTTLA_') && value !== undefined && !addressVariables.includes(name)) settings[name] = value;
    return settings;
  } finally {
    rmSync(folder, { recursive: true });
  }
}
