import type { Prices } from '../../pricing/price.ts';
import type { RevenueShare } from '../../state/actor-options.ts';
import type { Measurements, ReportId } from '../../state/relays/report.ts';

/** The messages for services, revenue shares and reports. They are valid from protocol version 2. */

/** Adds a service, or changes one that the signer owns. The prices apply from the next session. */
export interface MessageService extends Prices {
  type: 'utility.MessageService';
  /** Four letters or digits. */
  id: string;
  name: string;
  /** The owner, 20 bytes. */
  signer: Uint8Array;
}

/** Replaces the revenue shares of a servicer, from the next session on. */
export interface MessageRevenueShare {
  type: 'utility.MessageRevenueShare';
  /** 20 bytes. */
  servicer: Uint8Array;
  shares: RevenueShare[];
  /** The servicer's output address. */
  signer: Uint8Array;
}

/** Reports what a fisherman measured of one servicer in a session. */
export interface MessageReport extends ReportId, Measurements {
  type: 'utility.MessageReport';
  /** Operator or output of the fisherman. */
  signer: Uint8Array;
}

/** Proves the selected sample of a report. */
export interface MessageReportProof extends ReportId {
  type: 'utility.MessageReportProof';
  /** Canonical CountedRelay. */
  record: Uint8Array;
  /** The sibling digests from the record to the root of the report. */
  path: Uint8Array[];
  /** Operator or output of the fisherman. */
  signer: Uint8Array;
}
