/** The machines of the cluster: three objects without a real machine, in three zones, and volumes for the pods. */
import type { KubernetesApi } from './api.ts';

/** A machine. */
export interface Machine {
  readonly name: string;
  readonly zone: string;
  /** A loopback address, which clients outside the cluster use. */
  readonly address: string;
}

const zones = ['a', 'b', 'c'];
const volumeCount = 37;

/** Registers the machines. `network` is the second number of their addresses. */
export async function registerMachines(api: KubernetesApi, network: number): Promise<readonly Machine[]> {
  const machines = zones.map((zone, index) => ({
    name: `machine-${zone}`,
    zone: `zone-${zone}`,
    address: `127.${network}.0.${index + 1}`,
  }));
  for (const machine of machines) await register(api, machine);
  await api.post('/apis/storage.k8s.io/v1/storageclasses', {
    metadata: { name: 'folders', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
    provisioner: 'kubernetes.io/no-provisioner',
  });
  for (let number = 0; number < volumeCount; number += 1)
    await api.post('/api/v1/persistentvolumes', {
      metadata: { name: `volume-${number}` },
      spec: {
        capacity: { storage: '1Ti' },
        accessModes: ['ReadWriteOnce'],
        storageClassName: 'folders',
        persistentVolumeReclaimPolicy: 'Retain',
        hostPath: { path: `/volume-${number}` },
      },
    });
  return machines;
}

async function register(api: KubernetesApi, { name, zone, address }: Machine): Promise<void> {
  const path = `/api/v1/nodes/${name}`;
  const labels = { 'kubernetes.io/hostname': name, 'topology.kubernetes.io/zone': zone };
  await api.post('/api/v1/nodes', { metadata: { name, labels } });
  const capacity = { cpu: '32', memory: '256Gi', pods: '110', 'ephemeral-storage': '1Ti' };
  const conditions = [{ type: 'Ready', status: 'True', reason: 'KubeletReady' }];
  const addresses = [{ type: 'InternalIP', address }];
  await api.patch(`${path}/status`, { status: { capacity, allocatable: capacity, conditions, addresses } });
  // A new machine has a taint until its first heartbeat.
  await api.patch(path, { spec: { taints: null } });
}
