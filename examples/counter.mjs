// Supervises a counter, crashes it, and uses it again. The counter's thread loads this file too.
import { setTimeout as sleep } from 'node:timers/promises';
import { isMainThread } from 'node:worker_threads';
import { defineActor, defineProtocol, message, request, supervise } from 'potoroo/actors';

const protocol = defineProtocol('counter', { ask: { add: request() }, tell: { crash: message() } });

export default defineActor({
  protocol,
  start(context) {
    let count = 0;
    const add = ({ amount }) => {
      count += amount;
      return { count };
    };
    return { ask: { add }, tell: { crash: () => context.fail(new Error('told to crash')) } };
  },
});

if (isMainThread) {
  await using system = await supervise([{ protocol, module: import.meta.url }], { logLevel: 'silent' });
  const counter = system.peer(protocol);
  const add = async (amount) => console.log(`count: ${(await counter.ask('add', { amount })).count}`);
  await add(2);
  await add(3);

  counter.tell('crash', {});
  while (!system.status().every(({ up, restarts }) => up && restarts > 0)) await sleep(10);
  await add(1); // The handle still works, and the new thread counts from 0.
  console.log(`restarts: ${system.status()[0].restarts}`);
}
