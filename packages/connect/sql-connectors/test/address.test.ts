import { expect, test } from 'vitest';
import { addressOfUrl } from '../src/address.ts';

test('a URL of JDBC or libpq gives the address', () => {
  expect(addressOfUrl('jdbc:mariadb://db/shop?user=ann&sslMode=VERIFY_IDENTITY')).toMatchObject({
    ...{ system: 'mysql', host: 'db', port: 3306, user: 'ann', database: 'shop', tls: 'verify-full' },
  });
  expect(addressOfUrl('postgres://ann:p%40ss@[::1]:6432/my%20shop')).toEqual({
    ...{
      system: 'postgres',
      host: '::1',
      port: 6432,
      user: 'ann',
      password: 'p@ss',
      database: 'my shop',
      tls: 'prefer',
    },
  });
});

test("the usual parameters of Java's drivers are taken", () => {
  const mysql =
    'jdbc:mysql://db/shop?useSSL=true&verifyServerCertificate=false&serverTimezone=UTC&allowPublicKeyRetrieval=true';

  expect(addressOfUrl(mysql).tls).toBe('require');
  expect(addressOfUrl('jdbc:postgresql://db/?currentSchema=sales&connectTimeout=5')).toMatchObject({
    database: '',
    searchPath: 'sales',
  });
});

test.each([
  ['jdbc:oracle:thin:ann/secret@db', /no URL of PostgreSQL/],
  ['mysql://ann:secret@db', /names no database/],
  ['postgres://ann:secret%@db/shop', /%25/],
  ['postgres://ann:secret@db/shop?sslkey=/etc/key', /sslkey/],
  ['mysql://ann:secret@db/shop?serverTimezone=Asia/Tokyo', /serverTimezone/],
  ['mysql://ann:secret@db/shop?sslmode=maybe', /verify-full/],
])('%s is refused without its password', (url, message) => {
  expect(() => addressOfUrl(url)).toThrow(message);
  expect(() => addressOfUrl(url)).not.toThrow(/secret/);
});
