/** The page with the right that each request needs. */
import { grpcRules, kafkaRules, type RequestRules } from '@ottla/broker';
import { httpRules } from '@ottla/http';
import { page, table } from './markdown.ts';

export function rightsDocument(): string {
  return page(
    'Rights of requests',
    'The operations that a user must be allowed on the resources that a request names, if the node enforces ACLs. `read`, `write`, `delete` and `alter` include `describe`, and `alterConfigs` includes `describeConfigs`. A refusal is the same whether or not a resource of that name exists. A listing is never refused, and omits the resources without the right. Every client that has logged in learns the id of the cluster and the addresses of its brokers.',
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
  return table(['request', 'rights', 'note'], rows);
}
