/** A module for `spawn` and `spawnKeyed` alike. */
export default class Observed {
  echo(value: number): number {
    return value;
  }

  fail(): never {
    throw new RangeError('told to');
  }

  crash(): Promise<never> {
    return new Promise(() => setImmediate(this.fail));
  }

  forward(other: { echo(value: number): Promise<number> }): Promise<number> {
    return other.echo(1);
  }
}
