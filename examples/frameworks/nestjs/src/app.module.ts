import { Injectable, Module } from '@nestjs/common';
import { Client, type Job, type Queue, serdes, startNode } from 'ottla';
import { InjectQueue, Processor, QueueModule, WorkerHost } from 'ottla/nestjs';
import { countVisit, sendEmail } from './tasks.js';

@Processor('emails')
class EmailProcessor extends WorkerHost {
  process(job: Job<string>): Promise<void> {
    return sendEmail(job.data);
  }
}

@Injectable()
class Background {
  constructor(
    private readonly client: Client,
    @InjectQueue('emails') private readonly emails: Queue<string>,
  ) {}

  async onApplicationBootstrap(): Promise<void> {
    await this.emails.schedule('digest', { cron: '0 7 * * *' }, 'team@example.com');
    const admin = await this.client.admin();
    await admin.createTopics([{ name: 'visits' }], { ifNotExists: true });
    const visits = await this.client.consumer({
      groupId: 'statistics',
      valueDeserializer: serdes.string,
    });
    visits.subscribe(['visits']);
    visits.run({ eachRecord: (record) => countVisit(record.value) }).catch(console.error);
  }
}

@Module({
  imports: [
    QueueModule.forRootAsync({
      useFactory: async () => {
        const node = await startNode({ dataDir: process.env.DATA_DIR ?? 'ottla-data' });
        void node.failed.then(() => process.exit(1));
        return { node };
      },
    }),
    QueueModule.registerQueue({ name: 'emails', keep: { completed: '1h' } }),
  ],
  providers: [EmailProcessor, Background],
})
export class AppModule {}
