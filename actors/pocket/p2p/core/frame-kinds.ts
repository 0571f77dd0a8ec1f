/** Opens a consensus stream, and later renews its certificate. */
export const FRAME_HELLO = 1;
/** The response to a hello, sent in the other direction of the stream. */
export const FRAME_VERDICT = 2;
/** A list of consensus messages. */
export const FRAME_MESSAGES = 3;
/** The single frame in each direction of a sync stream. It also carries a block that is pushed to a follower. */
export const FRAME_SYNC = 4;
/** Addresses of the validators whose messages the sender wants forwarded. Each list replaces the previous one. */
export const FRAME_FORWARD_REQUEST = 5;
/** The single frame in each direction of a peer exchange stream. */
export const FRAME_PEERS = 6;
/** A fragment of a large consensus message. Small messages are interleaved. */
export const FRAME_PART = 7;
/** Tells a member its place in the tree of one message. */
export const FRAME_ANNOUNCE = 8;
/** The hash of a message or certificate, and a fragment of it. */
export const FRAME_BODY = 9;
/** The sender has the body with this hash. */
export const FRAME_HAVE = 10;
/** The sender requests the body with this hash. */
export const FRAME_WANT = 11;
/** A consensus message whose certificate is replaced by its hash. */
export const FRAME_BRIEF = 12;
/** A sentry's hello: a plain hello and the certificates that it carries. */
export const FRAME_SENTRY_HELLO = 13;
/** The hash and size of a consensus message that the sender has for the receiver. */
export const FRAME_OFFER = 14;
/** Requests an offered message. */
export const FRAME_PULL = 15;
/** Announces a committed block to a follower, on a stream of its own. */
export const FRAME_TIP = 32;
