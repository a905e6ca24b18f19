/** The notation of the schema. The suite `kafka-definitions` compares the schema itself with Kafka's. */
import { describe, expect, test } from 'vitest';
import { type Message, parseMessage, type Versions } from '../../src/schema/notation.ts';

describe('the notation', () => {
  const parse = (fields: string): Message => parseMessage({ name: 'Example', versions: '0-4', flexible: '2+', fields });

  test('a line has a name, a type, versions and options', () => {
    const [field] = parse('rack string?1+ 0+ = null tag 3 ignorable').fields;

    expect(field).toMatchObject({ name: 'rack', type: 'string', isArray: false, default: 'null', tag: 3 });
    expect(field?.nullable).toEqual<Versions>({ min: 1, max: Infinity });
    expect(field?.ignorable).toBe(true);
  });

  test('indented lines are the fields of the line above them', () => {
    const [topics, next] = parse('topics []Topic 0+\n  name string 0+\nnext int32 0+').fields;

    expect(topics?.fields.map(({ name }) => name)).toEqual(['name']);
    expect(next?.fields).toEqual([]);
  });

  test('an invalid range is refused', () => {
    expect(() => parse('name string later')).toThrow('"later" is no range of versions');
  });
});
