/** The overlays of deploy/kubernetes, as a user applies them. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { root } from '../../support/processes.ts';
import type { Kubectl } from './kubectl.ts';
import { namespace } from './objects.ts';

/** The overlays that need no other object. */
export const overlays = ['single', 'small', 'production', 'tiered'] as const;

export type OpenOverlay = (typeof overlays)[number];
export type Overlay = OpenOverlay | 'secure';

/** All machines of the suites share a few cores, and the scheduler would find no room for a fourth broker of `production`. */
export const cpuRequest = '100m';
const smallRequest = {
  op: 'replace',
  path: '/spec/template/spec/containers/0/resources/requests/cpu',
  value: cpuRequest,
};

/** An image with its tag. */
export interface Image {
  readonly name: string;
  readonly tag: string;
}

/** Writes a folder for `kubectl apply -k` that has an overlay with another image, and with settings as `VARIABLE=value`. */
export function overlayWith(
  folder: string,
  overlay: Overlay,
  { name, tag }: Image,
  settings?: readonly string[],
): string {
  const own = join(folder, `${overlay}-${tag}`);
  mkdirSync(own, { recursive: true });
  const content = {
    apiVersion: 'kustomize.config.k8s.io/v1beta1',
    kind: 'Kustomization',
    resources: [relative(own, `${root}deploy/kubernetes/overlays/${overlay}`)],
    images: [{ name: 'ottla', newName: name, newTag: tag }],
    patches: [{ target: { kind: 'StatefulSet' }, patch: JSON.stringify([smallRequest]) }],
    configMapGenerator: settings && [{ name: 'ottla', namespace, behavior: 'merge', literals: settings }],
  };
  writeFileSync(join(own, 'kustomization.yaml'), JSON.stringify(content));
  return own;
}

/** Applies an overlay. Returns one line for each object, such as `service/ottla created`. Warnings are errors. */
export async function apply(plane: Kubectl, path: string, ...flags: readonly string[]): Promise<readonly string[]> {
  const { code, stdout, stderr } = await plane.kubectl('apply', '-k', path, ...flags);
  if (code !== 0 || stderr !== '') throw new Error(`kubectl apply -k ${path} ended with ${code}: ${stderr}`);
  return stdout.trim().split('\n');
}

/** Deletes the objects of an overlay, its volume claims, and Services that were added to it. Resolves when they are gone. */
export async function remove(plane: Kubectl, path: string): Promise<void> {
  await plane.mustKubectl('delete', '-k', path);
  await plane.mustKubectl('--namespace', namespace, 'delete', 'pods,persistentvolumeclaims,services', '--all');
}
