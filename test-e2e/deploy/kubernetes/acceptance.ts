/** The API server accepts an overlay, and its controllers make the expected pods and volume claims. */

import { allSettings, environmentSource, resolveNodeSettings } from '@ottla/node';
import { expect } from 'vitest';
import { until } from '../../support/wait.ts';
import type { KubernetesApi } from './api.ts';
import type { ControlPlane } from './control-plane.ts';
import { namespace, namespacePath, type ObjectMeta, type Pod } from './objects.ts';
import { apply, type OpenOverlay, overlayWith, remove } from './overlays.ts';

const podsMsMax = 300_000;

const small = ['ottla-0 10 metadata,broker', 'ottla-1 11 metadata,broker', 'ottla-2 12 metadata,broker'];

/** The pods of the overlays, with their node ids and roles. */
const expected: Readonly<Record<OpenOverlay, readonly string[]>> = {
  single: ['ottla-0 10 metadata,broker'],
  small,
  tiered: small,
  production: [
    'ottla-0 20 broker',
    'ottla-1 21 broker',
    'ottla-2 22 broker',
    'ottla-metadata-0 10 metadata',
    'ottla-metadata-1 11 metadata',
    'ottla-metadata-2 12 metadata',
  ],
};

/** Applies an overlay four times: as a trial, for real, without a change, and with a new image. */
export async function checkAcceptance(plane: ControlPlane, folder: string, overlay: OpenOverlay): Promise<void> {
  const path = overlayWith(folder, overlay, { name: 'ottla', tag: '1' });
  const trial = await apply(plane, path, '--dry-run=server');
  const created = await apply(plane, path);
  console.log(`  ${overlay}: ${created.length} objects created`);
  expect.soft(trial, 'the objects of a trial').toHaveLength(created.length);
  expect.soft(await changedObjects(plane, await apply(plane, path)), 'the changes by the same manifests').toEqual([]);
  await checkPods(plane, expected[overlay]);
  const upgrade = await apply(plane, overlayWith(folder, overlay, { name: 'ottla', tag: '2' }));
  const changed = await changedObjects(plane, upgrade);
  const sets = upgrade
    .map((line) => line.split(' ')[0] ?? '')
    .filter((object) => object.startsWith('statefulset.apps/'));
  expect.soft(changed.sort(), 'the changes by a new image').toEqual(sets.sort());
  await remove(plane, path);
}

/** The API of each kind whose specification has a generation. */
const collections: Readonly<Record<string, string>> = {
  'statefulset.apps': 'apps/v1/statefulsets',
  'poddisruptionbudget.policy': 'policy/v1/poddisruptionbudgets',
  'networkpolicy.networking.k8s.io': 'networking.k8s.io/v1/networkpolicies',
};

/**
 * The objects whose specification is no longer the first one. kubectl also reports an object as configured if the manifest omits default
 * values within a list.
 */
async function changedObjects({ api }: ControlPlane, lines: readonly string[]): Promise<string[]> {
  const changed: string[] = [];
  for (const line of lines) {
    const [object = '', result] = line.split(' ');
    if (result === 'unchanged') continue;
    const [kind = '', name] = object.split('/');
    const [group, version, plural] = collections[kind]?.split('/') ?? [];
    const found =
      plural === undefined
        ? []
        : await api.list<{ readonly metadata: ObjectMeta }>(
            `/apis/${group}/${version}/namespaces/${namespace}/${plural}`,
          );
    if (found.find(({ metadata }) => metadata.name === name)?.metadata.generation !== 1) changed.push(object);
  }
  return changed;
}

async function checkPods({ api }: ControlPlane, wanted: readonly string[]): Promise<void> {
  let pods: readonly Pod[] = [];
  await until(
    `there are ${wanted.length} pods`,
    async () => {
      pods = await api.list<Pod>(`${namespacePath}/pods`);
      return pods.length === wanted.length;
    },
    podsMsMax,
  );
  const found: string[] = [];
  for (const pod of pods) {
    const environment = await environmentOf(api, pod);
    const { source, unknown } = environmentSource(environment, allSettings);
    const { nodeId, roles } = resolveNodeSettings([source]);
    found.push(`${pod.metadata.name} ${nodeId} ${roles.join()}${unknown.map((name) => `, unknown: ${name}`).join('')}`);
  }
  const claims = await api.list<{ readonly metadata: ObjectMeta }>(`${namespacePath}/persistentvolumeclaims`);
  const claimed = claims.map(({ metadata }) => metadata.name).sort();
  expect.soft(found.sort(), 'the pods').toEqual(wanted);
  expect.soft(claimed, 'the volume claims').toEqual(wanted.map((line) => `data-${line.split(' ')[0]}`));
}

/** The variables that a container would get from its specification and its ConfigMaps. */
async function environmentOf(api: KubernetesApi, { metadata, spec }: Pod): Promise<Record<string, string>> {
  const [{ envFrom = [], env = [] }] = spec.containers;
  const fields: Readonly<Record<string, string | undefined>> = {
    'metadata.name': metadata.name,
    'metadata.namespace': namespace,
    "metadata.labels['apps.kubernetes.io/pod-index']": metadata.labels?.['apps.kubernetes.io/pod-index'],
    'status.hostIP': '192.0.2.1',
  };
  const environment: Record<string, string> = {};
  for (const { name } of envFrom.flatMap(({ configMapRef }) => configMapRef ?? []))
    Object.assign(environment, (await api.get<{ readonly data: object }>(`${namespacePath}/configmaps/${name}`)).data);
  for (const { name, value = '', valueFrom } of env) {
    const field = valueFrom && fields[valueFrom.fieldRef.fieldPath];
    if (valueFrom !== undefined && field === undefined) throw new Error(`${metadata.name} has no field for ${name}`);
    environment[name] = field ?? value.replace(/\$\((\w+)\)/g, (text, other: string) => environment[other] ?? text);
  }
  return environment;
}
