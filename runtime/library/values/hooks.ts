/**
 * What V8's serializer does not write as the contract needs: only the bytes of a slice, and a `DOMException`. Its hook takes
 * all views or none, so the other views are written here too.
 */
import { Deserializer, Serializer } from 'node:v8';
import type { Buffers } from './buffers.ts';
import { classNameOf, isSlice, viewClass } from './kinds.ts';

/** Only a view reaches the hook, so an empty one takes the place of each exception. */
export type StandIns = Map<object, DOMException>;

const KIND = { slice: 0, sliceApart: 1, view: 2, resizableView: 3, exception: 4 };

type ExceptionFields = [name: string, message: string, stack: unknown, quota?: QuotaOptions];
type QuotaOptions = { quota?: number; requested?: number };

declare const QuotaExceededError: new (
  message: string,
  options: QuotaOptions,
) => DOMException & Record<keyof QuotaOptions, number | null>;

export class HookSerializer extends Serializer {
  declare _setTreatArrayBufferViewsAsHostObjects: (isOn: boolean) => void;

  readonly #buffers: Buffers;
  readonly #standIns: StandIns | undefined;

  constructor(buffers: Buffers, standIns: StandIns | undefined) {
    super();
    this.#buffers = buffers;
    this.#standIns = standIns;
    this._setTreatArrayBufferViewsAsHostObjects(true);
  }

  _writeHostObject(view: object): void {
    if (!ArrayBuffer.isView(view)) throw new Error('it has a handle of Node.js');
    const exception = this.#standIns?.get(view);
    if (exception !== undefined) this.#write(KIND.exception, fieldsOf(exception));
    else if (isSlice(view)) this.#writeSlice(view);
    else if (Reflect.get(view.buffer, 'resizable')) this.#write(KIND.resizableView, [view.buffer, layoutOf(view)]);
    else this.#write(KIND.view, [classNameOf(view), view.buffer, view.byteOffset, view.byteLength]);
  }

  #writeSlice(slice: Uint8Array): void {
    const position = this.#buffers.add(slice);
    this.writeUint32(position < 0 ? KIND.slice : KIND.sliceApart);
    this.writeDouble(position < 0 ? slice.byteLength : position);
    if (position < 0) this.writeRawBytes(slice);
  }

  #write(kind: number, fields: unknown[]): void {
    this.writeUint32(kind);
    this.writeValue(fields);
  }
}

export class HookDeserializer extends Deserializer {
  readonly #apart: readonly Uint8Array[];

  constructor(bytes: Uint8Array, apart: readonly Uint8Array[]) {
    super(bytes);
    this.#apart = apart;
  }

  _readHostObject(): object {
    const kind = this.readUint32();
    if (kind === KIND.slice) return new Uint8Array(this.readRawBytes(this.readDouble()));
    if (kind === KIND.sliceApart) return this.#apart[this.readDouble()]!;
    const fields = this.readValue();
    if (kind === KIND.exception) return exceptionOf(fields);
    if (kind === KIND.resizableView) return viewOf(fields[0], fields[1]);
    const [name, buffer, offset, bytes] = fields;
    const View = viewClass(name);
    return new View(buffer, offset, bytes / (View.BYTES_PER_ELEMENT ?? 1));
  }
}

/** The serialized view without its buffer. Nothing else shows whether its length follows that of the buffer. */
function layoutOf(view: ArrayBufferView): string {
  const writer = new Serializer();
  writer.transferArrayBuffer(0, view.buffer as ArrayBuffer);
  writer.writeHeader();
  writer.writeValue(view);
  return writer.releaseBuffer().toString('latin1');
}

function viewOf(buffer: ArrayBuffer, layout: string): ArrayBufferView {
  const reader = new Deserializer(Buffer.from(layout, 'latin1'));
  reader.transferArrayBuffer(0, buffer);
  reader.readHeader();
  return reader.readValue();
}

function fieldsOf(exception: DOMException): ExceptionFields {
  const { name, message, stack } = exception;
  if (!(exception instanceof QuotaExceededError)) return [name, message, stack];
  const { quota, requested } = exception;
  return [name, message, stack, { ...(quota !== null && { quota }), ...(requested !== null && { requested }) }];
}

function exceptionOf([name, message, stack, quota]: ExceptionFields): DOMException {
  const exception = quota === undefined ? new DOMException(message, name) : new QuotaExceededError(message, quota);
  return Object.assign(exception, { stack });
}
