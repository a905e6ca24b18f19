/** Merges the metrics of the brokers of a host into one text for Prometheus. Pure. */

export interface BrokerScrape {
  readonly id: number;
  readonly restarts: number;
  /** Undefined if the broker has not responded. */
  readonly text: string | undefined;
}

/** Each series gets the label `broker`. The format demands that all lines of a metric follow each other, with one HELP and TYPE. */
export function mergedMetrics(scrapes: readonly BrokerScrape[]): string {
  const metrics = new Map<string, string[]>();
  for (const scrape of scrapes) {
    const label = `broker="${scrape.id}"`;
    let lines: string[] = [];
    for (const line of [...supervisorLines(scrape), ...(scrape.text ?? '').split('\n')]) {
      if (line.startsWith('# HELP ')) {
        const [, , name = ''] = line.split(' ', 3);
        lines = metrics.getOrInsert(name, [line]);
      } else if (line.startsWith('# TYPE ')) lines[1] = line;
      else if (line !== '') lines.push(line.replace(/[{ ]/, (mark) => (mark === '{' ? `{${label},` : `{${label}} `)));
    }
  }
  return `${[...metrics.values()].map((lines) => lines.join('\n')).join('\n\n')}\n`;
}

function supervisorLines({ text, restarts }: BrokerScrape): readonly string[] {
  return [
    '# HELP ottla_supervisor_broker_up 1 if the process of the broker has responded to this scrape.',
    '# TYPE ottla_supervisor_broker_up gauge',
    `ottla_supervisor_broker_up ${text === undefined ? 0 : 1}`,
    '# HELP ottla_supervisor_restarts_total How often the process of the broker was started again.',
    '# TYPE ottla_supervisor_restarts_total counter',
    `ottla_supervisor_restarts_total ${restarts}`,
  ];
}
