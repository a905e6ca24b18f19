import { classNameOf } from '@ottla/base';
import { defaultClientPlatform } from '../main.ts';
import { isFirstWarning } from '../unknown-options.ts';

/** Warns once for each class. A serializer belongs to no client, so it has only the default logger. */
export function warnOfEmptyValue(instance: object): void {
  const { logger } = defaultClientPlatform();
  if (!isFirstWarning(logger, `empty ${classNameOf(instance)}`)) return;
  logger.warn('client.value.empty', {
    class: classNameOf(instance),
    advice:
      'this object shows its serializer no data, so it is stored empty; pass a plain object, or add toJSON for JSON, or a getter for each field of an Avro or Protobuf schema',
  });
}
