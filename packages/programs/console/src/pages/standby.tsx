/** The two sites: their roles, the age of the standby's point, and the data that this site has set aside. */

import type { ReactNode } from 'react';
import { send, useApi } from '../api.ts';
import { onCluster } from '../permissions.ts';
import type { RestResponse } from '../rest-types.ts';
import { count, duration, second, sentence, unknown } from '../text/format.ts';
import { zoned } from '../time-zone.ts';
import { Action } from '../ui/dialog.tsx';
import { Card, Facts, Page } from '../ui/page.tsx';
import { Badge, Empty, Loaded, Notice, type Tone } from '../ui/states.tsx';
import { List } from '../ui/table.tsx';

const roles = {
  unpaired: ['not paired', 'neutral'],
  primary: ['primary', 'good'],
  closing: ['closed for a switch', 'accent'],
  replaced: ['waiting for the new primary', 'accent'],
  returning: ['becoming the standby', 'accent'],
  following: ['standby', 'neutral'],
  promoting: ['being promoted', 'accent'],
  drillStarting: ['starting a drill', 'warning'],
  drill: ['in a drill', 'warning'],
  drillEnding: ['ending a drill', 'warning'],
} as const satisfies Record<string, readonly [string, Tone]>;

type Phase = keyof typeof roles;

type SetAsideFile = Site['setAsideFiles'][number];

type Site = RestResponse<'describeStandby'>;

export function StandbyPage(): ReactNode {
  const query = useApi<Site>('api/v1/standby');
  const { data } = query;
  return (
    <Page
      title="Standby"
      badge={data && <Role phase={data.phase} />}
      actions={data !== undefined && maySwitch(data) && <Switch {...data} />}
    >
      <Loaded query={query}>
        {(site) => (
          <>
            {site.phase === 'unpaired' ? (
              <Empty title="This cluster has no standby cluster">
                A standby follows the whole cluster, and takes over after a disaster. Add one with "ottla standby pair".
              </Empty>
            ) : (
              <Pair {...site} />
            )}
            {site.setAsideFiles.length > 0 && <SetAside files={site.setAsideFiles} />}
          </>
        )}
      </Loaded>
    </Page>
  );
}

function Role({ phase }: { readonly phase: Phase | undefined }): ReactNode {
  const [words, tone] = phase === undefined ? (['does not respond', 'bad'] as const) : roles[phase];
  return <Badge tone={tone}>{words}</Badge>;
}

/** The button stays while a switch runs, because its dialog waits for the result. */
function maySwitch({ phase, otherPhase, isStopped }: Site): boolean {
  if (phase === 'promoting') return otherPhase === 'replaced' || otherPhase === 'returning';
  return phase === 'following' && otherPhase !== undefined && !isStopped;
}

function Switch({ clusterId, otherClusterId }: Site): ReactNode {
  const run = async (): Promise<string> => {
    await send('POST', 'api/v1/standby/switch');
    return `Cluster ${clusterId} is the primary.`;
  };
  return (
    <Action
      label="Switch to this site"
      needs={[onCluster('alter')]}
      title={`Make ${clusterId} the primary`}
      submit="Switch"
      loss={`Cluster ${otherClusterId} stops accepting writes and becomes the standby. No acknowledged write is lost, but all locks are released.`}
      confirmWith={clusterId}
      run={run}
    >
      <p>
        SDK clients follow if they have the addresses of both sites. Kafka clients follow when you point their bootstrap
        name to this site.
      </p>
    </Action>
  );
}

function Pair(site: Site): ReactNode {
  const { phase, pointAgeMs, pointTakenAtMs, incomplete } = site;
  return (
    <>
      <Facts
        of={{
          'Age of the point': pointAgeMs === undefined ? <Badge tone="warning">no point</Badge> : duration(pointAgeMs),
          'Offsets to copy': phase === 'following' ? count(site.remainingOffsets) : unknown,
          'Changes of roles': count(site.era),
        }}
      />
      <Findings {...site} />
      <Card title="Sites">
        <Facts
          variant="lines"
          of={{
            'This site': (
              <>
                {site.clusterId} <Role phase={phase} />
              </>
            ),
            'Other site': (
              <>
                {site.otherClusterId} <Role phase={site.otherPhase} />
              </>
            ),
            'Its gRPC addresses': site.otherAddresses.replaceAll(',', ', '),
            ...(pointTakenAtMs !== undefined && {
              [zoned(phase === 'primary' ? 'Promoted at the point of' : 'Point taken at')]: second(pointTakenAtMs),
            }),
            ...(incomplete.length > 0 && { 'Incomplete in that point': incomplete.join(', ') }),
          }}
        />
      </Card>
    </>
  );
}

/** `findings` includes only the first of `problems`, so the others are added here. */
function Findings({ findings, problems }: Site): ReactNode {
  const further: Site['findings'] = problems.slice(1).map((found) => ({ level: 'problem', found }));
  const open = [...findings.filter(({ level }) => level !== 'ok'), ...further];
  return (
    <Card title="Findings">
      {open.length === 0 && <Notice tone="good">No problems and no warnings.</Notice>}
      {open.map(({ level, found, remedy }) => (
        <div key={found} className="finding">
          <Badge tone={level === 'problem' ? 'bad' : 'warning'}>{level}</Badge>
          <div>
            {sentence(found)} {remedy !== undefined && sentence(remedy)}
          </div>
        </div>
      ))}
    </Card>
  );
}

function SetAside({ files }: { readonly files: readonly SetAsideFile[] }): ReactNode {
  return (
    <Card title="Data that was set aside">
      <Notice>
        "ottla record dump FILE --json" reads a .log file on its node. A .jsonl file has the former keys, schemas,
        configs and ACLs. No node deletes these files.
      </Notice>
      <List
        noun="files"
        rows={files}
        textOf={({ nodeId, path, topic = '' }) => `${nodeId} ${path} ${topic}`}
        hint="This site has set nothing aside."
        columns={[
          ['Topic', ({ topic }) => topic ?? unknown],
          ['Partition', ({ partition }) => count(partition), 'number'],
          ['Offsets', offsetsOf, 'number'],
          ['Records', ({ records }) => count(records), 'number'],
          ['Node', ({ nodeId }) => nodeId, 'number'],
          ['File', ({ path }) => path, 'wide'],
        ]}
      />
    </Card>
  );
}

function offsetsOf({ startOffset, endOffset }: SetAsideFile): string {
  return endOffset === undefined ? unknown : `${count(startOffset)} to ${count(endOffset - 1)}`;
}
