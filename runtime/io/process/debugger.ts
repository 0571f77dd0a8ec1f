import inspector from 'node:inspector';

const INSPECT_OPTION = /--inspect(-brk|-wait)?(=|\s|$)/;

/**
 * Keeps SIGUSR1 from opening a debugger, through which any local user could read this process's keys. Scripts that
 * rotate logs send that signal. Every program calls this first. `node --inspect` still works.
 */
export function refuseDebugSignal(): void {
  // A listener replaces the handler of Node.js.
  process.on('SIGUSR1', () => undefined);
  const isRequested = INSPECT_OPTION.test([...process.execArgv, process.env.NODE_OPTIONS].join(' '));
  // The signal may have arrived while the modules were loading.
  if (!isRequested && inspector.url() !== undefined) inspector.close();
}
