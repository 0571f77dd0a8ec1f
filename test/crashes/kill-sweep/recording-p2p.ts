/** The p2p actor of the observer's validators. It is the real one, and also records every consensus message. */

import { closeSync, openSync, writeSync } from 'node:fs';
import type { Registry } from 'prom-client';
import type { P2pStart } from '#actors/pocket/p2p/config.ts';
import p2p from '#actors/pocket/p2p/index.ts';
import type { P2pProtocol } from '#actors/pocket/p2p/protocol.ts';
import { defineActor } from '#runtime/actor/actor.ts';
import { ProposalGate } from './proposal-gate.ts';
import {
  AWAITS_DOUBLE_SIGN,
  type EndLine,
  type RecordLine,
  STATEMENTS_FILE,
  VICTIM_RECORD,
  WITHHELD_PROPOSER,
} from './record-line.ts';
import { PREPARE, PROPOSAL, readMessage } from './statement.ts';
import { isMissingFrom } from './unrecorded.ts';

/** The observer's validators share it. */
const gate = process.env[AWAITS_DOUBLE_SIGN] ? new ProposalGate() : undefined;

export default defineActor<P2pProtocol, P2pStart>({
  ...p2p,
  async start(context) {
    // Three nodes share the file. Each line is appended in one call, so lines do not interleave.
    const fd = openSync(process.env[STATEMENTS_FILE]!, 'a');
    const behaviour = await p2p.start({
      ...context,
      emit(type, body, trace) {
        // Record it before consensus gets it, so that a later crash cannot hide it.
        if (type === 'consensusMessage') {
          const { from, message } = body as { from: Uint8Array; message: Uint8Array };
          const line = lineOf(from, message);
          writeSync(fd, `${JSON.stringify(line)}\n`);
          if (line.sender === process.env[WITHHELD_PROPOSER] && line.type === PROPOSAL && line.step === PREPARE) return;
          if (gate) return gate.pass(readMessage(message).statement, () => context.emit(type, body, trace));
        }
        context.emit(type, body, trace);
      },
    });
    return {
      ...behaviour,
      async stop() {
        await behaviour.stop();
        const end: EndLine = { end: true, dropped: await droppedBy(context.metrics) };
        writeSync(fd, `${JSON.stringify(end)}\n`);
        closeSync(fd);
      },
    };
  },
});

function lineOf(from: Uint8Array, bytes: Uint8Array): RecordLine {
  const { statement } = readMessage(bytes);
  const { type, height, round, step } = statement;
  // No step completes without the victim's vote, so its next write cannot have covered for an omitted one yet.
  const unrecorded = isMissingFrom(process.env[VICTIM_RECORD]!, statement);
  const [sender, message] = [Buffer.from(from).toString('hex'), Buffer.from(bytes).toString('base64')];
  return { sender, type, height: height.toString(), round, step, message, unrecorded };
}

async function droppedBy(metrics: Registry): Promise<number> {
  const metric = await metrics.getSingleMetric('potoroo_p2p_dropped_total')?.get();
  const values = metric?.values as { labels: { what?: string }; value: number }[] | undefined;
  return (values ?? [])
    .filter(({ labels }) => labels.what === 'consensus_in')
    .reduce((sum, { value }) => sum + value, 0);
}
