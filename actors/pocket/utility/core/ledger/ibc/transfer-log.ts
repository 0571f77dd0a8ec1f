import type { IbcHistory, PacketEvent, VoucherChange } from '#chain/state/ibc-history.ts';
import type { UndoLog } from '../overlays/undo-log.ts';

/** What has happened to packets and vouchers in a block. A message that fails leaves nothing here. */
export class TransferLog {
  readonly #packetEvents: PacketEvent[] = [];
  readonly #voucherChanges: VoucherChange[] = [];
  readonly #undoLog: UndoLog;

  constructor(undoLog: UndoLog) {
    this.#undoLog = undoLog;
  }

  /** Null if nothing has happened. */
  get history(): IbcHistory | null {
    if (this.#packetEvents.length + this.#voucherChanges.length === 0) return null;
    return { packetEvents: this.#packetEvents, voucherChanges: this.#voucherChanges };
  }

  addPacketEvent(event: PacketEvent): void {
    this.#packetEvents.push(event);
    this.#undoLog.record(() => this.#packetEvents.pop());
  }

  addVoucherChange(change: VoucherChange): void {
    this.#voucherChanges.push(change);
    this.#undoLog.record(() => this.#voucherChanges.pop());
  }
}
