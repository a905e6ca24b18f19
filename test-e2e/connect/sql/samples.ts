/** For each common column type, two values in SQL: a usual one and an extreme one. */
import type { Server } from './servers.ts';

type Sample = readonly [type: string, usual: string, extreme: string];

const postgres: readonly Sample[] = [
  ['boolean', 'true', 'false'],
  ['smallint', '7', '-32768'],
  ['integer', '7', '2147483647'],
  ['bigint', '7', '-9223372036854775808'],
  ['real', '0.1', '3.4028235e38'],
  ['double precision', '0.1', '1.7976931348623157e308'],
  ['numeric(30,4)', '12.3', '-99999999999999999999999999.9999'],
  ['numeric', '12.30', '-0.000000000000000000000000000000001'],
  ['text', "'plain'", "E'\\\\N\\t\\n\\r\\\\. '' \" ü 🦦'"],
  ['varchar(10)', "'short'", "''"],
  ['char(4)', "'ab'", "'NULL'"],
  ['bytea', "'\\x00ff5c'", "''"],
  ['date', "'2024-02-29'", "'1582-10-04'"],
  ['time', "'13:05:59.25'", "'23:59:59.999999'"],
  ['time(3)', "'13:05:59.25'", "'00:00:00'"],
  ['timetz', "'13:05:59.25+00'", "'00:00:00+00'"],
  ['timestamp', "'2024-02-29 13:05:59.123456'", "'9999-12-31 23:59:59.999999'"],
  ['timestamp(3)', "'2024-02-29 13:05:59.123'", "'1969-12-31 23:59:59.999'"],
  ['timestamptz', "'2024-02-29 13:05:59.12+05:30'", "'infinity'"],
  ['interval', "'04:05:06.789'", "'-00:00:00.000001'"],
  ['uuid', "'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'", "'00000000-0000-0000-0000-000000000000'"],
  ['json', `'{"a": [1, null]}'`, "'null'"],
  ['jsonb', `'{"a": 9007199254740993}'`, `'"\\\\"'`],
  ['inet', "'10.0.0.1'", "'::1'"],
  ['bit(10)', "'0100000001'", "'1111111111'"],
  ['int4range', "'[1,5)'", "'empty'"],
  ['integer[]', "'{1,NULL,3}'", "'{}'"],
  ['text[]', "'{a,b}'", `array['NULL', null, '', 'a,"b\\}']`],
  ['timestamp[]', `'{"2024-02-29 13:05:59"}'`, "'{NULL}'"],
  ['SCHEMA.mood', "'glad'", "'sad'"],
];

/** Debezium leaves these out, or has them otherwise. */
const postgresOnlyOurs: readonly Sample[] = [
  ['double precision', "'NaN'", "'-Infinity'"],
  ['date', "'0044-03-15 BC'", "'infinity'"],
  ['timestamp', "'-infinity'", "'0044-03-15 12:00:00.5 BC'"],
  ['timestamptz', "'12000-01-01 00:00:00+00'", "'0044-03-15 12:00:00.5+00 BC'"],
  ['money', '1234.5', '-0.01'],
  ['point', "'(1,2)'", "'(-0.5,1e10)'"],
  ['integer[][]', "'{{1,2},{3,4}}'", "'{}'"],
  ['bytea[]', "array['\\x00'::bytea]", "'{}'"],
  ['SCHEMA.positive', '1', '2147483647'],
];

const mysql: readonly Sample[] = [
  ['tinyint', '7', '-128'],
  ['tinyint unsigned', '7', '255'],
  ['smallint unsigned', '7', '65535'],
  ['mediumint', '7', '-8388608'],
  ['int', '7', '-2147483648'],
  ['int unsigned', '7', '4294967295'],
  ['bigint', '7', '-9223372036854775808'],
  ['bigint unsigned', '7', '9223372036854775807'],
  ['float', '0.5', '-1024.25'],
  ['double', '0.1', '1.7976931348623157e308'],
  ['decimal(30,4)', '12.3', '-99999999999999999999999999.9999'],
  ['varchar(40)', "'plain'", "'\\\\N\\t\\n\\0 '' \" ? ü 🦦'"],
  ['varchar(10) character set latin1', "'grün'", "'€'"],
  ['char(4)', "'ab'", "''"],
  ['text', "'long'", "repeat('ü', 20000)"],
  ['varbinary(8)', "x'00ff5c'", "''"],
  ['binary(4)', "x'01020304'", "x'01'"],
  ['blob', "x'00ff'", "x'80'"],
  ['date', "'2024-02-29'", "'9999-12-31'"],
  ['time(6)', "'13:05:59.25'", "'838:59:58.999999'"],
  ['datetime', "'2024-02-29 13:05:59'", "'1969-12-31 23:59:59'"],
  ['datetime(6)', "'2024-02-29 13:05:59.123456'", "'9999-12-31 23:59:59.999999'"],
  ['timestamp(3) null', "'2024-02-29 13:05:59.12'", "'2038-01-18 03:14:07'"],
  ['year', '2024', '1901'],
  ["enum('glad','sad')", "'glad'", "'sad'"],
  ["set('a','b','c')", "'a,c'", "''"],
  ['bit(1)', '1', '0'],
  ['bit(10)', "b'0100000001'", "b'1111111111'"],
  ['json', `'{"a": [1, null]}'`, `'{"a": 9007199254740993}'`],
];

const mysqlOnlyOurs: readonly Sample[] = [
  ['float', '0.1', '3.4028234e38'],
  ['time(2)', "'-00:00:00.01'", "'-838:59:59'"],
  ['time(6)', "'-01:00:59.5'", "'-00:01:00'"],
  ['time', "'-01:00:00'", "'-00:00:01'"],
  ['year', '0', '2155'],
];

const mariadbOnlyOurs: readonly Sample[] = [
  ['uuid', "'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'", "'123e4567-e89b-12d3-a456-426655440000'"],
  ['inet6', "'2001:db8::ff00:42:8329'", "'::ffff:10.0.0.1'"],
];

/** The statements for the table `SCHEMA.samples`, whose column `cN` has the sample N. */
export class Samples {
  readonly #samples: readonly Sample[];
  readonly #server: Server;

  constructor(server: Server, withOnlyOurs: boolean) {
    const [common, ours] = server.isPostgres ? [postgres, postgresOnlyOurs] : [mysql, mysqlOnlyOurs];
    this.#samples = withOnlyOurs
      ? [...common, ...ours, ...(server.system === 'mariadb' ? mariadbOnlyOurs : [])]
      : common;
    this.#server = server;
  }

  create(schema: string): string {
    const types =
      "create type SCHEMA.mood as enum ('glad', 'sad'); create domain SCHEMA.positive as int check (value > 0);";
    const columns = this.#samples.map(([type], index) => `c${index} ${type}`).join();
    const table = `create table SCHEMA.samples (id int primary key, ${columns})`;
    return ((this.#server.isPostgres ? types : '') + table).replaceAll('SCHEMA', schema);
  }

  /** Three rows from this id on: the usual values, the extreme ones, and nulls. */
  insert(schema: string, id: number): string {
    const rows = [1, 2, 3].map(
      (position, index) => `(${id + index}, ${this.#samples.map((one) => one[position] ?? 'null').join()})`,
    );
    return `insert into ${schema}.samples values ${rows.join()}`;
  }

  /** Gives a row the extreme values. */
  update(schema: string, id: number): string {
    return `update ${schema}.samples set ${this.#samples.map((one, index) => `c${index} = ${one[2]}`).join()} where id = ${id}`;
  }

  typeOf(column: string): string {
    return this.#samples[Number(column.slice(1))]?.[0] ?? column;
  }
}
