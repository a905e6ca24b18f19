/** A graph as a Mermaid flowchart. */
import type { Graph, Node, TopicRef } from './graph.ts';
import { Plan } from './plan.ts';

export function describeGraph(graph: Graph): string {
  const { stages, globals } = new Plan(graph, '');
  const ids = new Map<string, string>();
  const lines = ['flowchart TD'];
  const shape = (text: string, open: string, close: string): string => {
    const known = ids.get(open + text);
    if (known !== undefined) return known;
    const id = `d${ids.size}`;
    ids.set(open + text, id);
    lines.push(`  ${id}${open}"${text}"${close}`);
    return id;
  };
  const topic = ({ name, isInternal }: TopicRef): string =>
    shape(isInternal ? `${name}-repartition` : name, '[/', '/]');
  const idOf = (node: Node): string => `n${graph.nodes.indexOf(node)}`;
  const edges: string[] = [];
  for (const { index, nodes } of stages) {
    const boxes = nodes.map((node) => `    ${idOf(node)}["${node.label.replaceAll('"', '#quot;')}"]`);
    lines.push(`  subgraph stage${index}["stage ${index}"]`, ...boxes, '  end');
  }
  for (const source of graph.sources) edges.push(`${topic(source.topic)} --> ${idOf(source.node)}`);
  for (const node of graph.nodes) {
    for (const next of [...node.children, ...node.sides]) edges.push(`${idOf(node)} --> ${idOf(next)}`);
    for (const read of node.reads) edges.push(`${idOf(read)} -.-> ${idOf(node)}`);
    for (const { name } of node.stores) edges.push(`${idOf(node)} -.- ${shape(name, '[(', ')]')}`);
    if (node.sink !== undefined) edges.push(`${idOf(node)} --> ${topic(node.sink)}`);
  }
  for (const { name } of globals) edges.push(`${topic({ name, isInternal: false })} --> ${shape(name, '[(', ')]')}`);
  return [...lines, ...edges.map((edge) => `  ${edge}`), ''].join('\n');
}
