/** For `startNode` and `startCluster`. `Object.entries` would find no settings in a `Map`. */
export function withPlainSettings<Options extends { readonly settings?: object }>(options: Options): Options {
  const { settings } = options;
  if (!(Symbol.iterator in Object(settings))) return options;
  return { ...options, settings: Object.fromEntries(settings as Iterable<[string, unknown]>) };
}
