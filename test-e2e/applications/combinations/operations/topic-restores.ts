/** The forms of `ottla topic restore`. */
import { ok } from 'node:assert/strict';
import type { Trial } from '../trial.ts';
import { dayMs, minuteMs } from '../world/world.ts';
import { keepPoint, type Operation, withBackup } from './operation.ts';

const ofTopic = { target: 'topic', settings: withBackup } as const;

export const topicRestores: readonly Operation[] = [
  {
    ...ofTopic,
    name: 'restore deleted',
    description:
      'A program deletes the topic. Run `topic restore --groups --replace` from a recovery point taken just before the deletion.',
    run: async (trial, { topic, label, begin }) => {
      await begin();
      await keepPoint(trial, label);
      // Through the SDK, as by the mistake of a program.
      await trial.withAdmin((admin) => admin.deleteTopics([topic]));
      await trial.pass(10_000);
      await trial.ottla(`topic restore ${topic} --point ${label} --groups --replace`);
    },
  },
  {
    ...ofTopic,
    name: 'restore beside',
    description: 'Restore the topic under another name with `topic restore --as`.',
    run: async (trial, { topic, label, begin }) => {
      await keepPoint(trial, label);
      await trial.work();
      await begin();
      await trial.ottla(`topic restore ${topic} --point ${label} --as ${label}`);
    },
  },
  replacement('replace with groups', '--replace --groups'),
  replacement('replace without groups', '--replace'),
  {
    ...ofTopic,
    name: 'replace and undo',
    description: 'Run `topic restore --replace --groups`, then immediately run the undo command that it prints.',
    run: async (trial, { topic, label, begin }) => {
      await keepPoint(trial, label);
      await trial.work();
      await begin();
      const report = await trial.attemptCaughtUp(`topic restore ${topic} --point ${label} --replace --groups`);
      const [, undo] = /undo.*?ottla (topic restore [\w .-]*\w)/i.exec(report ?? '') ?? [];
      if (undo === undefined) throw new Error('the report does not say how to undo the restore');
      await trial.ottla(undo);
    },
  },
  {
    ...ofTopic,
    name: 'replace from old point',
    description:
      "Run `topic restore --replace --groups` from a recovery point that is older than the topic's retention. The restored records must not expire.",
    run: async (trial, { topic, label, begin }) => {
      const records = await trial.read(topic);
      const point = await keepPoint(trial, label);
      trial.world.time.jumpWall(10 * dayMs);
      await trial.work();
      await begin();
      await trial.attemptCaughtUp(`topic restore ${topic} --point ${label} --replace --groups`);
      trial.ledger.returnTo(point, 'removed');
      await trial.world.passQuickly(6 * minuteMs);
      const restored = new Set((await trial.read(topic)).map(({ value }) => value));
      ok(
        records.every(({ value }) => restored.has(value)),
        'restored records have expired',
      );
    },
  },
  {
    name: 'replace journal',
    description:
      'Take a recovery point, let the application keep working, then run `topic restore --replace` for only the journal of its queue.',
    target: 'journalTopic',
    settings: withBackup,
    run: async (trial, { topic, label, begin }) => {
      await keepPoint(trial, label);
      await trial.work();
      await begin();
      await insist(trial, `topic restore ${topic} --point ${label} --replace`);
    },
  },
  {
    name: 'replace queue and journal',
    description:
      'Take a recovery point, and let the application keep working. Then stop it, and run `topic restore --replace --groups` for its queue and for the journal.',
    target: 'journalTopic',
    settings: withBackup,
    run: async (trial, { topic, label, begin }) => {
      const point = await keepPoint(trial, label);
      await trial.work();
      await begin();
      await trial.stop();
      for (const name of [trial.application.topic, topic])
        await insist(trial, `topic restore ${name} --point ${label} --replace --groups`);
      trial.ledger.returnTo(point, 'removed');
    },
  },
];

/** Repeats the command with `--force` if the topic has an owner. */
function insist(trial: Trial, line: string): Promise<unknown> {
  trial.remedies = { 'owned topic': () => trial.ottla(`${line} --force`) };
  return trial.attempt(line);
}

function replacement(name: string, flags: string): Operation {
  return {
    ...ofTopic,
    name,
    description: `Take a recovery point, let the application keep working, then run \`topic restore ${flags}\` from that point.`,
    run: async (trial, { topic, label, begin }) => {
      const point = await keepPoint(trial, label);
      await trial.work();
      await begin();
      await trial.attemptCaughtUp(`topic restore ${topic} --point ${label} ${flags}`);
      trial.ledger.returnTo(point, 'removed');
    },
  };
}
