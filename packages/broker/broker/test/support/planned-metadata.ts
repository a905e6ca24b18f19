/** What a service needs to be tested without a node: metadata that commits at once, and an admission that enforces its ACLs. */
import { Admission, Authorizer, type RequestRight } from '@ottla/admission';
import { ErrorCode, outcome } from '@ottla/base';
import { AuditLog, type Caller } from '@ottla/login';
import {
  AclOperation,
  AclPattern,
  AclPermission,
  AclResourceType,
  type MetadataAccess,
  type MetadataCommand,
  type MetadataImage,
  type ReplyTo,
} from '@ottla/metadata-core';
import { createRecordingLogger, createRecordingMetrics, VirtualTime } from '@ottla/testing';
import { clusterOf, run } from '../../../../metadata/metadata-core/test/cluster-of-tests.ts';
import { noLogins } from './no-logins.ts';

const callerNamed = (name: string): Caller => ({
  principal: { kind: 'user', name },
  clientId: undefined,
  host: '10.0.0.1',
  listener: 'grpc',
});

/** A super user. */
export const root: Caller = callerNamed('root');
/** Has only the rights of `grant`. */
export const ann: Caller = callerNamed('ann');

export class PlannedMetadata {
  readonly time = new VirtualTime();
  readonly #logger = createRecordingLogger();
  readonly admission = new Admission({
    ...noLogins(this.time),
    audit: new AuditLog({ clock: this.time.clock, timers: this.time.timers, logger: this.#logger }, true),
    authorizer: new Authorizer({
      isEnforced: true,
      superUsers: new Set(['root']),
      allowsWithoutAcls: false,
      refused: () => undefined,
    }),
    quotas: { clock: this.time.clock, metrics: createRecordingMetrics(), samples: 11, sampleMs: 1000 },
    connectionsMax: 1,
    connectionsPerAddressMax: 1,
    requestMemoryBytes: 1000,
    readAheadMemoryBytes: 1000,
    responseMemoryBytes: 1000,
    pendingWrites: { bytes: 0, whenAtMost: () => undefined },
    pendingWriteBytesMax: 1000,
  });
  /** Of a cluster with one broker. */
  image: MetadataImage = clusterOf([undefined]);
  hasLeader = true;
  /** Runs when a command of the service arrives, before it is planned. There, a test acts as another node. */
  beforeSubmit: () => void = () => undefined;
  /** Has only the methods that change and read the image. */
  readonly access = {
    image: () => this.image,
    caughtUp: async () => this.hasLeader,
    submit: async (command: MetadataCommand) => {
      this.beforeSubmit();
      if (!this.hasLeader) return { kind: 'unknown', outcome: outcome(ErrorCode.REQUEST_TIMED_OUT) };
      return { kind: 'committed', reply: this.commit(command), position: 0 };
    },
  } as MetadataAccess;

  constructor() {
    this.admission.authorizer.follow({ acls: [] }, this.image);
  }

  /** The actions in the audit log. */
  get audited(): unknown[] {
    return this.#logger.events.map(({ fields }) => fields['action']);
  }

  commit<Command extends MetadataCommand>(command: Command): ReplyTo<Command> {
    const { image, reply } = run(this.image, command);
    this.admission.authorizer.follow({ acls: this.image.acls.changesTo(image.acls) }, image);
    this.image = image;
    return reply;
  }

  /** Gives Ann a right on the resource of that name. */
  grant(right: RequestRight, resourceName: string): void {
    const [operation, kind] = right.split(' ') as [keyof typeof AclOperation, keyof typeof AclResourceType];
    const acl = {
      resourceType: AclResourceType[kind],
      resourceName,
      pattern: AclPattern.literal,
      principal: 'User:ann',
      host: '*',
      operation: AclOperation[operation],
      permission: AclPermission.allow,
    };
    this.commit({ kind: 'createAcls', acls: [acl] });
  }
}
