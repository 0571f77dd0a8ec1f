import { join } from 'node:path';
import * as z from 'zod';
import { CodedError } from '#runtime/errors.ts';
import { shellWord } from '#runtime/formats/shell.ts';
import { type ControlServer, sendControlRequest, serveControlSocket } from '#runtime/io/control-socket.ts';
import { type LocalnetLayout, readStatus } from './files.ts';

/** The slowest command is a start with a new database. */
const COMMAND_TIMEOUT_MS = 120_000;

const commandSchema = z.strictObject({ action: z.enum(['stop', 'kill', 'start']), node: z.int().min(1) });
export type NodeCommand = z.infer<typeof commandSchema>;

/** Serves the control socket, through which `potoroo localnet node` manages the running network. */
export function serveControl(
  layout: LocalnetLayout,
  handle: (command: NodeCommand) => Promise<void>,
): Promise<ControlServer> {
  return serveControlSocket({ wanted: join(layout.directory, 'control.sock'), schema: commandSchema, handle });
}

/**
 * Sends one command to the network that runs in the directory, and waits for it to complete.
 * @throws LOCALNET_MISSING, LOCALNET_NOT_RUNNING, NODE_NUMBER, NODE_START_FAILED, ORDER_TIMEOUT, ORDER_UNANSWERED
 */
export async function sendNodeCommand(layout: LocalnetLayout, command: NodeCommand): Promise<void> {
  const { control } = readStatus(layout);
  const absent = (): CodedError =>
    new CodedError(
      'LOCALNET_NOT_RUNNING',
      `No local network is running in ${layout.directory}. Start it with \`potoroo localnet --dir ${shellWord(layout.directory)}\``,
      { directory: layout.directory },
    );
  if (control === null) throw absent();
  await sendControlRequest(control, command, { timeoutMs: COMMAND_TIMEOUT_MS, absent });
}
