/** The form of a value that is not JSON: the bytes of V8's serializer, on which `structuredClone` is built. */
import { Deserializer, Serializer } from 'node:v8';
import { attempt } from '../../util/attempt.ts';
import { Conversion, hasEmptyClone, type Readings } from './convert.ts';
import { isSlice, Survey } from './survey.ts';

interface Serialized {
  readonly bytes: Uint8Array;
  /** How many of them are the content of buffers. */
  readonly bufferBytes: number;
}

/** @throws an error that says why the value cannot be sent */
export function serialize(value: unknown): Serialized {
  const survey = new Survey(value, false);
  const direct = survey.unknown === undefined && attempt(() => write(value, survey));
  if (direct) return direct;
  const readings: Readings = new Map();
  const tryClone = (part: unknown) => attempt(() => writeClone(new Conversion(part, hasEmptyClone, readings).result));
  // Trying each instance by itself is slow, so it is the last resort.
  const needsJson = (instance: object): boolean => hasEmptyClone(instance) || !tryClone(instance);
  return tryClone(value) ?? writeClone(new Conversion(value, needsJson, readings).result);
}

/** A clone has no getters and no classes, except those of handles, which the serializer would turn into `{}`. */
function writeClone(value: unknown): Serialized {
  const clone = structuredClone(value);
  const survey = new Survey(clone, true);
  if (survey.unknown === undefined) return write(clone, survey);
  throw new Error(`a ${survey.unknown.constructor.name} is a handle, not data`);
}

export function deserialize(bytes: Uint8Array): unknown {
  const reader = new ViewDeserializer(bytes);
  reader.readHeader();
  return reader.readValue();
}

function write(value: unknown, { hasSlice, bufferBytes }: Survey): Serialized {
  const writer = hasSlice ? new ViewSerializer() : new Serializer();
  writer.writeHeader();
  writer.writeValue(value);
  return { bytes: writer.releaseBuffer(), bufferBytes };
}

type ViewClass = (new (
  buffer: ArrayBuffer,
  offset: number,
  length: number,
) => ArrayBufferView) & { readonly BYTES_PER_ELEMENT?: number };

const VIEW = { slice: 0, other: 1 };

/** Writes only the bytes of a slice. The hook takes all views or none. */
class ViewSerializer extends Serializer {
  declare _setTreatArrayBufferViewsAsHostObjects: (isOn: boolean) => void;

  constructor() {
    super();
    this._setTreatArrayBufferViewsAsHostObjects(true);
  }

  _writeHostObject(view: ArrayBufferView): void {
    if (isSlice(view)) {
      this.writeUint32(VIEW.slice);
      this.writeDouble(view.length);
      this.writeRawBytes(view);
    } else {
      // This getter names the built-in class, also for a subclass.
      const name = Reflect.get(Uint8Array.prototype, Symbol.toStringTag, view) ?? 'DataView';
      this.writeUint32(VIEW.other);
      this.writeValue([name, view.buffer, view.byteOffset, view.byteLength]);
    }
  }
}

class ViewDeserializer extends Deserializer {
  _readHostObject(): ArrayBufferView {
    if (this.readUint32() === VIEW.slice) return new Uint8Array(this.readRawBytes(this.readDouble()));
    const [name, buffer, offset, bytes] = this.readValue();
    const View: ViewClass = Reflect.get(globalThis, name);
    return new View(buffer, offset, bytes / (View.BYTES_PER_ELEMENT ?? 1));
  }
}
