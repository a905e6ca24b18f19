/** The mirrors of other clusters: their lag, their problems, and what they do not copy. */

import type { ReactNode } from 'react';
import { useApi } from '../api.ts';
import type { RestResponse } from '../rest-types.ts';
import { count, duration, sentence, size, unknown } from '../text/format.ts';
import { Card, Facts, NameLink, Page } from '../ui/page.tsx';
import { Badge, Empty, Loaded, type Tone } from '../ui/states.tsx';
import { List } from '../ui/table.tsx';

type Copy = MirrorRow | MirrorRow['topics'][number];

type MirrorRow = RestResponse<'listMirrors'>['links'][number];

const tones: Readonly<Record<string, Tone>> = {
  mirroring: 'good',
  promoting: 'accent',
  paused: 'warning',
  failing: 'bad',
};

const stateBadge = ({ state }: Copy): ReactNode => <Badge tone={tones[state] ?? 'neutral'}>{state}</Badge>;

const useMirrors = (): ReturnType<typeof useApi<RestResponse<'listMirrors'>>> => useApi('api/v1/mirrors');

export function MirrorsPage(): ReactNode {
  return (
    <Page title="Mirrors">
      <Loaded query={useMirrors()}>
        {({ links }) => (
          <Card>
            <List
              noun="mirrors"
              rows={links}
              textOf={({ name, source }) => `${name} ${source}`}
              keyOf={({ name }) => name}
              hint='A mirror copies topics from Kafka or another Ottla. Create one with "ottla mirror create".'
              columns={[
                ['Mirror', ({ name }) => <NameLink to="mirrors" name={name} />],
                ['Source', ({ source }) => source, 'wide'],
                ['State', stateBadge],
                ['Problems', (mirror) => count(problemsOf(mirror)), 'number'],
                ['Topics', ({ topics }) => count(topics.length), 'number'],
                ['Lag', ({ lagRecords }) => count(lagRecords), 'number'],
                ['Behind', ({ lagMs }) => duration(lagMs), 'number'],
              ]}
            />
          </Card>
        )}
      </Loaded>
    </Page>
  );
}

function problemsOf({ notices, topics }: MirrorRow): number {
  return notices.filter(({ blocks }) => blocks).length + topics.filter(({ state }) => state === 'failing').length;
}

export function MirrorPage({ name }: { readonly name: string }): ReactNode {
  const query = useMirrors();
  const mirror = query.data?.links.find((one) => one.name === name);
  return (
    <Page title={name} parent={['Mirrors', 'mirrors']} badge={mirror && stateBadge(mirror)}>
      <Loaded query={query}>
        {() => (mirror === undefined ? <Empty title="No such mirror" /> : <Details {...mirror} />)}
      </Loaded>
    </Page>
  );
}

function Details(mirror: MirrorRow): ReactNode {
  const { options, syncedAgoMs, notices } = mirror;
  return (
    <>
      <Facts
        of={{
          Source: mirror.source,
          'Lag in records': count(mirror.lagRecords),
          Behind: duration(mirror.lagMs),
          'Rate limit': options.bytesPerSecond === 0 ? 'none' : `${size(options.bytesPerSecond)}/s`,
          'Offsets copied': syncedAgoMs === undefined ? unknown : `${duration(syncedAgoMs)} ago`,
          Groups: count(mirror.groups),
          ACLs: count(mirror.acls),
          Schemas: count(mirror.schemas),
        }}
      />
      {notices.length > 0 && (
        <Card title="Problems and notes">
          {notices.map(({ kind, message, blocks, warns }) => (
            <div key={message} className="finding">
              <Badge tone={blocks ? 'bad' : warns ? 'warning' : 'neutral'}>{kind}</Badge>
              <div>{message}</div>
            </div>
          ))}
        </Card>
      )}
      <Card title="Topics">
        <List
          noun="topics"
          rows={mirror.topics}
          textOf={({ name, state }) => `${name} ${state}`}
          keyOf={({ name }) => name}
          hint="No topic of the source matches the pattern yet."
          columns={[
            ['Topic', ({ name }) => <NameLink to="topics" name={name} />],
            ['State', stateBadge],
            [
              'Problem',
              ({ partitions }) =>
                partitions
                  .flatMap(({ problem }) => problem ?? [])
                  .slice(0, 1)
                  .map(sentence),
              'wide',
            ],
            ['Partitions', ({ partitions }) => count(partitions.length), 'number'],
            ['Lag', ({ lagRecords }) => count(lagRecords), 'number'],
            ['Behind', ({ lagMs }) => duration(lagMs), 'number'],
          ]}
        />
      </Card>
    </>
  );
}
