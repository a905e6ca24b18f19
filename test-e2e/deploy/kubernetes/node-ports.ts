/** The ports of the machines that lead to Services, as kube-proxy opens them. */
import type { Server } from 'node:net';
import { forward, type Target } from './forward.ts';
import type { Kubelet } from './kubelet.ts';
import type { Machine } from './machines.ts';
import { portNamed, type Service } from './objects.ts';

/** Opens the ports of all Services. They lead to pods that are ready when a client connects, unless the Service takes all. */
export async function openNodePorts(
  services: readonly Service[],
  machines: readonly Machine[],
  kubelet: Kubelet,
): Promise<readonly Server[]> {
  const servers: Server[] = [];
  for (const { spec } of services)
    for (const { nodePort, targetPort } of spec.ports)
      for (const machine of nodePort === undefined ? [] : machines) {
        const target = (): Target | undefined => {
          const ready = kubelet
            .running(spec.selector)
            .filter((one) => one.isReady || spec.publishNotReadyAddresses === true)
            .filter((one) => spec.externalTrafficPolicy !== 'Local' || one.machine === machine);
          const chosen = ready[Math.floor(Math.random() * ready.length)];
          if (chosen?.container === undefined) return undefined;
          return { host: chosen.container.address, port: portNamed(chosen.pod.spec.containers[0], targetPort) };
        };
        servers.push((await forward(machine.address, nodePort ?? 0, target)).server);
      }
  return servers;
}
