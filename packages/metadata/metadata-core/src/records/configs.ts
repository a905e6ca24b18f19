/** The records of configs and quotas. */
import * as check from '../checks.ts';
import {
  converted,
  type Field,
  flag,
  memberOf,
  recordKind,
  struct,
  text,
  textOrUndefined,
} from '../encoding/fields.ts';
import { RecordFormatError } from '../encoding/record-format-error.ts';
import { type ConfigResource, ConfigResourceType } from '../state/config-resource.ts';
import type { QuotaEntity, QuotaPart } from '../state/quota-entity.ts';

export const configKinds = {
  /** Sets one config value of a resource; undefined deletes it. */
  configSet: recordKind(8, {
    resource: struct<ConfigResource>({
      type: memberOf(1, ConfigResourceType, 'A config record is about a kind of resource'),
      name: text(2),
    }),
    name: text(3),
    value: textOrUndefined(4),
  }),

  /** Sets one quota of an entity; undefined deletes it. */
  quotaSet: recordKind(11, {
    entity: struct<QuotaEntity>({ user: quotaPart(1, 2), clientId: quotaPart(3, 4) }),
    name: text(5),
    value: quotaValue(6),
  }),
};

/** A name, undefined, or null for the default. Null is stored as a flag. */
function quotaPart(defaultTag: number, nameTag: number): Field<QuotaPart> {
  return converted(
    check.orUndefined(check.orNull(check.text())),
    struct<{ isDefault: boolean; name: string | undefined }>({
      isDefault: flag(defaultTag),
      name: textOrUndefined(nameTag),
    }),
    {
      store: (part) => ({ isDefault: part === null, name: part ?? undefined }),
      load: ({ isDefault, name }) => (isDefault ? null : name),
    },
  );
}

/** A quota may be a fraction. It is stored as its shortest decimal string, which parses to the same number. */
function quotaValue(tag: number): Field<number | undefined> {
  return converted(check.orUndefined(check.double()), textOrUndefined(tag), {
    store: (value) => value?.toString(),
    load(decimal) {
      if (decimal === undefined) return undefined;
      const value = Number(decimal);
      if (decimal.trim() === '' || !Number.isFinite(value))
        throw new RecordFormatError('damaged', 'A quota in a metadata record is not a number.');
      return value;
    },
  });
}
