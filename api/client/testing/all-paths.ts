/** A state machine together with the world in which it runs. */
export interface Model<State> {
  /** Equal for states that have the same future. There must be finitely many. */
  keyOf(state: State): string;
  /** Every state that can follow, and none at an end. It throws if a rule is broken. */
  next(state: State): State[];
}

/** Visits every reachable state. @throws with the path that led there, if a rule is broken or a path never ends */
export function walkAllPaths<State>(model: Model<State>, starts: readonly State[]): void {
  const finished = new Set<string>();
  const path = new Set<string>();
  function visit(state: State): void {
    const key = model.keyOf(state);
    if (finished.has(key)) return;
    if (path.has(key)) throw new Error(`a path never ends: it returns to ${key}`);
    path.add(key);
    for (const next of model.next(state)) visit(next);
    path.delete(key);
    finished.add(key);
  }
  try {
    for (const start of starts) visit(start);
  } catch (cause) {
    throw new Error([(cause as Error).message, ...path].join('\n'), { cause });
  }
}
