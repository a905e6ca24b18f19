/** Performs the steps of a plan, or lets the cluster validate them. */
import type { Step } from '../plan/change.ts';
import { type Clients, ignoring } from './clients.ts';
import { SchemaFinder } from './read-registry.ts';

/** Rejects if the cluster would refuse the step, as far as it can tell without a change. */
export async function validateStep(clients: Clients, step: Step): Promise<void> {
  const { admin } = clients;
  if (['createTopic', 'addPartitions', 'alterConfigs', 'alterQuota'].includes(step.kind)) {
    await performStep(clients, step, { validateOnly: true });
  } else if (step.kind === 'createQueue') {
    const { groups } = await admin.listGroups();
    if (groups.some(({ groupId, protocolType }) => groupId === step.group && protocolType !== 'share'))
      throw new Error('a consumer group has this name; give the queue another name, and name its topic with "topic"');
  } else if (step.kind === 'putSchedule') {
    const { topic, headers = {}, skipIfUnfinished } = step.schedule;
    if (skipIfUnfinished === true || Object.keys(headers).length > 0)
      await admin.queues.jobs(topic, topic).checkOptions();
  }
}

/**
 * The ignored errors mean that the step is done, by an attempt whose response was lost or by a concurrent run. The comparison
 * after the last step shows whether the result is that of the file.
 */
export async function performStep(
  { admin, registry }: Clients,
  step: Step,
  options: { readonly validateOnly?: true } = {},
): Promise<unknown> {
  switch (step.kind) {
    case 'createTopic':
      return admin.createTopics([step.topic], options).catch(ignoring('TOPIC_ALREADY_EXISTS'));
    case 'addPartitions':
      return admin
        .createPartitions(step.topic, step.totalCount, options)
        .catch(options.validateOnly ? undefined : ignoring('INVALID_PARTITIONS'));
    case 'deleteTopic':
      return admin.deleteTopics([step.topic]).catch(ignoring('UNKNOWN_TOPIC_OR_PARTITION'));
    case 'alterConfigs':
      return admin.alterConfigs(step.resource, step.changes, options);
    case 'createQueue':
      return admin.queues.create(step.group, step.topic);
    case 'putSchedule':
      return admin.schedules.put(step.schedule);
    case 'deleteSchedule':
      return admin.schedules.delete(step.schedule.topic, step.schedule.name);
    case 'configureRegistry':
      return (await registry()).setConfig(step.subject, step.config);
    case 'registerSchema': {
      const client = await registry();
      const pinned = await new SchemaFinder(client).pin(step.schema);
      if (pinned === undefined) throw new Error('a schema that it references was deleted meanwhile');
      return client.register(step.schema.subject, pinned);
    }
    case 'alterQuota':
      return admin.alterQuota(step.entity, step.changes, options);
    case 'createAcls':
      return admin.acls.create(step.acls);
    case 'deleteAcls':
      return admin.acls.delete(step.acls);
  }
}
