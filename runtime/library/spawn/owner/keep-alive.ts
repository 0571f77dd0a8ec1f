/** The threads and timers of `spawn` do not keep the process alive. What the program is waiting for does. */
import { MessageChannel, type MessagePort } from 'node:worker_threads';

/** Unlike a timer, it is not replaced by a test's fakes. */
let port: MessagePort | undefined;
let holds = 0;

export function holdProcess(): void {
  port ??= new MessageChannel().port1;
  if (holds++ === 0) port.ref();
}

export function releaseProcess(): void {
  if (--holds === 0) port!.unref();
}

export function keepingAlive<T>(work: Promise<T>): Promise<T> {
  holdProcess();
  return work.finally(releaseProcess);
}
