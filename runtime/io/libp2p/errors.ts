/** Error codes of the libp2p helpers. */
export const NET_ERRORS = {
  LISTEN_FAILED: 'This machine cannot listen on the address. The message names the setting to change.',
  NODE_KEY_INVALID: 'The file is not a node key. Check its path, restore it, or move it aside to get a new peer id.',
  NODE_KEY_UNREADABLE:
    'The node key file cannot be read or created. The message names the path and its configuration key.',
  NODE_KEY_EXPOSED: 'The file of a node key can be read by other users: chmod 600 it.',
  FRAME_TOO_LARGE: 'A peer announced a frame larger than the protocol allows.',
} as const;
