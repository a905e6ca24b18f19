/**
 * Records which *protections* a node has: logins, TLS and enforced ACLs. Once all nodes have reported one, the cluster requires it, and a
 * node without it does not serve. If one report were enough, trying ACLs on one node would keep all others from restarting.
 */
import { ErrorCode, outcome, type ProtocolOutcome, success } from '@ottla/base';
import { integer, list, type TypeOf, text, variant } from '../checks.ts';
import { levelProblem } from '../features/levels.ts';
import type { MetadataImage } from '../image.ts';
import { accepted, type Plan, unchanged } from '../plan-context.ts';

export const ReportProtections = variant('reportProtections', {
  nodeId: integer(),
  names: list(text()),
  /** The protections that the operator has given up. */
  dropped: list(text()),
  /** The members of the quorum. The image knows only brokers, and only after their first start. */
  members: list(integer()),
});
export type ReportProtections = TypeOf<typeof ReportProtections>;

/** The metadata records for a report; none if it changes nothing. */
export function planReportProtections(image: MetadataImage, report: ReportProtections): Plan {
  const problem = levelProblem(image, 'protections') ?? reportProblem(report);
  if (problem !== undefined) return unchanged(problem);
  const { nodeId, names, dropped } = report;
  const before = image.cluster.protections ?? { required: [], nodes: [] };
  const reported = new Map(before.nodes.map((node) => [node.nodeId, node.names]));
  const isRepeated = (reported.get(nodeId) ?? []).join() === names.join();
  reported.set(nodeId, names);
  const members = [...new Set([nodeId, ...report.members, ...image.brokers.keys()])].sort((a, b) => a - b);
  const nodes = members.map((id) => ({ nodeId: id, names: reported.get(id) ?? [] }));
  const common = names.filter((name) => nodes.every((node) => node.names.includes(name)));
  const required = [...new Set([...before.required.filter((name) => !dropped.includes(name)), ...common])].sort();
  if (isRepeated && required.join() === before.required.join()) return unchanged(success);
  const protections = { required, nodes: nodes.filter((node) => node.names.length > 0) };
  return accepted([{ kind: 'protectionsSet', protections }]);
}

function reportProblem({ nodeId, names }: ReportProtections): ProtocolOutcome | undefined {
  return nodeId >= 0 && names.every((name) => /^[\w.-]+$/.test(name))
    ? undefined
    : outcome(ErrorCode.INVALID_REQUEST, 'A report of protections has a node id, and names such as kafka.login.');
}
