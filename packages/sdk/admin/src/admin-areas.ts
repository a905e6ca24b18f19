import type { AdminParts } from './admin-parts.ts';

/**
 * The areas of `Admin` that have an object of their own, such as `admin.users`.
 *
 * @inline
 */
export class AdminAreas {
  /** Moves of replicas with throttle and progress: rebalance, decommission, replacement, replication factor. */
  readonly moves: AdminParts['moves'];
  /** The automatic moves of replicas: status, pause and mode. */
  readonly balancer: AdminParts['balancer'];
  /** Lists, describes and aborts transactions. */
  readonly transactions: AdminParts['transactions'];
  /** Creates, lists and deletes users, and changes their passwords. */
  readonly users: AdminParts['users'];
  /** Lists, creates and deletes ACLs, and explains decisions. */
  readonly acls: AdminParts['acls'];
  /** The history of throughput and lag, and the examination of one node. */
  readonly nodes: AdminParts['nodes'];
  /** Lists, pauses and redrives queues. */
  readonly queues: AdminParts['queues'];
  /** Sets, lists and deletes schedules. */
  readonly schedules: AdminParts['schedules'];
  /** Tiered storage and the backup. */
  readonly storage: AdminParts['storage'];
  /** Links that copy topics from Kafka or another Ottla. */
  readonly mirrors: AdminParts['mirrors'];
  /** The standby cluster, a copy of the whole cluster at another site. */
  readonly standby: AdminParts['standby'];
  /** What depends on a topic, and what an operation would do to it. */
  readonly uses: AdminParts['uses'];

  constructor(parts: AdminParts) {
    this.balancer = parts.balancer;
    this.acls = parts.acls;
    this.nodes = parts.nodes;
    this.queues = parts.queues;
    this.schedules = parts.schedules;
    this.storage = parts.storage;
    this.mirrors = parts.mirrors;
    this.standby = parts.standby;
    this.uses = parts.uses;
    this.users = parts.users;
    this.transactions = parts.transactions;
    this.moves = parts.moves;
  }
}
