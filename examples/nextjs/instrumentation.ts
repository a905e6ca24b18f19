export async function register(): Promise<void> {
  // Next.js also compiles this file for its Edge runtime, which has no sockets.
  if (process.env.NEXT_RUNTIME === 'nodejs') {
    const { startWorker } = await import('./lib/worker');
    await startWorker();
  }
}
