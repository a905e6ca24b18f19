export async function register(): Promise<void> {
  if (process.env.NEXT_RUNTIME === 'nodejs') {
    const { startWorkers } = await import('./lib/workers');
    await startWorkers();
  }
}
