import { fromHex, toHex } from '#chain/encoding/hex.ts';

/** Identifies a relay log and its claim: one servicer, application, service and session. */
export interface RelayLogId {
  /** Address, 20 bytes. */
  servicer: Uint8Array;
  /** Address, 20 bytes. */
  application: Uint8Array;
  service: string;
  /** First height of the session. */
  sessionHeight: bigint;
}

const NAME = /^(\d{1,20})-([0-9A-Za-z]{4})-([0-9a-f]{40})-([0-9a-f]{40})\.relays$/;

/** The file name of a log. It encodes everything that a claim needs except the relays. */
export function logName({ sessionHeight, service, application, servicer }: RelayLogId): string {
  return `${sessionHeight}-${service}-${toHex(application)}-${toHex(servicer)}.relays`;
}

/** Null if the file is not a relay log. */
export function parseLogName(name: string): RelayLogId | null {
  const [, height, service, application, servicer] = NAME.exec(name) ?? [];
  if (height === undefined) return null;
  return {
    sessionHeight: BigInt(height),
    service: service!,
    application: fromHex(application!),
    servicer: fromHex(servicer!),
  };
}
