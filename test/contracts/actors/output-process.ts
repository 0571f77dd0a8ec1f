/** A program whose actor writes just before its thread ends, in three ways. Its last line counts leaked descriptors. */
import { readdirSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';
import { defineActor, defineProtocol, LONG_TIMEOUTS, message, supervise } from './library.ts';

const protocol = defineProtocol('writer', { tell: { block: message(), exit: message() } });

export default defineActor({
  protocol,
  start({ log }) {
    function write(ending: string): void {
      for (let line = 0; line < Number(process.env.LINE_COUNT); line += 1) {
        console.log(`${ending} ${line}`);
        log.warn({ line }, ending);
      }
    }

    const tell = {
      block() {
        write('block');
        for (;;);
      },
      exit() {
        write('exit');
        process.exit(1);
      },
    };
    return { tell, stop: () => write('stop') };
  },
});

async function writeAndEnd(): Promise<void> {
  let crashed: (crash: unknown) => void;
  const child = { protocol, module: import.meta.url, ...LONG_TIMEOUTS, stallMs: 1_000 };
  const system = await supervise([child], { onCrash: (crash) => crashed(crash) });
  for (const ending of ['block', 'exit'] as const) {
    system.peer(protocol).tell(ending, {});
    await new Promise((resolve) => (crashed = resolve));
    await system.startActor(protocol);
  }
  await system.stop();
}

async function countLeakedDescriptors(): Promise<number> {
  const actor = defineActor({ protocol: defineProtocol('idle', {}), start: () => ({}) });
  const before = readdirSync('/dev/fd').length;
  for (let round = 0; round < 5; round += 1) await (await supervise([{ protocol: actor.protocol, actor }])).stop();
  return Math.max(0, readdirSync('/dev/fd').length - before);
}

if (isMainThread) {
  await writeAndEnd();
  console.log(`leaked ${await countLeakedDescriptors()}`);
}
