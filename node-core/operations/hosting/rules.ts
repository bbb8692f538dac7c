/** Decides which methods a hosted user may call. A new resource is closed to them until its feature lists it as `hosted`. */
import type { Method } from '../../contract/method.ts'

/** `hosted` holds resources, whose account-scoped methods are allowed, and single methods. */
export function userMayCall(
  hosted: ReadonlySet<string>,
  name: string,
  method: Method,
  { invited }: { invited: boolean },
): boolean {
  // This connects to any address, including private ones, so only accounts that the operator created may do it.
  if (name === 'nodes.add') return !invited
  if (method.callers === 'open' || hosted.has(name)) return true
  return method.scope !== 'node' && hosted.has(name.slice(0, name.indexOf('.')))
}
