/** A process that owns an embedded server, for tests that kill it: `owner.js HOME STATE_DIRECTORY`. */
import { pino } from 'pino';
import { startEmbedded } from '../embedded.ts';

const [home, stateDirectory] = process.argv.slice(2);
if (home === undefined || stateDirectory === undefined) throw new Error('owner.js HOME STATE_DIRECTORY');
try {
  const { url, pid, stop } = await startEmbedded({ home, stateDirectory, log: pino({ level: 'silent' }) });
  console.log(JSON.stringify({ url, pid }));
  process.stdin.resume();
  process.stdin.on('end', () => {
    void stop().then(() => process.exit(0));
  });
} catch (error) {
  console.log(JSON.stringify({ code: (error as { code?: string }).code, message: (error as Error).message }));
}
