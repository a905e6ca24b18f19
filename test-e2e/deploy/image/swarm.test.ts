/** Swarm resolves the name of a service only when its container is healthy. */
import { expect, onTestFinished } from 'vitest';
import { freePort } from '../../support/ports.ts';
import { docker, findImage } from '../../support/programs/images.ts';
import { test } from '../../support/test.ts';
import { kafkaVariables } from './containers.ts';

test('three services form a cluster', async ({ need, skip }) => {
  const image = need(await findImage());
  if ((await docker('info', '--format={{.Swarm.LocalNodeState}}')) !== 'inactive')
    skip('the Docker engine is in a swarm already');
  await docker('swarm', 'init', '--advertise-addr=127.0.0.1', `--listen-addr=127.0.0.1:${await freePort()}`);
  onTestFinished(async () => {
    await docker('swarm', 'leave', '--force');
  });
  await docker('network', 'create', '--driver=overlay', '--internal', 'brokers');
  const voters = '1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093';
  // Virtual addresses would need IPVS in the kernel.
  const flags = ['--detach', '--no-resolve-image', '--network=brokers', '--endpoint-mode=dnsrr', '--read-only'];

  for (const id of [1, 2, 3])
    await docker('service', 'create', `--name=kafka-${id}`, ...flags, ...kafkaVariables(id, voters), image);

  const container = (): Promise<string> =>
    docker('ps', '--quiet', '--filter=label=com.docker.swarm.service.name=kafka-1');
  await expect.poll(container).not.toBe('');
  const create = 'kafka-topics --bootstrap-server kafka-3:9092 --create --topic orders --replication-factor 3';
  await expect.poll(async () => docker('exec', await container(), ...create.split(' '))).toBe('Created topic orders.');
});
