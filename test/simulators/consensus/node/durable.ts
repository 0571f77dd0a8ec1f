/** A value on a cached disk. A write survives a process crash, and a sync survives a power failure. */
export class Durable<T> {
  #synced: T;
  #written: T;

  constructor(value: T) {
    this.#synced = value;
    this.#written = value;
  }

  /** What a reader sees. */
  get value(): T {
    return this.#written;
  }

  write(value: T) {
    this.#written = value;
  }

  sync() {
    this.#synced = this.#written;
  }

  /** Simulates a power failure. @param reached true if the cache had just been written back */
  lose(reached: boolean) {
    if (reached) this.#synced = this.#written;
    else this.#written = this.#synced;
  }
}
