/** Runs the pods of the Kubernetes manifests as nodes in this process: their environment, ports and probes. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { type SettingSource, silentLogger } from '@ottla/base';
import { createNodeRandomness } from '@ottla/platform-node';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../../src/cluster/free-ports.ts';
import {
  allSettings,
  environmentSource,
  environmentWarnings,
  fileSource,
  initSecurity,
  type Node,
  type NodeSettings,
  resolveNodeSettings,
  startNodeWith,
} from '../../src/index.ts';
import { hasKubectl, type Manifest, type Pod, podsOf, render, selects } from './manifests.ts';

const local = '127.0.0.1';

describe.skipIf(!hasKubectl).each(['single', 'small', 'production'])('the overlay %s', (overlay) => {
  const manifests = hasKubectl ? render(overlay) : [];
  const pods = podsOf(manifests);

  it('has pods with valid settings, different node ids, and a container port for each listener', () => {
    const ids = pods.map((pod) => {
      const settings = settingsOf(pod);
      const ports = pod.container.ports.map(({ containerPort }) => containerPort);

      expect(ports).toEqual(expect.arrayContaining(portsOf(settings)));
      return settings.nodeId;
    });

    expect(new Set(ids).size).toBe(pods.length);
  });

  it('has the Schema Registry at the bootstrap address, where commands look for it', () => {
    const service = manifests.find(({ kind, metadata }) => kind === 'Service' && metadata.name === 'ottla');

    expect(service?.spec.ports).toContainEqual({ name: 'api', port: 9095, targetPort: 'http' });
  });

  it('has services whose ports exist in the pods, and advertises the ports that lead to the same pod', () => {
    const services = manifests.filter(({ kind }) => kind === 'Service');
    const scaled = podsOf(manifests.map(withTenBrokers));
    for (const { metadata, spec } of services) {
      const targets = scaled.filter(({ labels }) => selects(spec.selector, labels));
      expect(targets.length, metadata.name).toBeGreaterThan(0);
      for (const { container } of targets)
        expect(container.ports.map(({ name }) => name)).toEqual(
          expect.arrayContaining(spec.ports.map(({ targetPort }) => targetPort)),
        );
    }

    for (const pod of scaled) {
      const { listeners } = settingsOf(pod);
      for (const { name, port, advertised } of [...listeners.kafka, ...listeners.grpc])
        if (name?.name === 'EXTERNAL')
          expect(reachedThrough(services, scaled, advertised.port)).toEqual([[pod.name, port]]);
    }
  });

  it('advertises the address of a machine with IPv6', () => {
    for (const pod of podsOf(manifests, '2001:db8::7')) {
      const { listeners } = settingsOf(pod);
      for (const { name, advertised } of [...listeners.kafka, ...listeners.grpc])
        if (name?.name === 'EXTERNAL') expect(advertised.host).toBe('2001:db8::7');
    }
  });

  it('lets only its own pods connect to port 9094', () => {
    const policies = manifests.filter(({ kind }) => kind === 'NetworkPolicy');
    const rules = policies.flatMap(({ spec }) => spec.ingress).filter(({ ports }) => ports.some(isPeer));

    expect(rules).toEqual([{ from: [{ podSelector: { matchLabels: own } }], ports: [{ port: 'peer' }] }]);
    for (const { spec } of policies)
      expect(pods.every(({ labels }) => selects(spec.podSelector.matchLabels, labels))).toBe(true);
  });

  it('has metrics with the job that the alert rules and dashboards expect', () => {
    const [service] = manifests.filter(({ kind, metadata }) => kind === 'Service' && metadata.name === 'ottla-nodes');

    for (const { spec } of manifests.filter(({ kind }) => kind === 'ServiceMonitor'))
      expect(service?.metadata.labels?.[spec.jobLabel]).toBe('ottla');
  });

  it('starts as a cluster whose probes succeed', async () => {
    const nodes = await start(pods);

    for (const [index, { container }] of pods.entries())
      for (const { httpGet } of [container.startupProbe, container.readinessProbe, container.livenessProbe]) {
        expect(container.ports.find(({ name }) => name === httpGet.port)?.containerPort).toBe(9095);
        const response = await fetch(`http://${local}:${nodes[index]?.ports.http}${httpGet.path}`);
        expect([httpGet.path, response.status]).toEqual([httpGet.path, 200]);
      }
    await Promise.all(nodes.map((node) => node.stop()));
  });
});

describe.skipIf(!hasKubectl)('the overlay production', () => {
  const manifests = hasKubectl ? render('production') : [];

  it('keeps the pods of each set in different zones', () => {
    const sets = manifests.filter(({ kind }) => kind === 'StatefulSet').map(({ spec }) => spec.template);

    expect(sets).toHaveLength(2);
    for (const { metadata, spec } of sets)
      expect(spec.topologySpreadConstraints).toEqual([
        {
          maxSkew: 1,
          topologyKey: 'topology.kubernetes.io/zone',
          whenUnsatisfiable: 'DoNotSchedule',
          labelSelector: { matchLabels: metadata.labels },
        },
      ]);
  });

  it('refuses topics while a broker is missing', async () => {
    const pods = podsOf(manifests).filter(({ name }) => name !== 'ottla-1' && name !== 'ottla-2');
    const nodes = await start(pods);
    const admin = new Admin({ bootstrapServers: nodes[0]?.grpcBootstrap ?? '' });
    onTestFinished(async () => {
      await admin.close();
      await Promise.all(nodes.map((node) => node.stop()));
    });

    await expect(admin.createTopics([{ name: 'early' }])).rejects.toMatchObject({
      kafkaError: 'INVALID_REPLICATION_FACTOR',
    });
  });
});

it.skipIf(!hasKubectl)(
  'the overlay secure starts with the files of its Secret, and serves probes in plain text',
  async () => {
    const secret = mkdtempSync(join(tmpdir(), 'ottla-secret-'));
    onTestFinished(() => rmSync(secret, { recursive: true }));
    await initSecurity(secret, { nodes: new Map([10, 11, 12].map((id) => [id, []])) });
    const pods = podsOf(render('secure'));
    const path = pods[0]!.environment['OTTLA_CONFIG']!.replace('/etc/ottla', secret);
    const file = (await fileSource(path, readFileSync(path))) as SettingSource;

    const nodes = await start(pods, [file]);
    onTestFinished(async () => {
      await Promise.all(nodes.map((node) => node.stop()));
    });

    const statusOf = async (url: string): Promise<number> =>
      (await fetch(`http://${local}:${nodes[0]?.ports.http}${url}`)).status;
    expect(await statusOf(pods[0]!.container.startupProbe.httpGet.path)).toBe(200);
    expect(await statusOf('/metrics')).toBe(400);
  },
);

async function start(pods: readonly Pod[], files: readonly SettingSource[] = []): Promise<readonly Node[]> {
  // The overlay `single` also lists the pods that it would have after growing.
  const names = [...new Set([...pods.map(({ name }) => name), 'ottla-1', 'ottla-2'])];
  const free = await freePorts(local, names.length * portsPerPod, createNodeRandomness());
  const portsByPod = new Map(names.map((name, index) => [name, free.slice(index * portsPerPod)]));
  const settings = pods.map((pod) => settingsOf(pod, (text) => relocated(text, pod.name, portsByPod), files));
  return await Promise.all(settings.map((one) => startNodeWith(one, { memory: true, logger: silentLogger })));
}

const own = { 'app.kubernetes.io/name': 'ottla' };
const isPeer = ({ port }: { readonly port: string }): boolean => port === 'peer';

const portsPerPod = 6;
/** The ports of a pod, in the order of its free ports here. */
const podPorts = [9092, 9093, 9094, 9095, 19_092, 19_093];

/** The settings of a pod. `change` replaces addresses. */
function settingsOf(
  pod: Pod,
  change: (text: string) => string = (text) => text,
  files: readonly SettingSource[] = [],
): NodeSettings {
  const { source } = environmentSource(pod.environment, allSettings);
  expect(environmentWarnings(pod.environment)).toEqual([]);
  const defaults = [
    ['kafka.port', '9092'],
    ['grpc.port', '9093'],
    ['peer.port', '9094'],
    ['http.port', '9095'],
  ] as const;
  const texts = new Map([...defaults, ...source.texts].map(([name, text]) => [name, change(text)]));
  return resolveNodeSettings([{ name: pod.name, texts }, ...files]);
}

function portsOf({ listeners, peerPort, httpPort, roles }: NodeSettings): number[] {
  const kafka = roles.includes('broker') ? listeners.kafka : [];
  return [...[...kafka, ...listeners.grpc].map(({ port }) => port), peerPort, httpPort];
}

function withTenBrokers(manifest: Manifest): Manifest {
  const isOfBrokers = manifest.kind === 'StatefulSet' && manifest.metadata.name === 'ottla';
  return isOfBrokers ? { ...manifest, spec: { ...manifest.spec, replicas: 10 } } : manifest;
}

/** The pods, and their ports, behind a port of the machines, also while a pod is not ready. */
function reachedThrough(services: readonly Manifest[], pods: readonly Pod[], nodePort: number | undefined) {
  return services.flatMap(({ spec }) =>
    spec.ports
      .filter((port) => port.nodePort === nodePort && spec.publishNotReadyAddresses === true)
      .flatMap(({ targetPort }) =>
        pods
          .filter(({ labels }) => selects(spec.selector, labels))
          .map(({ name, container }) => [
            name,
            container.ports.find((port) => port.name === targetPort)?.containerPort,
          ]),
      ),
  );
}

/** Replaces the addresses of pods by free ports on this machine. */
function relocated(text: string, own: string, portsByPod: ReadonlyMap<string, readonly number[]>): string {
  const portAt = (pod: string, port: string): string => `${portsByPod.get(pod)?.[podPorts.indexOf(Number(port))]}`;
  return text
    .replace(
      /([\w-]+)\.ottla-nodes(?:\.[\w.]+)?:(\d+)/g,
      (_, pod: string, port: string) => `${local}:${portAt(pod, port)}`,
    )
    .replace(/^[\w-]+\.ottla-nodes[\w.]*$|^0\.0\.0\.0$/, local)
    .replace(/(?<=:\/\/:|^)(\d{4,5})(?=,|$)/g, (port) => (podPorts.includes(Number(port)) ? portAt(own, port) : port));
}
