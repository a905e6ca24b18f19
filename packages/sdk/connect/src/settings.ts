/** The settings of a plug-in. Parsing, validation, masking, forms and the reference page follow from the declaration. */

/**
 * `password` is a string that appears in no response or log. `path` becomes an absolute path in an allowed directory.
 * `duration` is milliseconds or `30s`, `size` is bytes or `8MiB`. `list` is comma-separated. A `map` named `a` collects
 * all keys `a.NAME`.
 */
export type SettingType =
  | 'string'
  | 'password'
  | 'path'
  | 'boolean'
  | 'int'
  | 'long'
  | 'double'
  | 'duration'
  | 'size'
  | 'enum'
  | 'list'
  | 'map';

export interface Setting {
  /** How the text of the value is parsed, for example `int`, `duration`, `list`, `path` or `password`. */
  readonly type: SettingType;
  /** One or two sentences about its effect. */
  readonly doc: string;
  /** Without a default and without `required`, the value may be undefined. A `list` or `map` is then empty. */
  readonly default?: string | number | boolean | readonly string[];
  /** Whether a config without this key is rejected. Default: false. */
  readonly required?: boolean;
  /** Other keys with the same meaning. */
  readonly aliases?: readonly string[];
  /** The allowed values of an `enum` or a `list`. Case is ignored. */
  readonly allowed?: readonly string[];
  /** The smallest allowed value of a number, a duration in milliseconds or a size in bytes. */
  readonly min?: number;
  /** The largest allowed value, in the same unit as `min`. */
  readonly max?: number;
  /** Treats another type like a `password`, for example a `map` of HTTP headers. A password in a URL is always masked. */
  readonly secret?: boolean;
  /** Masks everything after the host of a URL, because webhook URLs contain their secret there. */
  readonly secretPath?: boolean;
}

/** Settings by their keys. Declare them `as const`. */
export type Settings = Readonly<Record<string, Setting>>;

type WordOf<One extends Setting> = One extends { readonly allowed: readonly (infer Word)[] } ? Word : string;

interface ValueTypes<One extends Setting> {
  string: string;
  password: string;
  path: string;
  boolean: boolean;
  int: number;
  long: number;
  double: number;
  duration: number;
  size: number;
  enum: WordOf<One>;
  list: readonly WordOf<One>[];
  map: Readonly<Record<string, string>>;
}

type AlwaysSet = { readonly default: unknown } | { readonly required: true } | { readonly type: 'list' | 'map' };

/** The parsed values of declared settings. */
export type ConfigOf<Declared extends Settings> = {
  readonly [Key in keyof Declared]:
    | ValueTypes<Declared[Key]>[Declared[Key]['type']]
    | (Declared[Key] extends AlwaysSet ? never : undefined);
};

/** A config as Kafka Connect has it: flat, and all values are text. */
export type RawConfig = Readonly<Record<string, string>>;

export interface ConfigProblem {
  readonly setting: string;
  /** A whole sentence that names the setting and explains what to change. */
  readonly message: string;
}

/**
 * The keys that a plug-in knows. Any other key is rejected, and the error includes its name. Keys of `ignored` and
 * `unsupported` may end in `*`.
 */
export interface Configurable<Declared extends Settings = Settings> {
  /** The settings by their keys. The types of the parsed config follow from them. */
  readonly settings: Declared;
  /** Keys of the Java original that cannot change a result here, such as the sizes of its queues. */
  readonly ignored?: readonly string[];
  /**
   * Keys of the Java original that are accepted only with one of these values, because that is how this plug-in
   * behaves.
   */
  readonly fixed?: Readonly<Record<string, readonly string[]>>;
  /** Keys that are rejected, each with a sentence that explains what to do instead. */
  readonly unsupported?: Readonly<Record<string, string>>;
  /** Checks rules between settings, without I/O. It is called only if each setting is valid. */
  validate?(config: ConfigOf<Declared>): readonly ConfigProblem[];
}
