import { invariant } from '../../errors.ts';

/** The `typeof` of every member, so that the compiler refuses a list that leaves one out. */
export type MemberTypes<Members> = Readonly<Record<keyof Members, 'function' | 'object' | 'number'>>;

/**
 * Gives access to the private members of a library's object, and asserts that each exists. The compiler cannot see
 * them, and a patch of a member that an update has renamed would silently do nothing.
 */
export function privateMembers<Members>(library: string, target: object, types: MemberTypes<Members>): Members {
  for (const [name, type] of Object.entries(types)) {
    invariant(typeof Reflect.get(target, name) === type, `${library} has the private ${type} ${name}`);
  }
  return target as Members;
}
