import { join } from 'node:path';
import * as z from 'zod';
import { CodedError } from '#runtime/errors.ts';
import { shellWord } from '#runtime/formats/shell.ts';
import { type ControlServer, sendControlRequest, serveControlSocket } from '#runtime/io/control-socket.ts';
import type { LocalnetLayout } from '../files.ts';
import type { ByronLocalnet } from './network.ts';
import { readStatus } from './status-file.ts';

const COMMAND_TIMEOUT_MS = 60_000;

const number = z.int().min(1);
const commandSchema = z.discriminatedUnion('action', [
  z.strictObject({ action: z.enum(['stop', 'kill', 'start']), node: number }),
  z.strictObject({
    action: z.literal('pay'),
    node: number,
    from: number,
    to: number,
    lovelace: z.string().regex(/^\d{1,17}$/),
  }),
]);
export type ByronControlCommand = z.infer<typeof commandSchema>;

/** Serves the control socket, through which other commands manage the network. */
export function serveControl({ directory }: LocalnetLayout, network: ByronLocalnet): Promise<ControlServer> {
  const handle = async (command: ByronControlCommand): Promise<unknown> => {
    const member = network.member(command.node);
    if (command.action !== 'pay') return member.node[command.action]();
    const { from, to, lovelace } = command;
    return network.payInTurn({ from, to, lovelace: BigInt(lovelace) }, member);
  };
  return serveControlSocket({ wanted: join(directory, 'control.sock'), schema: commandSchema, handle });
}

/** Sends one command to the running network and returns its response. @throws LOCALNET_…, or the network's error */
export function sendCommand(layout: LocalnetLayout, command: ByronControlCommand): Promise<unknown> {
  const { directory } = layout;
  const absent = (): CodedError =>
    new CodedError(
      'LOCALNET_NOT_RUNNING',
      `no Byron network is running in ${directory}: start it with \`potoroo byron localnet --dir ${shellWord(directory)}\``,
      { directory },
    );
  const { control } = readStatus(layout);
  if (control === null) throw absent();
  return sendControlRequest(control, command, { timeoutMs: COMMAND_TIMEOUT_MS, absent });
}
