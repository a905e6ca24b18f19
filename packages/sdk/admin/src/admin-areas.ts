import type { AdminParts } from './admin-parts.ts';

/**
 * The areas of `Admin` that have an object of their own, such as `admin.users`.
 *
 * @inline
 */
export class AdminAreas {
  /**
   * Moves replicas, with throttling and progress reports, to rebalance, decommission or replace nodes, or change a
   * replication factor.
   */
  readonly moves: AdminParts['moves'];
  /** Shows the status of the automatic balancer, pauses it, and sets its mode. */
  readonly balancer: AdminParts['balancer'];
  /** Lists, describes and aborts transactions. */
  readonly transactions: AdminParts['transactions'];
  /** Creates, lists and deletes users, and changes their passwords. */
  readonly users: AdminParts['users'];
  /** Lists, creates and deletes ACLs, and explains decisions. */
  readonly acls: AdminParts['acls'];
  /** Reports throughput and lag history, and examines individual nodes. */
  readonly nodes: AdminParts['nodes'];
  /** Lists, pauses and redrives queues. */
  readonly queues: AdminParts['queues'];
  /** Sets, lists and deletes schedules. */
  readonly schedules: AdminParts['schedules'];
  /** Tiered storage and the backup. */
  readonly storage: AdminParts['storage'];
  /** Manages mirrors, which copy topics from Kafka or another Ottla cluster. */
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
