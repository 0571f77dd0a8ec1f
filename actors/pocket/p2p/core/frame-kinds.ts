/** Opens a consensus stream, and later renews its certificate. */
export const FRAME_HELLO = 1;
/** The response to a hello, sent in the other direction of the stream. */
export const FRAME_VERDICT = 2;
/** A list of consensus messages. */
export const FRAME_MESSAGES = 3;
/** The single frame in each direction of a sync stream. */
export const FRAME_SYNC = 4;
/** Addresses of the validators whose messages the sender wants forwarded. Each list replaces the previous one. */
export const FRAME_FORWARD_REQUEST = 5;
/** The single frame in each direction of a peer exchange stream. */
export const FRAME_PEERS = 6;
/** A fragment of a large consensus message. Small messages are interleaved. Not sent to version 1.0 peers. */
export const FRAME_PART = 7;
