/** Imports the subjects of the source's registry with their ids. */
import { nodeCaller } from '@ottla/admission';
import { noTopicId } from '@ottla/base';
import {
  type MirrorLink,
  plan as planCommand,
  RegistryCode,
  replayAll,
  settingsInEffect,
  subjectOf,
  usesOf,
  wholeRegistry,
} from '@ottla/metadata-core';
import { RegistryError, type SchemasService } from '@ottla/registry';
import { choiceOf, Note, noted } from '../plans/choice.ts';
import { blocker, forMove, type Notice, remark } from '../plans/notices.ts';
import { followedSubjects, planSchemas, type SchemaStep, type SourceSubject } from '../plans/plan-schemas.ts';
import { pacedGet } from './paced-get.ts';
import { RegistryReader, registrySetting } from './read-registry.ts';
import { reserveExcludedIds } from './reserve-ids.ts';
import { changeNotes, type HttpGet, type SyncContext } from './sync-context.ts';
import type { SyncResult, SyncRun } from './sync-run.ts';

export async function syncSchemas(run: SyncRun): Promise<SyncResult> {
  const { context, config, link, isCheck } = run;
  const { metadata } = context;
  if (config[registrySetting] === undefined) {
    const message = 'no schemas are copied; if your records have some, add --from-registry URL';
    return { count: 0, notices: [forMove(remark('schema', '', message))] };
  }
  // A reading can take minutes. `link` throws at a pause, a promotion or the stop of this node, and so ends it.
  const httpGet: HttpGet = (url, options) => {
    link();
    return context.httpGet(url, options);
  };
  const reader = new RegistryReader(
    pacedGet({ ...context, httpGet }, choiceOf(link()).registryRequestsPerSecond),
    config,
  );
  const names = await reader.listSubjects();
  const { version } = link();
  const { subjects, compatibility } = await reader.readSubjects([...followedSubjects(metadata.image(), link(), names)]);
  const takenIds = await findTakenIds(context, subjects);
  // With another pattern, the subjects that were not read would count as deleted.
  if (link().version !== version) return syncSchemas(run);
  const plan = planSchemas(metadata.image(), link(), subjects, takenIds);
  const notices = [...plan.notices];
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
      link().name,
      'add',
      plan.adopt.map((name) => Note.subject + name),
    );
  }
  notices.push(...(await perform(isCheck ? rehearsal(context) : context.services.schemas, plan.steps)));
  notices.push(...(await reserveExcludedIds(run, reader, names)));
  return {
    count: plan.versions,
    notices,
    pauseMs: (1000 * reader.requests) / choiceOf(link()).registryRequestsPerSecond,
  };
}

/** Registries print one schema in different ways, so different texts are parsed and compared. */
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

/** A refused step ends the work on its subject only. */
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

/** Lets clients register schemas in the subjects that the link no longer follows, or in all. It does not need the source. */
export async function releaseSubjects(
  context: SyncContext,
  link: MirrorLink,
  which: 'unfollowed' | 'all',
): Promise<void> {
  const { metadata, services } = context;
  const owned = [...noted(link, Note.subject)];
  const followed = followedSubjects(metadata.image(), link, which === 'all' ? [] : owned);
  const released = owned.filter((name) => !followed.has(name));
  for (const name of released)
    if (subjectOf(metadata.image().registry, name).settings.mode === 'IMPORT')
      await services.schemas.change(nodeCaller, name, { kind: 'setMode', mode: undefined, force: false });
  await changeNotes(
    context,
    link.name,
    'remove',
    released.map((name) => Note.subject + name),
  );
}
