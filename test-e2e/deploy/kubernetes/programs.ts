/** The programs of Kubernetes, and Helm: from the path, or from conda-forge in `.cache`. */
import { existsSync } from 'node:fs';
import { hasProgram, root, runToEnd } from '../../support/processes.ts';
import type { Found } from '../../support/requirements.ts';

const programNames = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kubectl'] as const;

/** A program of the control plane. */
export type ProgramName = (typeof programNames)[number];

/** Returns the folder of the programs. It is empty if they are in the path. */
export function findControlPlane(): Promise<Found<string>> {
  const packages = ['etcd', 'kubernetes-server=1.34', 'kubernetes-client=1.34'];
  return prepare(programNames, packages, `${root}.cache/kubernetes`);
}

/** The same for Helm. */
export function findHelm(): Promise<Found<string>> {
  return prepare(['helm'], ['kubernetes-helm'], `${root}.cache/kubernetes-helm`);
}

/** Where Debian has the network plugins of a machine. */
export const cniFolder = '/usr/lib/cni';

/** The same for the kubelet, kube-proxy and CoreDNS. The other programs of a machine are packages of the system. */
export async function findMachinePrograms(): Promise<Found<string>> {
  if (process.getuid?.() !== 0) return { missing: 'its machines need root' };
  const hasPackages = ['containerd', 'ctr', 'runc', 'nft', 'ip'].every(hasProgram) && existsSync(`${cniFolder}/bridge`);
  if (!hasPackages) return { missing: 'install containerd, runc, containernetworking-plugins, nftables and iproute2' };
  const packages = ['kubernetes-node=1.34', 'coredns'];
  return await prepare(['kubelet', 'kube-proxy', 'coredns'], packages, `${root}.cache/kubernetes-node`);
}

async function prepare(names: readonly string[], packages: readonly string[], folder: string): Promise<Found<string>> {
  const bin = `${folder}/bin/`;
  const complete = [bin, ''].find((location) => names.every((name) => hasProgram(`${location}${name}`)));
  if (complete !== undefined) return { found: complete };
  const missing = `${names.filter((name) => !hasProgram(name)).join(', ')} are not in the path`;
  if (!hasProgram('micromamba')) return { missing: `${missing}, and micromamba, which installs them, is missing too` };
  const { code, stderr } = await runToEnd([
    'micromamba',
    'create',
    '-y',
    '-q',
    '-p',
    folder,
    '-c',
    'conda-forge',
    ...packages,
  ]);
  return code === 0
    ? { found: bin }
    : { missing: `${missing}, and micromamba could not install them: ${stderr.trim()}` };
}
