/** Reads from the homes of miners and fishermen what they have yet to claim, report, prove or see settled. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseLogName } from '#actors/pocket/relay/wire/log-name.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { readEarnings } from '#cli/relays/earnings-command.ts';
import { homeLayout } from '#config/home-layout.ts';
import { hasCode } from '#runtime/errors.ts';

/** Identifies a claim, or a report if it has a fisherman. The fields are those of the API. */
export interface Work {
  readonly servicer: string;
  readonly application: string;
  readonly service: string;
  readonly session_height: number;
  readonly fisherman?: string;
}

export function describeWork({ servicer, application, service, session_height, fisherman }: Work): string {
  const subject = fisherman === undefined ? 'the claim of' : `the report of ${fisherman} on`;
  return `${subject} ${servicer} (session ${session_height}, service ${service}, application ${application})`;
}

/** It reads the logs and samples, because the earnings and the history are written later than those. */
export function listOpenWork(home: string): Work[] {
  const { relays, reports } = homeLayout(home);
  const claims = listFiles(relays)
    .flatMap((name) => parseLogName(name) ?? [])
    .map(({ servicer, application, service, sessionHeight }) => ({
      servicer: toHex(servicer),
      application: toHex(application),
      service,
      session_height: Number(sessionHeight),
    }));
  const samples = listFiles(reports).filter((name) => name.endsWith('.samples.json'));
  return [...claims, ...samples.flatMap((name) => listReports(join(reports, name)))];
}

/** The claims that a miner does not submit because they would lose funds, as `describeWork` names them. */
export function listWithheldClaims(home: string): string[] {
  return readEarnings(homeLayout(home).relays)
    .sessions.filter(({ withheld }) => withheld)
    .map((one) => describeWork({ ...one, session_height: Number(one.session_height) }));
}

function listReports(file: string): Work[] {
  try {
    const { id, samples } = JSON.parse(readFileSync(file, 'utf8'));
    return Object.keys(samples).map((servicer) => ({ ...id, servicer, session_height: Number(id.session_height) }));
  } catch (error) {
    // The fisherman has just finished them.
    if (hasCode(error, 'ENOENT')) return [];
    throw error;
  }
}

function listFiles(directory: string): string[] {
  return existsSync(directory) ? readdirSync(directory) : [];
}
