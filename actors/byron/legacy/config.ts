/** A host name or IP address, and a TCP port. */
export interface LegacyAddress {
  readonly host: string;
  readonly port: number;
}

/** The settings of the proxy's legacy side, from the options of `potoroo byron proxy`. */
export interface LegacyConfig {
  /** Undefined accepts no connections. Port 0 picks a free port. */
  readonly listen: LegacyAddress | undefined;
  /** The old nodes to dial. */
  readonly peers: readonly LegacyAddress[];
  /** Hex hash of the network's first block. Undefined derives it from the genesis file. */
  readonly firstBlock: string | undefined;
  /** The limit on inbound connections. */
  readonly maxConnections: number;
  /** The first delay before a lost peer is dialled again. */
  readonly retryMs: number;
  /** The file in which to publish the listen address. If it is empty, none is written. */
  readonly addressFile: string;
}

/** The actor's start parameters. */
export interface LegacyStart extends LegacyConfig {
  /** Text of the genesis file. */
  readonly genesis: string;
}
