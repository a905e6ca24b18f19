/** Features: ranges, levels, and the command that changes a level. */
import type { ProtocolOutcome } from '@ottla/base';
import { flag, integer, list, object, type TypeOf, text, variant } from '../checks.ts';
import { metadataFeature, metadataLevel } from './levels.ts';

/** The levels of one feature that a version or a broker supports. */
export interface FeatureRange {
  readonly name: string;
  readonly min: number;
  readonly max: number;
}

/** The features of this version. The cluster is at one level of each. */
export const supportedFeatures: readonly FeatureRange[] = Object.freeze([
  Object.freeze({ name: metadataFeature, min: 1, max: metadataLevel }),
]);

/** The features of a broker whose registration names none, because its version is older than features. */
export const unreportedFeatures: readonly FeatureRange[] = Object.freeze([
  Object.freeze({ name: metadataFeature, min: 1, max: 1 }),
]);

/** Whether the ranges include this level. A feature without a range supports level 0 only, which means off. */
export function supportsLevel(ranges: readonly FeatureRange[], name: string, level: number): boolean {
  const range = ranges.find((one) => one.name === name);
  return range === undefined ? level === 0 : level >= range.min && level <= range.max;
}

export const FeatureUpdate = object({ name: text(), level: integer() });
export type FeatureUpdate = TypeOf<typeof FeatureUpdate>;

/** Sets levels of features, either all or none. */
export const UpdateFeatures = variant('updateFeatures', { updates: list(FeatureUpdate), validateOnly: flag() });
export type UpdateFeatures = TypeOf<typeof UpdateFeatures>;

/** In the order of the command. If one update is refused, nothing has changed. */
export interface UpdateFeaturesReply {
  readonly updates: readonly { readonly name: string; readonly outcome: ProtocolOutcome }[];
}
