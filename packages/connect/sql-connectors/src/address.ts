/** The address of a database, from a URL as JDBC or libpq write it. */
import { ConnectConfigError } from '@ottla/connect';
import type { Address } from './database.ts';

/** The words of PostgreSQL, MySQL and MariaDB for the same modes. */
export const tlsModes: Readonly<Record<string, Address['tls']>> = {
  disable: 'disable',
  disabled: 'disable',
  false: 'disable',
  allow: 'prefer',
  prefer: 'prefer',
  preferred: 'prefer',
  require: 'require',
  required: 'require',
  trust: 'require',
  true: 'verify-full',
  'verify-ca': 'verify-ca',
  verify_ca: 'verify-ca',
  'verify-full': 'verify-full',
  verify_identity: 'verify-full',
};

/** URL parameters that are ignored. They tune Java's drivers, and cannot change a result here. */
const ignoredParameters =
  `applicationname application_name rewritebatchedinserts rewritebatchedstatements stringtype connecttimeout
  connect_timeout sockettimeout logintimeout tcpkeepalive autoreconnect allowpublickeyretrieval useunicode characterencoding
  usecursorfetch defaultfetchsize defaultrowfetchsize preparethreshold useserverprepstmts cacheprepstmts prepstmtcachesize
  prepstmtcachesqllimit nullcatalogmeanscurrent uselegacydatetimecode permitmysqlscheme`.split(/\s+/);
/** URL parameters that are accepted only with the value that matches the connectors' fixed behaviour. */
const fixedParameters = new Map([
  ['servertimezone', /^(utc|gmt)$/i],
  ['connectiontimezone', /^(utc|gmt)$/i],
  ['zerodatetimebehavior', /^convert_?to_?null$/i],
  ['tinyint1isbit', /^false$/i],
]);
const example = 'Write it like postgresql://HOST:5432/DATABASE or mysql://HOST:3306/DATABASE; jdbc: may precede it.';

/** Parses `connection.url`. Errors never repeat the URL, because it may contain a password. */
export function addressOfUrl(text: string): Address {
  const plain = text.trim().replace(/^jdbc:/i, '');
  const url = URL.canParse(plain) ? new URL(plain) : undefined;
  if (url === undefined || !/^(postgres(ql)?|mysql|mariadb):$/.test(url.protocol) || url.hostname === '')
    throw new ConnectConfigError(`connection.url is no URL of PostgreSQL, MySQL or MariaDB. ${example}`);
  const system = url.protocol.startsWith('p') ? 'postgres' : 'mysql';
  const parameters = new Map([...url.searchParams].map(([name, value]) => [name.toLowerCase(), value]));
  const known = [
    'user',
    'password',
    'sslmode',
    'ssl',
    'usessl',
    'requiressl',
    'verifyservercertificate',
    'currentschema',
    ...ignoredParameters,
  ];
  const unknown = [...url.searchParams.keys()].find((name) => {
    const lower = name.toLowerCase();
    return !known.includes(lower) && fixedParameters.get(lower)?.test(parameters.get(lower) ?? '') !== true;
  });
  if (unknown !== undefined)
    throw new ConnectConfigError(
      `The parameter ${unknown} of connection.url is not supported, or not with this value. Time zones and files for TLS have settings of their own.`,
    );
  const mode = (
    parameters.get('sslmode') ??
    parameters.get('ssl') ??
    (parameters.get('requiressl') === 'true' ? 'true' : parameters.get('usessl')) ??
    'prefer'
  ).toLowerCase();
  const tls = Object.hasOwn(tlsModes, mode) ? tlsModes[mode] : undefined;
  if (tls === undefined)
    throw new ConnectConfigError(
      'sslmode in connection.url must be disable, prefer, require, verify-ca or verify-full.',
    );
  const database = decoded(url.pathname.slice(1));
  // PostgreSQL's default is the name of the user.
  if (database === '' && system === 'mysql')
    throw new ConnectConfigError(`connection.url names no database. ${example}`);
  return {
    system,
    host: url.hostname.replace(/^\[|\]$/g, ''),
    port: url.port === '' ? { postgres: 5432, mysql: 3306 }[system] : Number(url.port),
    user: parameters.get('user') ?? decoded(url.username),
    password: parameters.get('password') ?? decoded(url.password),
    database,
    tls: mode === 'true' && parameters.get('verifyservercertificate') === 'false' ? 'require' : tls,
    ...(parameters.has('currentschema') && { searchPath: parameters.get('currentschema') }),
  };
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    throw new ConnectConfigError('connection.url has a % that begins no escape. Write it as %25.');
  }
}
