/** Counts the sales of each country. `capture.yaml` publishes the changes of the table `sales`, and `sink.yaml` stores the counts. */
import type { Client } from 'ottla';
import { jsonTopic, Streams, Topology } from 'ottla/streams';

/** Resolves when the client is closed. */
export function runReport(client: Client, stateDirectory: string): Promise<void> {
  const topology = new Topology();
  topology
    .table(jsonTopic<{ after: { country: string } | null }>('shop.public.sales'))
    .mapValues(({ after }) => after)
    .groupBy((_id, { country }) => [country, 1])
    .count('by-country')
    .toStream({ coalesce: true })
    .mapValues((sales) => ({ sales }))
    .to('shop.report');
  return new Streams(topology, { client, applicationId: 'shop-report', stateDirectory, standbys: 1 }).run();
}
