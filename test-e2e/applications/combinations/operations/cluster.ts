/** Operations on a running cluster. */
import { match } from 'node:assert/strict';
import { Admin } from '@ottla/admin';
import type { Trial } from '../trial.ts';
import { Site } from '../world/site.ts';
import { presentVersion } from '../world/version.ts';
import { dayMs, minuteMs } from '../world/world.ts';
import type { Operation } from './operation.ts';

export const clusterOperations: readonly Operation[] = [
  {
    name: '40 days',
    description: 'The application receives no input for 40 days.',
    run: async ({ world, ledger }, { begin }) => {
      await begin();
      world.time.jumpWall(40 * dayMs);
      // The search for expired offsets runs every 10 minutes.
      await world.passQuickly(11 * minuteMs);
      ledger.trim();
    },
  },
  promotion('planned promotion', false),
  promotion('forced promotion', true),
  {
    name: 'more brokers',
    description: 'Run `cluster members add`, then `cluster rebalance`.',
    run: async (trial, { begin }) => {
      await begin();
      await addNode(trial);
      await trial.ottla('cluster rebalance --execute');
    },
  },
  {
    name: 'fewer brokers',
    description: 'Add a node, then remove the oldest node with `cluster remove`.',
    run: async (trial, { begin }) => {
      await addNode(trial);
      await trial.stop();
      await trial.work();
      await begin();
      await trial.ottla(`cluster remove ${trial.site.machines[0]!.id} --execute`);
      await trial.site.machines.shift()!.stop();
    },
  },
  {
    name: 'upgrade',
    description:
      'Restart the nodes one by one to move them from the previous release to this version, then run `cluster upgrade`. The application uses this version of the SDK throughout.',
    needsRelease: true,
    run: async (trial, { begin }) => {
      trial.site.version = presentVersion;
      for (const machine of trial.site.machines) {
        await machine.stop();
        await machine.start();
        await trial.work();
      }
      await begin();
      match(await trial.ottla('cluster upgrade --execute'), /level \d+/);
    },
  },
  revocation('read'),
  revocation('write'),
];

async function addNode({ site, ottla }: Trial): Promise<void> {
  const machine = site.newMachine();
  await Promise.all([machine.start(), ottla(`cluster members add ${machine.member}`)]);
  site.machines.push(machine);
}

function promotion(name: string, isForced: boolean): Operation {
  return {
    name,
    description: isForced
      ? 'The cluster is lost while its mirror has no lag. Run `mirror promote --force`, and move the application to the mirror.'
      : 'Stop the application, run `mirror promote`, and move the application to the mirror.',
    run: async (trial, { label, begin }) => {
      const first = trial.site;
      const second = new Site(trial.world, label, { ...first.settings, 'cluster.id': label });
      await second.start();
      // A link needs a topic, and not every application has one.
      await trial.ottla(`topic create ${label}`);
      trial.site = second;
      await trial.ottla(`mirror create ${label} --from ${first.addresses(9092)}`);
      trial.site = first;
      await trial.work();
      await begin();
      await trial.stop();
      if (isForced) {
        await trial.pass(25_000);
        first.kill();
      }
      trial.site = second;
      // The quiet time is longer than the interval of any schedule, so that the outcome does not depend on the moment.
      const promote = `mirror promote ${label} ${isForced ? '--force' : '--quiet-time 15s'}`;
      trial.remedies = { 'schedule writes': () => deleteSchedules(trial, first) };
      if (!(await trial.attempt(promote))) await trial.ottla(promote);
      await trial.ottla(`mirror delete ${label}`);
      first.kill();
    },
  };
}

async function deleteSchedules(trial: Trial, site: Site): Promise<void> {
  const admin = new Admin({ ...trial.client(), bootstrapServers: site.addresses() });
  for (const { topic, name } of await admin.schedules.list()) await admin.schedules.delete(topic, name);
  await admin.close();
}

function revocation(right: 'read' | 'write'): Operation {
  const resources = `--topic * --key *${right === 'write' ? ' --lock *' : ''}`;
  return {
    name: `revoke ${right}`,
    description: `Deny the user the \`${right}\` permission on all ${right === 'write' ? 'topics, keys and locks' : 'topics and keys'}.`,
    settings: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': 'true',
    },
    run: async (trial, { begin }) => {
      await trial.ottla(`acl grant ANONYMOUS ${resources} --operation all`);
      await begin();
      const rule = `ANONYMOUS ${resources} --operation ${right} --deny`;
      await trial.ottla(`acl grant ${rule}`);
      const allow = (): Promise<string> => trial.ottla(`acl revoke ${rule}`);
      trial.remedies = { rights: allow, 'rights of the relay': allow };
    },
  };
}
