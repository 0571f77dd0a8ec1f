import { raise, raised } from './flags.ts';

class Base {
  inherited() {
    return 'base';
  }
}

export default class Counter extends Base {
  count: number;
  readonly disposed: number | undefined;
  readonly arrow = () => this.count;

  constructor(count = 0, disposed?: number) {
    super();
    if (count < 0) throw new RangeError('negative');
    this.count = count;
    this.disposed = disposed;
  }

  get field(): number {
    throw new Error('a getter was run');
  }

  add(by: number) {
    this.count += by;
    return this.count;
  }

  async addAfter(by: number, begun: number, release: number) {
    raise(begun);
    await raised(release);
    return this.add(by);
  }

  async exitAfter(release: number) {
    await raised(release);
    process.exit(1);
  }

  exit(..._: unknown[]) {
    process.exit(1);
  }

  async [Symbol.asyncDispose]() {
    await new Promise(setImmediate);
    if (this.disposed !== undefined) raise(this.disposed);
  }
}
