/** The settings of the HTTP sink. */
import type { ConfigOf, ConfigProblem } from '@ottla/connect';

export const settings = {
  'http.api.url': {
    type: 'string',
    required: true,
    secretPath: true,
    doc: 'The URL. Its path and query may contain `${topic}` and `${key}`. Responses mask them, because they may have a secret.',
  },
  'request.method': { type: 'enum', allowed: ['POST', 'PUT', 'PATCH'], default: 'POST', doc: 'The HTTP method.' },
  headers: { type: 'password', doc: 'Headers of each request: `Name: value|Other: value`.' },
  'header.separator': { type: 'string', default: '|', doc: 'The text between two headers.' },
  'auth.type': {
    type: 'enum',
    allowed: ['NONE', 'BASIC', 'BEARER'],
    doc: 'The login. By default it follows from `connection.user` or `bearer.token`.',
  },
  'connection.user': { type: 'string', doc: 'The user for `BASIC`.' },
  'connection.password': { type: 'password', doc: 'The password for `BASIC`.' },
  'bearer.token': { type: 'password', doc: 'The token for `BEARER`.' },
  'request.body.format': {
    type: 'enum',
    allowed: ['json', 'string'],
    default: 'json',
    doc: '`json` sends a JSON array. `string` sends text and bytes as they are, and other values as JSON.',
  },
  'batch.max.size': { type: 'int', default: 100, min: 1, max: 100000, doc: 'The most records in one request.' },
  'batch.json.as.array': {
    type: 'boolean',
    default: true,
    doc: 'If false, `json` sends each record in a request of its own, without an array.',
  },
  'batch.prefix': { type: 'string', default: '', doc: 'Text at the start of each body.' },
  'batch.suffix': { type: 'string', default: '', doc: 'Text at the end of each body.' },
  'batch.separator': { type: 'string', default: ',', doc: 'The text between two records with `string`.' },
  'http.request.timeout.ms': { type: 'duration', default: 30000, min: 1, doc: 'The time to wait for a response.' },
  'retry.backoff.ms': {
    type: 'duration',
    default: 500,
    min: 1,
    doc: 'The least pause before a request is repeated. It doubles with each failure, up to 30 seconds.',
  },
  'retry.on.status.codes': {
    type: 'list',
    default: ['408', '429', '500-'],
    doc: 'The statuses and ranges after which a request is repeated. 429 always is.',
  },
  'max.retries': {
    type: 'int',
    min: 0,
    doc: 'The repeats of a request after which its records are rejected. A status 429 does not count. Default: no limit.',
  },
  'behavior.on.error': {
    type: 'enum',
    allowed: ['fail', 'log', 'ignore'],
    default: 'fail',
    doc: 'With `fail`, `errors.tolerance` decides about a rejected record. The others skip it.',
  },
  'behavior.on.null.values': {
    type: 'enum',
    allowed: ['ignore', 'log', 'delete', 'fail'],
    default: 'ignore',
    doc: 'The fate of a tombstone. `delete` sends a `DELETE` request to the URL, which must contain `${key}`.',
  },
} as const;

export type Config = ConfigOf<typeof settings>;

export function problemsOf(config: Config): ConfigProblem[] {
  const problems: ConfigProblem[] = [];
  const refuse = (setting: keyof Config, rest: string) => problems.push({ setting, message: `${setting} ${rest}` });
  const url = config['http.api.url'];
  if (!URL.canParse(url) || !/^https?:\/\/[^/?#\\${}]+([/?]|$)/i.test(url))
    refuse('http.api.url', 'must begin with http:// or https:// and a fixed host.');
  else if (new URL(url).username + new URL(url).password !== '')
    refuse('http.api.url', 'must not contain a login. Use connection.user and connection.password.');
  else if (/\$\{(?!(topic|key)\})/.test(url)) refuse('http.api.url', 'may contain only ${topic} and ${key}.');
  if (config['behavior.on.null.values'] === 'delete' && !url.includes('${key}'))
    refuse('behavior.on.null.values', 'can be delete only if http.api.url contains ${key}.');
  if (config['auth.type'] === 'BASIC' && !config['connection.user'])
    refuse('connection.user', 'is required for BASIC.');
  if (config['auth.type'] === 'BEARER' && !config['bearer.token']) refuse('bearer.token', 'is required for BEARER.');
  if (!/^[ -~]*$/.test(config['bearer.token']?.trim() ?? '')) refuse('bearer.token', 'must be one line of ASCII text.');
  if (!config['retry.on.status.codes'].every((range) => /^\d{3}(-(\d{3})?)?$/.test(range)))
    refuse('retry.on.status.codes', 'must be statuses or ranges, for example 408,429,500-.');
  if (!headerLinesOf(config).every((line) => /^[\w!#$%&'*+.^`|~-]+\s*:[\t -~]*$/.test(line)))
    refuse('headers', 'must be ASCII text like "Name: value|Other: value".');
  return problems;
}

export function headerLinesOf({ headers = '', 'header.separator': separator }: Config): string[] {
  const lines = headers.split(separator === '' ? '|' : separator).map((line) => line.trim());
  return lines.filter((line) => line !== '');
}
