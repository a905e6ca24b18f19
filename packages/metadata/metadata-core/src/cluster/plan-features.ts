/** Plans changes of feature levels. A level only rises, and only if every registered broker supports it. */
import { ErrorCode, outcome, type ProtocolOutcome, succeeded, success } from '@ottla/base';
import {
  type FeatureUpdate,
  supportedFeatures,
  supportsLevel,
  type UpdateFeatures,
  type UpdateFeaturesReply,
  unreportedFeatures,
} from '../features/feature.ts';
import { enabledBetween, levelOf, metadataFeature } from '../features/levels.ts';
import type { MetadataImage } from '../image.ts';
import type { Plan, PlanContext } from '../plan-context.ts';
import type { RecordOf } from '../record.ts';
import type { BrokerRegistration } from '../state/broker.ts';

/** Applies all updates, or none if one is refused. The update that enables `bootstrapIds` also gives the cluster a random one. */
export function planUpdateFeatures(
  image: MetadataImage,
  command: UpdateFeatures,
  context: PlanContext,
): Plan<UpdateFeaturesReply> {
  const seen = new Set<string>();
  const updates = command.updates.map((update) => {
    const twice = seen.has(update.name);
    seen.add(update.name);
    const problem = twice
      ? outcome(ErrorCode.INVALID_REQUEST, `The request sets ${update.name} twice.`)
      : updateProblem(image, update);
    return { name: update.name, outcome: problem ?? success };
  });
  if (command.validateOnly || !updates.every((update) => succeeded(update.outcome)))
    return { records: [], reply: { updates } };
  const records = command.updates
    .filter(({ name, level }) => featureLevel(image, name) !== level)
    .map(({ name, level }): RecordOf<'featureLevelSet'> => {
      const needsId = name === metadataFeature && level >= levelOf('bootstrapIds') && !image.cluster.bootstrapId;
      return { kind: 'featureLevelSet', name, level, ...(needsId && { bootstrapId: context.randomTopicId() }) };
    });
  return { records, reply: { updates } };
}

function updateProblem(image: MetadataImage, { name, level }: FeatureUpdate): ProtocolOutcome | undefined {
  const refused = (sentence: string): ProtocolOutcome => outcome(ErrorCode.FEATURE_UPDATE_FAILED, sentence);
  const range = supportedFeatures.find((one) => one.name === name);
  if (range === undefined) return refused(`This version has no feature "${name.slice(0, 100)}".`);
  if (!Number.isInteger(level) || level < range.min || level > range.max)
    return refused(`${name} has levels ${range.min} to ${range.max} in this version, not ${level}.`);
  if (image.cluster.clusterId === '') return refused('The cluster has no levels yet; initialise it first.');
  const present = featureLevel(image, name);
  if (level < present)
    return refused(`${name} is at level ${present} and cannot go back to ${level}: records of it may be in the log.`);
  for (const broker of image.brokers.values())
    if (!supportsLevel(reportedFeatures(broker.features), name, level))
      return refused(
        `Broker ${broker.id} does not have level ${level} of ${name}; start it with a newer version, or unregister it.`,
      );
  return undefined;
}

/** A feature of this version, its current level, and the highest one that all nodes support. */
export interface ReachableLevel {
  readonly name: string;
  readonly level: number;
  readonly highest: number;
  /** The nodes that do not support the highest level of this version. Sorted. */
  readonly olderNodes: readonly number[];
  /** What the levels above `level` up to `highest` enable. */
  readonly enables: readonly string[];
}

/** `others`: the highest metadata level of each node that is no broker. */
export function reachableLevels(
  image: MetadataImage,
  others: ReadonlyMap<number, number> = new Map(),
): readonly ReachableLevel[] {
  return supportedFeatures.map(({ name, max }) => {
    const level = featureLevel(image, name);
    const maxOf = ({ features }: BrokerRegistration): number =>
      reportedFeatures(features).find((range) => range.name === name)?.max ?? 0;
    const levels = new Map<number, number>(name === metadataFeature ? others : []);
    for (const broker of image.brokers.values()) levels.set(broker.id, maxOf(broker));
    const olderNodes = [...levels].filter(([, own]) => own < max).map(([id]) => id);
    const highest = Math.max(level, Math.min(max, ...levels.values()));
    const enables = name === metadataFeature ? enabledBetween(level, highest) : [];
    return { name, level, highest, olderNodes: olderNodes.sort((one, other) => one - other), enables };
  });
}

function reportedFeatures(features: readonly { name: string; min: number; max: number }[]): typeof features {
  return features.length === 0 ? unreportedFeatures : features;
}

/** The level of a feature; 0 when it is off. */
export function featureLevel(image: MetadataImage, name: string): number {
  return name === metadataFeature ? image.cluster.metadataLevel : (image.features.get(name) ?? 0);
}
