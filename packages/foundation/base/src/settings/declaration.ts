/**
 * The declaration of a setting: its name, purpose, default, and bounds with their reason. Topic configs, node settings
 * and the generated documents use these declarations. They contain no current values.
 */

/** The common properties of all declarations. */
export interface SettingBase {
  /** The name, equal to Kafka's if Kafka has this setting (`min.insync.replicas`). */
  readonly name: string;
  /** Other names of this setting, for example Kafka's where ours differs. */
  readonly aliases?: readonly string[];
  /** One or two sentences about its effect. */
  readonly documentation: string;
  /** The reason for the bounds. */
  readonly boundReason?: string;
  /** `dynamic`: changes take effect at run time. `restart`: the value is read only at start. */
  readonly applies: 'dynamic' | 'restart';
  /** Whether the value is secret. It is then hidden in responses, logs and metrics. */
  readonly sensitive?: boolean;
  /**
   * Whether recovery points record this security setting, so that `ottla restore` can print it. Not for secrets, URLs that may contain
   * one, or paths.
   */
  readonly recorded?: boolean;
}

/**
 * A number. `int` is 32 bits and `long` a safe integer, `double` any finite number. `duration` is milliseconds, also
 * written as `250ms`, `30s`, `10m`, `2h`, `7d`; `size` is bytes, also written as `64KiB`, `8MiB`, `1GiB`. Both bounds
 * are inclusive.
 */
export interface NumberSetting extends SettingBase {
  readonly kind: 'int' | 'long' | 'double' | 'duration' | 'size';
  readonly default: number;
  readonly min?: number;
  readonly max?: number;
}

export interface BooleanSetting extends SettingBase {
  readonly kind: 'boolean';
  readonly default: boolean;
}

/** A string. An empty one means "not set", unless `charsMin` excludes it. */
export interface StringSetting extends SettingBase {
  readonly kind: 'string';
  readonly default: string;
  readonly charsMin?: number;
  readonly charsMax?: number;
}

/** One of several words. */
export interface EnumSetting<Word extends string = string> extends SettingBase {
  readonly kind: 'enum';
  readonly default: Word;
  readonly allowed: readonly Word[];
}

/** Strings separated by commas. Spaces around them are ignored. */
export interface ListSetting<Word extends string = string> extends SettingBase {
  readonly kind: 'list';
  readonly default: readonly Word[];
  /** If given, each item must be one of these. */
  readonly allowed?: readonly Word[];
  readonly itemsMin?: number;
}

export type SettingDeclaration = NumberSetting | BooleanSetting | StringSetting | EnumSetting | ListSetting;
export type SettingKind = SettingDeclaration['kind'];
export type SettingValue = number | boolean | string | readonly string[];

/** The value type of a declaration. */
export type SettingValueOf<Declaration extends SettingDeclaration> = Declaration['default'];

/** An invalid value: the setting, the value, what is allowed, and a sentence with all of that. */
export interface SettingProblem {
  readonly setting: string;
  /** The invalid text; hidden for secret settings. */
  readonly value: string;
  /** What is allowed, for example `at least 1` or `one of group, os`. */
  readonly bound: string;
  readonly sentence: string;
}

/**
 * This number and larger ones mean "unlimited". Kafka's 64-bit maximum, and everything above 2^53 - 1, is read as this
 * value, and this value is written as Kafka's maximum.
 */
export const longUnbounded: number = Number.MAX_SAFE_INTEGER;
/** Kafka's text for the largest 64-bit number. */
export const longUnboundedText = '9223372036854775807';
