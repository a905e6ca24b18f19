import { Queue } from 'ottla/queue';

const reports = new Queue<{ kind: string }>('reports');
await reports.schedule('nightly', { cron: '30 2 * * *', timeZone: 'Europe/Berlin' }, { kind: 'sales' });
await reports.close();
