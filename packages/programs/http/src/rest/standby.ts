/**
 * The REST operations for a site, which is one of two paired clusters: a primary or its standby. The only change with a route is the
 * planned switch. The others discard data or carry secrets, and are left to the command line and the admin SDK.
 */

import { checkStandby, type StandbyStatus } from '@ottla/admin';
import type { RestResponse } from './generated/rest-types.ts';
import { choice, flag, integer, list, members, type Operation, type Shape, text } from './operation.ts';

const phases = [
  'unpaired',
  'primary',
  'closing',
  'replaced',
  'returning',
  'following',
  'promoting',
  'drillStarting',
  'drill',
  'drillEnding',
] satisfies StandbyStatus['phase'][];

const site: Shape = members({
  clusterId: text(),
  phase: choice(phases, '`primary` and `drill` are open to clients, and `following` is a standby at rest.'),
  era: integer('The number of switches and promotions.'),
  otherClusterId: text('Empty if this site is not paired.'),
  otherAddresses: text('The gRPC addresses of the other site.'),
  'otherPhase?': choice(phases, 'Missing if the other site does not respond.'),
  'pointAgeMs?': integer("The age of the standby's newest point. A disaster loses later writes."),
  'pointTakenAtMs?': integer("The time of this site's point. On a primary, that is the point of its promotion."),
  incomplete: list(text(), "The topics, or `(metadata)`, that do not fit this site's point."),
  remainingOffsets: integer('The offsets that are missing for the next point.'),
  problems: list(text()),
  isStopped: flag('Whether the standby has stopped because its primary has gone backwards.'),
  findings: list(
    members({ level: choice(['ok', 'warning', 'problem']), found: text(), 'remedy?': text() }),
    'The findings of `ottla doctor` about the two sites.',
  ),
  setAsideRecords: integer('The records that this site has set aside in this era.'),
  setAsideFiles: list(
    members({
      nodeId: integer(),
      path: text(),
      'topic?': text('It and the numbers are missing for metadata, and for the files of earlier eras.'),
      'partition?': integer(),
      'startOffset?': integer(),
      'endOffset?': integer(),
      'records?': integer(),
    }),
    'The files in `logs/set-aside` that nobody has removed yet.',
  ),
  keptPaths: list(
    members({ nodeId: integer(), path: text() }),
    'What else the brokers keep until you delete it, such as `metadata.before-recovery`.',
  ),
  unreportedNodeIds: list(integer(), 'The brokers that have not reported their files.'),
});

export const standbyOperations: readonly Operation[] = [
  {
    id: 'describeStandby',
    method: 'get',
    path: '/standby',
    rights: ['describe cluster'],
    summary: 'Describes this site and its pair, as `ottla standby status` does.',
    response: site,
    run: async ({ c }) => siteOf(await c.var.clients.admin.standby.status()),
  },
  {
    id: 'switchSites',
    method: 'post',
    path: '/standby/switch',
    rights: ['alter cluster'],
    summary:
      'Makes this standby the primary without losing a write, as `ottla standby switch` does. Responds when this site is open.',
    response: site,
    run: async ({ c }) => siteOf(await c.var.clients.admin.standby.switchOver()),
  },
];

function siteOf(status: StandbyStatus): RestResponse<'describeStandby'> {
  const { setAside, setAsideFiles, settings: _settings, tieredTopics: _tieredTopics, ...shown } = status;
  const ranges = new Map(setAside.map((range) => [`${range.nodeId} ${range.path}`, range]));
  return {
    ...shown,
    findings: checkStandby(status).map(({ level, found, remedy }) => ({ level, found, remedy })),
    setAsideFiles: setAsideFiles.map((file) => ranges.get(`${file.nodeId} ${file.path}`) ?? file),
  };
}
