/** The files that a schema can import without a reference, as in Confluent's registry. */
import type { DescFile } from '@bufbuild/protobuf';
import * as wkt from '@bufbuild/protobuf/wkt';

export const wellKnownFiles: ReadonlyMap<string, DescFile> = new Map(
  [
    wkt.file_google_protobuf_any,
    wkt.file_google_protobuf_api,
    wkt.file_google_protobuf_cpp_features,
    wkt.file_google_protobuf_descriptor,
    wkt.file_google_protobuf_duration,
    wkt.file_google_protobuf_empty,
    wkt.file_google_protobuf_field_mask,
    wkt.file_google_protobuf_go_features,
    wkt.file_google_protobuf_java_features,
    wkt.file_google_protobuf_source_context,
    wkt.file_google_protobuf_struct,
    wkt.file_google_protobuf_timestamp,
    wkt.file_google_protobuf_type,
    wkt.file_google_protobuf_wrappers,
  ].map((file) => [file.proto.name, file]),
);

/** A message whose fields are numbered from 1. */
const message = (name: string, ...fields: string[]): string =>
  `message ${name} { ${fields.map((field, index) => `${field} = ${index + 1};`).join(' ')} }`;

/** An enum whose values are numbered from 0. */
const enumeration = (name: string, values: string): string =>
  `enum ${name} { ${values
    .split(' ')
    .map((value, index) => `${value} = ${index};`)
    .join(' ')} }`;

const all = (type: string, names: string): string[] => names.split(' ').map((name) => `${type} ${name}`);
const importing = (name: string): string => `import "google/protobuf/${name}.proto";`;
const meta = (kind: string, field: string): string =>
  `extend google.protobuf.${kind}Options { Meta ${field}_meta = 1088; }`;

const declarations = new Map<string, readonly string[]>(
  Object.entries({
    'confluent/meta.proto': [
      importing('descriptor'),
      message('Meta', 'string doc', 'map<string, string> params', 'repeated string tags', 'repeated Rule rules'),
      message('Rule', ...all('string', 'name doc expr sql')),
      meta('File', 'file'),
      meta('Message', 'message'),
      meta('Field', 'field'),
      meta('Enum', 'enum'),
      meta('EnumValue', 'enum_value'),
    ],
    'confluent/type/decimal.proto': [message('Decimal', 'bytes value', 'uint32 precision', 'int32 scale')],
    'confluent/type/variant.proto': [message('Variant', 'bytes metadata', 'bytes value')],
    'google/type/calendar_period.proto': [
      enumeration('CalendarPeriod', 'CALENDAR_PERIOD_UNSPECIFIED DAY WEEK FORTNIGHT MONTH QUARTER HALF YEAR'),
    ],
    'google/type/color.proto': [
      importing('wrappers'),
      message('Color', ...all('float', 'red green blue'), 'google.protobuf.FloatValue alpha'),
    ],
    'google/type/date.proto': [message('Date', ...all('int32', 'year month day'))],
    'google/type/datetime.proto': [
      importing('duration'),
      'message DateTime { int32 year = 1; int32 month = 2; int32 day = 3; int32 hours = 4; int32 minutes = 5;',
      'int32 seconds = 6; int32 nanos = 7;',
      'oneof time_offset { google.protobuf.Duration utc_offset = 8; TimeZone time_zone = 9; } }',
      message('TimeZone', 'string id', 'string version'),
    ],
    'google/type/dayofweek.proto': [
      enumeration('DayOfWeek', 'DAY_OF_WEEK_UNSPECIFIED MONDAY TUESDAY WEDNESDAY THURSDAY FRIDAY SATURDAY SUNDAY'),
    ],
    'google/type/decimal.proto': [message('Decimal', 'string value')],
    'google/type/expr.proto': [message('Expr', ...all('string', 'expression title description location'))],
    'google/type/fraction.proto': [message('Fraction', 'int64 numerator', 'int64 denominator')],
    'google/type/interval.proto': [
      importing('timestamp'),
      message('Interval', ...all('google.protobuf.Timestamp', 'start_time end_time')),
    ],
    'google/type/latlng.proto': [message('LatLng', 'double latitude', 'double longitude')],
    'google/type/money.proto': [message('Money', 'string currency_code', 'int64 units', 'int32 nanos')],
    'google/type/month.proto': [
      enumeration(
        'Month',
        'MONTH_UNSPECIFIED JANUARY FEBRUARY MARCH APRIL MAY JUNE JULY AUGUST SEPTEMBER OCTOBER NOVEMBER DECEMBER',
      ),
    ],
    'google/type/phone_number.proto': [
      `message PhoneNumber { ${message('ShortCode', 'string region_code', 'string number')}`,
      'oneof kind { string e164_number = 1; ShortCode short_code = 2; } string extension = 3; }',
    ],
    'google/type/postal_address.proto': [
      message(
        'PostalAddress',
        'int32 revision',
        ...all('string', 'region_code language_code postal_code sorting_code administrative_area locality sublocality'),
        ...all('repeated string', 'address_lines recipients'),
        'string organization',
      ),
    ],
    'google/type/quaternion.proto': [message('Quaternion', ...all('double', 'x y z w'))],
    'google/type/timeofday.proto': [message('TimeOfDay', ...all('int32', 'hours minutes seconds nanos'))],
  }),
);

export const builtInPaths: readonly string[] = [...wellKnownFiles.keys(), ...declarations.keys()];

/** The text of a built-in file other than the well-known ones. Its package is its directory. */
export function builtInText(path: string): string | undefined {
  const lines = declarations.get(path);
  if (lines === undefined) return undefined;
  return [`syntax = "proto3"; package ${path.split('/').slice(0, -1).join('.')};`, ...lines].join('\n');
}
