import type { Context } from '#runtime/actor/actor.ts';
import type { ConsensusStart } from '../config.ts';
import type { consensusProtocol } from '../protocol.ts';

/** The actor context that the parts of the shell share. */
export type ConsensusContext = Context<typeof consensusProtocol, ConsensusStart>;
