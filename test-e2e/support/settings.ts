/** The size and the seed of a run, from the variables `OTTLA_E2E_*`. test-e2e/README.md explains them. */

const prefix = 'OTTLA_E2E_';

/** What a variable must look like. Those without a form name a program, and are read where it is started. */
const variables: Readonly<Record<string, readonly [form: RegExp, meaning: string] | undefined>> = {
  SIZE: [/^(small|full)$/, 'small or full'],
  SCALE: [/^(?=.*[1-9])\d+(\.\d+)?$/, 'a number above 0, such as 5 or 0.1'],
  MINUTES: [/^(?=.*[1-9])\d+(\.\d+)?$/, 'a number above 0, such as 60'],
  SEED: [/^\d{1,15}$/, 'a whole number'],
  STRICT: [/^[01]$/, '1 or 0'],
  NODES: [/^(containers|processes)$/, 'containers or processes'],
  PICTURES: [/^[01]$/, '1 or 0'],
  DATABASES: [
    /^(postgres|mariadb|mysql)(,(postgres|mariadb|mysql))*$/,
    'postgres, mariadb or mysql, separated by commas',
  ],
  LISTENERS: [/^(kafka|grpc|peer|http)(,(kafka|grpc|peer|http))*$/, 'kafka, grpc, peer or http, separated by commas'],
  PROGRAM: undefined,
  OLD_PROGRAM: undefined,
  IMAGE: undefined,
  OLD_IMAGE: undefined,
  CHART: undefined,
  KUBECONFIG: undefined,
  POD_IMAGE: undefined,
  PYTHON: undefined,
  KAFKA_PORT: undefined,
  MIGRATIONS: undefined,
};

/** A sentence for each variable that is unknown or has an invalid value. */
export function settingProblems(): string[] {
  return Object.entries(process.env).flatMap(([variable, value = '']) => {
    if (!variable.startsWith(prefix)) return [];
    const name = variable.slice(prefix.length);
    if (!Object.hasOwn(variables, name))
      return [
        `${variable} is unknown. After ${prefix} can follow ${Object.keys(variables).join(', ')}; see test-e2e/README.md.`,
      ];
    const [form, meaning] = variables[name] ?? [/^/, ''];
    return form.test(value) ? [] : [`${variable} is "${value}", and must be ${meaning}.`];
  });
}

/** The short tier of CI runs the size `small`, and its further parts `full`. */
export const isSmall: boolean = process.env['OTTLA_E2E_SIZE'] === 'small';

/** CI sets it: a skipped case fails the run. */
export const isStrict: boolean = process.env['OTTLA_E2E_STRICT'] === '1';

/** The factor for the main amount of a suite. */
export const scale: number = Number(process.env['OTTLA_E2E_SCALE'] ?? 1);

/** How long the traffic of `bad-hour` lasts. */
export const minutes: number = Number(process.env['OTTLA_E2E_MINUTES'] ?? 10);

/** The seed of random choices. A suite that needs several takes the following ones. */
export const firstSeed: number = Number(process.env['OTTLA_E2E_SEED'] ?? 1);

/** The main amount of a suite in this run: a whole number of at least 1. */
export function sized(full: number, small: number = full): number {
  return Math.max(1, Math.round((isSmall ? small : full) * scale));
}
