/** Keeps this node's statistics of the last hour in memory: writes and jobs of the partitions that it leads, and the lag of its groups. */
import { type Repeater, repeat } from '@ottla/base';
import type { Caller } from '@ottla/login';
import { isInternalTopic, type MetadataAccess } from '@ottla/metadata-core';
import { failure, type Submitted } from '@ottla/partitions';
import type { DescribeHistoryRequest, DescribeHistoryResponse, JobHistory } from '@ottla/rpc';
import { historySamplesMax, historyStepMs, historyTopicsNamedMax } from '../limits.ts';
import type { ServiceContext } from '../service-context.ts';
import { RecentValues, type Sample } from './recent-values.ts';

interface HistoryContext extends ServiceContext<'admission' | 'clock' | 'timers'> {
  readonly metadata: Pick<MetadataAccess, 'image'>;
}

interface Reader {
  readonly groupId: string;
  readonly topic: string;
}

interface JobFigure extends Reader {
  readonly figure: keyof JobHistory;
}

/** One figure of a queue. The values of its partitions are added up. */
export interface JobSample extends JobFigure {
  readonly value: number;
}

interface HistorySources {
  /** The records of each topic since the last call. */
  takeWritten(): ReadonlyMap<string, number>;
  /** The jobs that have ended since the last call, and those that wait now. */
  takeJobs(): readonly JobSample[];
  /** The lag in each partition. Never rejects. */
  lags(): Promise<{ readonly lags: readonly (Reader & { readonly lag: number })[]; readonly isPartial: boolean }>;
}

export class HistoryService {
  readonly #context: HistoryContext;
  readonly #records = new RecentValues<string>();
  readonly #lags = new RecentValues<Reader>();
  readonly #jobs = new RecentValues<JobFigure>();
  /** The monotonic time of the last sample, or of the start. */
  #sampledMs = 0;
  #sampler: Repeater | undefined;

  constructor(context: HistoryContext) {
    this.#context = context;
  }

  /** Without this call, the history stays empty. */
  start(sources: HistorySources): void {
    this.#sampledMs = this.#context.clock.monotonicMs();
    this.#sampler = repeat(this.#context.timers, this.#untilNextSampleMs(), () => this.#sample(sources));
  }

  close(): void {
    this.#sampler?.stop();
  }

  /** Fails if the caller may not describe the topic or group that it names. */
  describe(caller: Caller, { topic, groupId }: DescribeHistoryRequest): Submitted<DescribeHistoryResponse> {
    const { admission, clock, metadata } = this.#context;
    for (const resource of [{ kind: 'topic', name: topic } as const, { kind: 'group', name: groupId } as const]) {
      const refusal = resource.name === '' ? undefined : admission.refusal(caller, 'describe', resource);
      if (refusal !== undefined) return failure(refusal);
    }
    const hasTopic = (name: string): boolean =>
      topic === ''
        ? !isInternalTopic(name) && admission.permits(caller, 'describe', { kind: 'topic', name })
        : name === topic;
    const hasGroup = (name: string): boolean =>
      groupId === '' ? admission.permits(caller, 'describe', { kind: 'group', name }) : name === groupId;
    const { sums: records, last } = this.#records.read(hasTopic);
    const busiest = last.sort(([, one], [, other]) => other - one).slice(0, historyTopicsNamedMax);
    const mayBeQueue = topic !== '' && groupId !== '';
    const reply = {
      stepMs: historyStepMs,
      ageMs: records.length === 0 ? 0 : Math.round(clock.monotonicMs() - this.#sampledMs),
      records,
      lags: this.#lags.read((reader) => hasGroup(reader.groupId) && hasTopic(reader.topic)).sums,
      busiestTopics: busiest.map(([name, value]) => ({ topic: name, records: Math.round(value) })),
      isPartial: this.#records.isPartial || this.#lags.isPartial || (mayBeQueue && this.#jobs.isPartial),
      absentNodeIds: [...metadata.image().brokers].flatMap(([id, { fenced }]) => (fenced ? [id] : [])),
      jobs: mayBeQueue ? this.#jobsOf({ groupId, topic }) : undefined,
    };
    return { ok: true, reply };
  }

  #jobsOf({ groupId, topic }: Reader): JobHistory {
    const sumsOf = (figure: keyof JobHistory): number[] =>
      this.#jobs.read((one) => one.figure === figure && one.groupId === groupId && one.topic === topic).sums;
    return {
      completed: sumsOf('completed'),
      failed: sumsOf('failed'),
      waiting: sumsOf('waiting'),
      loadedPartitions: sumsOf('loadedPartitions'),
    };
  }

  /** All nodes sample at the same wall times, so that their samples can be added up. A timer may fire just before such a time. */
  #untilNextSampleMs(): number {
    const restMs = historyStepMs - (this.#context.clock.wallMs() % historyStepMs);
    return restMs < historyStepMs / 10 ? restMs + historyStepMs : restMs;
  }

  /** Takes a sample, and returns the pause until the next. If the process was paused, the counts are spread over the missed steps. */
  async #sample(sources: HistorySources): Promise<number> {
    const [nowMs, written] = [this.#context.clock.monotonicMs(), sources.takeWritten()];
    const jobSamples = sources.takeJobs();
    const { lags, isPartial } = await sources.lags();
    const steps = Math.max(1, nowMs - this.#sampledMs) / historyStepMs;
    const records = new Map([...written].map(([topic, value]) => [topic, { subject: topic, value: value / steps }]));
    const sums = new Map<string, { readonly subject: Reader; readonly value: number }>();
    for (const { groupId, topic, lag } of lags) {
      const name = `${topic}/${groupId}`;
      sums.set(name, { subject: { groupId, topic }, value: lag + (sums.get(name)?.value ?? 0) });
    }
    const jobs = jobSums(jobSamples, steps);
    for (let left = Math.min(Math.max(1, Math.round(steps)), historySamplesMax); left > 0; left -= 1) {
      this.#records.add(records);
      this.#lags.add(sums, isPartial);
      this.#jobs.add(jobs);
    }
    this.#sampledMs = nowMs;
    return this.#untilNextSampleMs();
  }
}

/** The jobs that have ended are spread over the steps since the last sample. */
function jobSums(samples: readonly JobSample[], steps: number): Sample<JobFigure> {
  const sums = new Map<string, { readonly subject: JobFigure; readonly value: number }>();
  for (const { value, ...subject } of samples) {
    const name = `${subject.figure}/${subject.topic}/${subject.groupId}`;
    const share = subject.figure === 'completed' || subject.figure === 'failed' ? value / steps : value;
    sums.set(name, { subject, value: share + (sums.get(name)?.value ?? 0) });
  }
  return sums;
}
