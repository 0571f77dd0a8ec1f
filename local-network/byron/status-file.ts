import { readFileSync } from 'node:fs';
import * as z from 'zod';
import { CodedError, hasCode, toErrorRecord } from '#runtime/errors.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import type { LocalnetLayout } from '../files.ts';

const port = z.int().min(1).max(65_535);
const nodeSchema = z.strictObject({
  /** Starts at 1. */
  number: z.int().min(1),
  home: z.string(),
  /** `stopped`: stopped by the user. `down`: crashed, and about to be restarted. */
  state: z.enum(['starting', 'running', 'down', 'stopped']),
  /** Null while it is not running. */
  pid: z.int().nullable(),
  /** The N2N and metrics ports on 127.0.0.1. */
  port,
  metrics_port: port,
  /** The socket for local clients. */
  socket: z.string(),
  log: z.string(),
});
export type ByronNodeStatus = z.infer<typeof nodeSchema>;

const statusSchema = z.strictObject({
  version: z.literal(1),
  network: z.literal('byron'),
  /** The process that runs the network, or null. */
  pid: z.int().nullable(),
  /** The Unix socket used by `byron localnet node` and `pay`; null while the network is stopped. */
  control: z.string().nullable(),
  nodes: z.array(nodeSchema).min(1),
});
/** Content of localnet.json. */
export type ByronLocalnetStatus = z.infer<typeof statusSchema>;

/** @throws LOCALNET_MISSING, LOCALNET_UNREADABLE */
export function readStatus({ directory, status: file }: LocalnetLayout): ByronLocalnetStatus {
  try {
    return statusSchema.parse(JSON.parse(readFileSync(file, 'utf8')));
  } catch (error) {
    if (hasCode(error, 'ENOENT')) {
      const message = `${directory} has no local network: create one with \`potoroo byron localnet --dir\``;
      throw new CodedError('LOCALNET_MISSING', message, { directory });
    }
    const message = `${file} is corrupt or belongs to another kind of network (${toErrorRecord(error).message}): use another --dir`;
    throw new CodedError('LOCALNET_UNREADABLE', message, { directory });
  }
}

export function writeStatus({ status: file }: LocalnetLayout, status: ByronLocalnetStatus): void {
  writeFileAtomically(file, `${JSON.stringify(status, null, 2)}\n`);
}
