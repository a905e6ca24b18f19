/** Imports the subjects of the source's registry with their ids. */
import { nodeCaller } from '@ottla/admission';
import { messageOf, noTopicId } from '@ottla/base';
import {
  type MirrorState,
  plan as planCommand,
  RegistryCode,
  replayAll,
  settingsInEffect,
  subjectOf,
  usesOf,
  versionOf,
  wholeRegistry,
} from '@ottla/metadata-core';
import { RegistryError, type SchemasService } from '@ottla/registry';
import { choiceOf, Note, noted } from '../plans/choice.ts';
import { blocker, forMove, type Notice, remark } from '../plans/notices.ts';
import { followedSubjects, planSchemas, type SchemaStep, type SourceSubject } from '../plans/plan-schemas.ts';
import { pacedGet } from './paced-get.ts';
import { RegistryReader, registrySetting } from './read-registry.ts';
import { reserveExcludedIds } from './reserve-ids.ts';
import { whyNotFollowed } from './reverted-source.ts';
import { changeNotes, type HttpGet, type SyncContext } from './sync-context.ts';
import type { SyncResult, SyncRun } from './sync-run.ts';

/** Reads the followed subjects from the source's registry, plans the changes, and applies them here. A check only rehearses them. */
export async function syncSchemas(run: SyncRun): Promise<SyncResult> {
  const { context, config, mirror, isCheck } = run;
  const { metadata } = context;
  if (config[registrySetting] === undefined) {
    const message = 'no schemas are copied; if your records have some, add --from-registry URL';
    return { count: 0, notices: [forMove(remark('schema', '', message))] };
  }
  // Reading can take minutes. `mirror()` throws after a pause, a promotion or the stop of this node, and so cancels it.
  const httpGet: HttpGet = (url, options) => {
    mirror();
    return context.httpGet(url, options);
  };
  const reader = new RegistryReader(
    pacedGet({ ...context, httpGet }, choiceOf(mirror()).registryRequestsPerSecond),
    config,
  );
  const names = await reader.listSubjects();
  const { version } = mirror();
  const { subjects, compatibility } = await reader.readSubjects([
    ...followedSubjects(metadata.image(), mirror(), names),
  ]);
  const takenIds = await findTakenIds(context, subjects);
  const plan = planSchemas(metadata.image(), mirror(), subjects, takenIds);
  const { steps, held } = await withoutBackwardSteps(run, plan.steps);
  // With another pattern, the subjects that were not read would count as deleted.
  if (mirror().version !== version) return syncSchemas(run);
  const notices = held === undefined ? [...plan.notices] : [...plan.notices, held];
  const ours = settingsInEffect(metadata.image().registry, wholeRegistry).compatibility;
  if ((compatibility ?? ours) !== ours)
    notices.push(
      remark(
        'schema',
        '',
        `copied subjects keep their compatibility, but new ones get ${ours} here and ${compatibility} at the source`,
      ),
    );
  if (!isCheck) {
    await changeNotes(
      context,
      mirror().name,
      'add',
      plan.adopt.map((name) => Note.subject + name),
    );
  }
  notices.push(...(await perform(isCheck ? rehearsal(context) : context.services.schemas, steps)));
  notices.push(...(await reserveExcludedIds(run, reader, names)));
  return {
    count: plan.versions,
    notices,
    pauseMs: (1000 * reader.requests) / choiceOf(mirror()).registryRequestsPerSecond,
  };
}

/**
 * Drops the steps of subjects that would lose a version, if the source may be reverted (see `reverted-source.ts`). Such a source reuses its
 * lost version numbers for other schemas. Following it would delete the only copy of a schema that copied records need.
 */
async function withoutBackwardSteps(
  run: SyncRun,
  steps: readonly SchemaStep[],
): Promise<{ readonly steps: readonly SchemaStep[]; readonly held?: Notice }> {
  const { registry } = run.context.metadata.image();
  const losing = new Set(
    steps
      .filter(
        (step) =>
          step.kind === 'deleteVersion' && versionOf(subjectOf(registry, step.subject), step.version) !== undefined,
      )
      .map(({ subject }) => subject),
  );
  if (losing.size === 0) return { steps };
  // The registry may still respond when the brokers of the source are lost, and a forced promotion then needs its new schemas.
  const held = await whyNotFollowed(run).catch((error: unknown) => blocker('source', '', messageOf(error)));
  return held === undefined ? { steps } : { steps: steps.filter(({ subject }) => !losing.has(subject)), held };
}

/** The source's ids that belong to another schema here. Registries format a schema differently, so unequal texts are parsed first. */
async function findTakenIds(
  { metadata, services }: SyncContext,
  subjects: readonly SourceSubject[],
): Promise<Set<number>> {
  const { registry } = metadata.image();
  const taken = new Set<number>();
  for (const schema of subjects.flatMap(({ versions }) => versions)) {
    const stored = registry.schemas.get(schema.id);
    const [use] = usesOf(registry, schema.id);
    if (use === undefined || (stored?.text === schema.text && stored.type === schema.type)) continue;
    try {
      await services.schemas.lookUp(nodeCaller, { ...schema, subject: use.subject, version: use.version }, 'with');
    } catch (error) {
      if (!isRefusal(error)) throw error;
      taken.add(schema.id);
    }
  }
  return taken;
}

/** A registry whose changes stay in memory. A check imports into it, and so meets the parsers and rules of a real import. */
function rehearsal({ metadata, services, defaults }: SyncContext): SchemasService {
  const planning = { node: defaults, randomTopicId: () => noTopicId, placementStart: () => 0 };
  let image = metadata.image();
  return services.schemas.rehearsalOn({
    image: () => image,
    caughtUp: async () => true,
    submit: async (command) => {
      const { records, reply } = planCommand(image, command, planning);
      image = replayAll(image, records);
      return { kind: 'committed', reply, position: metadata.position() };
    },
  });
}

/** Applies the steps, and returns a notice for each subject with a rejected one. The later steps of that subject are skipped. */
async function perform(schemas: SchemasService, steps: readonly SchemaStep[]): Promise<Notice[]> {
  const failures = new Map<string, Notice>();
  for (const { subject, ...step } of steps) {
    if (failures.has(subject)) continue;
    try {
      await (step.kind === 'import'
        ? schemas.register(nodeCaller, step.schema)
        : schemas.change(nodeCaller, subject, step));
    } catch (error) {
      if (!isRefusal(error)) throw error;
      const message = `subject ${subject} cannot be copied: ${error.message} --exclude-subjects leaves it out`;
      failures.set(subject, blocker('schema', subject, message));
    }
  }
  return [...failures.values()];
}

/** The higher codes mean that the request may succeed later. */
function isRefusal(error: unknown): error is RegistryError {
  return error instanceof RegistryError && error.code < RegistryCode.busy;
}

/** Lets clients register schemas in the subjects that the mirror no longer follows, or in all. It does not need the source. */
export async function releaseSubjects(
  context: SyncContext,
  mirror: MirrorState,
  which: 'unfollowed' | 'all',
): Promise<void> {
  const { metadata, services } = context;
  const owned = [...noted(mirror, Note.subject)];
  const followed = followedSubjects(metadata.image(), mirror, which === 'all' ? [] : owned);
  const released = owned.filter((name) => !followed.has(name));
  for (const name of released)
    if (subjectOf(metadata.image().registry, name).settings.mode === 'IMPORT')
      await services.schemas.change(nodeCaller, name, { kind: 'setMode', mode: undefined, force: false });
  await changeNotes(
    context,
    mirror.name,
    'remove',
    released.map((name) => Note.subject + name),
  );
}
