import { Injectable, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { connect } from 'ottla';
import { InjectQueue, Processor, QueueModule, WorkerHost } from 'ottla/nestjs';
import type { Job, Queue } from 'ottla/queue';

@Injectable()
class SignUpService {
  private readonly welcomes: Queue<{ to: string }>;

  constructor(@InjectQueue('welcomes') welcomes: Queue<{ to: string }>) {
    this.welcomes = welcomes;
  }

  async signUp(to: string): Promise<unknown> {
    const id = await this.welcomes.add({ to });
    return this.welcomes.result(id, { timeout: '30s' });
  }
}

@Processor('welcomes', { concurrency: 10 })
class WelcomeProcessor extends WorkerHost {
  process(job: Job<{ to: string }>): string {
    return `welcomed ${job.data.to}`;
  }
}

@Module({
  imports: [
    QueueModule.forRootAsync({ useFactory: async () => ({ client: await connect() }) }),
    QueueModule.registerQueue({ name: 'welcomes', attempts: 3, keep: { completed: '1h' } }),
  ],
  providers: [SignUpService, WelcomeProcessor],
})
class AppModule {}

async function bootstrap(): Promise<void> {
  const app = await NestFactory.createApplicationContext(AppModule, { logger: ['warn', 'error'] });
  app.enableShutdownHooks();
  console.log(await app.get(SignUpService).signUp('ada@example.com'));
  await app.close(); // ends this sample
}
void bootstrap();
