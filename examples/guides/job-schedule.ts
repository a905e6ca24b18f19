import { Queue } from 'ottla/queue';

const reports = new Queue<{ kind: string }>('reports', { bootstrapServers: '127.0.0.1:9093' });
await reports.schedule('nightly', { cron: '30 2 * * *', timeZone: 'Europe/Berlin' }, { kind: 'sales' });
await reports.close();
