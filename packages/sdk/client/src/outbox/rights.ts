import { OttlaClientError } from '@ottla/client-core';
import { clusterName } from './options.ts';

const grant = `ottla acl grant USER --operation read,write,create,delete --topic ${clusterName} --transactional-id ${clusterName} --lock ${clusterName} --key /${clusterName}/ --prefix`;

/** An outbox needs rights on four kinds of resources. The advice lists all, so that the user does not meet them one by one. */
export function withRightsAdvice(error: unknown): unknown {
  const isDenied = error instanceof OttlaClientError && /AUTHORIZATION_FAILED$/.test(error.kafkaError ?? '');
  if (isDenied && !error.message.includes(grant)) error.message += `; an outbox needs these rights: ${grant}`;
  return error;
}
