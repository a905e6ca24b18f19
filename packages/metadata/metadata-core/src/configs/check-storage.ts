/** Refuses configs that need a bucket which the cluster lacks, or that would delete tiered records by mistake. */
import { ErrorCode, outcome, type ProtocolOutcome, type SettingDeclaration, type SettingValueOf } from '@ottla/base';
import { levelProblem } from '../features/levels.ts';
import { configOf, type MetadataImage } from '../image.ts';
import { bucketFeature } from '../state/archive.ts';
import { type ConfigResource, ConfigResourceType } from '../state/config-resource.ts';
import { isInternalTopic } from '../state/topic-name.ts';
import { effectiveConfigOf, type NodeDefaults } from './effective-config.ts';
import { storageConfigs } from './storage-configs.ts';
import { topicConfigDeclarations as configs } from './topic-configs.ts';

type Values = ReadonlyMap<string, string | null>;

/** The reason to refuse the new values of a resource, or undefined. */
export function storageConfigProblem(
  image: MetadataImage,
  resource: ConfigResource,
  values: Values,
  node: NodeDefaults,
): ProtocolOutcome | undefined {
  const tooNew = values.has(configs.retentionPaused.name) ? levelProblem(image, 'retentionPauses') : undefined;
  if (tooNew !== undefined) return tooNew;
  const { name } =
    resource.type === ConfigResourceType.topic ? configs.remoteStorageEnable : storageConfigs.backupEnable;
  const [wasOn, isOn] = [isTrue(configOf(image, resource), name), isTrue(values, name)];
  const lacking = isOn && !wasOn ? bucketProblem(image, name) : undefined;
  if (lacking !== undefined || resource.type !== ConfigResourceType.topic) return lacking;
  if (isOn) return tieringProblem(image, resource.name, values, node);
  if (!wasOn || isTrue(values, configs.remoteLogDeleteOnDisable.name)) return undefined;
  return invalid(
    `Without ${name}, topic ${resource.name} loses the records that only the bucket has. To delete them, set remote.log.delete.on.disable=true too. To keep them and upload no more, set remote.log.copy.disable=true instead.`,
  );
}

function bucketProblem(image: MetadataImage, name: string): ProtocolOutcome | undefined {
  const lacking = [...image.brokers.values()].filter(
    ({ features }) => !features.some((one) => one.name === bucketFeature),
  );
  if (lacking.length === 0 && image.brokers.size > 0) return levelProblem(image, 'remoteStorage');
  const ids = lacking.map(({ id }) => id).sort((left, right) => left - right);
  return invalid(
    `${name} needs a bucket; start every broker with remote.storage.url. These have none: ${ids.join(', ')}.`,
  );
}

/** A tiered topic must be neither compacted nor internal, and its local retention must not exceed its total retention. */
function tieringProblem(
  image: MetadataImage,
  topic: string,
  values: Values,
  node: NodeDefaults,
): ProtocolOutcome | undefined {
  const effective = effectiveConfigOf(image, new Map([...values].map(([name, text]) => [name, text ?? ''])), node);
  const valueOf = <Declaration extends SettingDeclaration>({ name }: Declaration): SettingValueOf<Declaration> =>
    effective.get(name)?.value as SettingValueOf<Declaration>;
  if (isInternalTopic(topic) || valueOf(configs.cleanupPolicy).includes('compact'))
    return invalid(
      `Compacted topics stay whole on the nodes, so ${topic} cannot have remote.storage.enable. backup.enable covers them.`,
    );
  for (const [local, total] of [
    [configs.localRetentionMs, configs.retentionMs],
    [configs.localRetentionBytes, configs.retentionBytes],
  ] as const) {
    const [kept, limit] = [valueOf(local), valueOf(total)];
    if (values.has(local.name) && limit >= 0 && (kept === -1 || kept > limit))
      return invalid(
        `${local.name} is ${kept}, which exceeds ${total.name} of ${limit}. The latter covers the bucket too; raise it.`,
      );
  }
  return undefined;
}

function isTrue(values: Values, name: string): boolean {
  return values.get(name)?.trim().toLowerCase() === 'true';
}

function invalid(sentence: string): ProtocolOutcome {
  return outcome(ErrorCode.INVALID_CONFIG, sentence);
}
