/** Keeping every instance until the next would move its buffers to the old generation. */
const REPLACED_AFTER = 16;

const classes = new Map<unknown, { instance: object; count: number }>();

/**
 * For the constructor of a short-lived class whose methods run for each transaction. V8 discards a class's shape, and
 * all code that was optimized for it, if full collections find no instance. This keeps a recent one, with all that it
 * refers to. The first would not do, because a shape changes when a field first gets another type of value.
 *
 * Without the kept instances, a saturated validator takes 4.5 % more CPU time.
 */
export function keepShape(instance: object): void {
  const kept = classes.get(instance.constructor);
  if (kept === undefined) classes.set(instance.constructor, { instance, count: 0 });
  else if (++kept.count % REPLACED_AFTER === 0) kept.instance = instance;
}
