/** The page with the permissions that each request needs. */
import { grpcRules, kafkaRules, type RequestRules } from '@ottla/broker';
import { httpRules } from '@ottla/http';
import { page, table } from './markdown.ts';

export function rightsDocument(): string {
  return page(
    'Permissions for each request',
    'If the node enforces ACLs, a user needs these permissions on the resources in a request. `read`, `write`, `delete` and `alter` include `describe`, and `alterConfigs` includes `describeConfigs`. A denied request gets the same error whether or not the resource exists. A request marked "listing" is never denied; its response omits the resources for which the user has no permission. Every client that has logged in can see the cluster id and the broker addresses.',
    '## Kafka',
    tableOf(kafkaRules),
    '## gRPC',
    'The SDKs and the `ottla` command use these calls.',
    tableOf(grpcRules),
    '## HTTP',
    'Probes and `/metrics` need no login.',
    tableOf(httpRules),
  );
}

function tableOf(rules: RequestRules): string {
  const rows = Object.entries(rules).map(([request, { rights, isListing, note = '' }]) => {
    const words = rights.map((right) => right.replace(/^(\w+) /, '`$1` on ')).join(', and ') || 'none';
    return [request, isListing ? `listing: ${words}` : words, note];
  });
  return table(['request', 'permissions', 'note'], rows);
}
