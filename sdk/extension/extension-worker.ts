/** The entry point of an extension's thread. */
import type { ExtensionStart } from '#nodes/extensions/extensions.ts';
import type { Context } from '#runtime/actor/actor.ts';
import { serveActor } from '#runtime/actor/serve-actor.ts';
import { forwardConsole } from '#runtime/logging/console.ts';
import { defineProtocol, type Protocol } from '#runtime/messaging/protocol.ts';
import { ExtensionHost, toCrashReason } from './host.ts';
import { loadExtension, provideOwnPackage } from './load.ts';

// An error in this listener ends the thread, even if the user's code has a listener that would ignore the crash.
process.on('uncaughtException', (error) => {
  throw toCrashReason(error);
});

forwardConsole();
// This may wait for another thread to start, which the watchdog would later take for a stall.
provideOwnPackage();
serveActor(async ({ name }) => ({
  default: {
    protocol: defineProtocol(name, {}),
    uses: [],
    listens: [],
    // biome-ignore lint/nursery/noMisusedPromises: the host awaits it
    start: (context) => new ExtensionHost(context as Context<Protocol, ExtensionStart>, loadExtension),
  },
}));
