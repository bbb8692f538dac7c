/** The paths that a session names. They are handled as text, and never looked up. Pure. */
import { posix } from 'node:path'

export const withSlashes = (path: string): string => path.replaceAll('\\', '/').replace(/(?<=.)\/$/, '')
const isAbsolute = (path: string): boolean => /^(?:[a-z]:)?\//i.test(path)
const nestedWorktree = /^(?:\.\w+\/worktrees|\.worktrees)\/[^/]+\//

/** A file's path within its checkout, which is the same in every worktree. Undefined for a file elsewhere, such as a plan. */
export function pathInProject(changed: string, folder: string | undefined, roots: readonly string[]): string | undefined {
  const path = withSlashes(changed.split(' → ').at(-1) ?? changed)
  const base = withSlashes(folder ?? '')
  if (!isAbsolute(base)) return path
  const whole = isAbsolute(path) ? posix.normalize(path) : posix.join(base, path)
  const root = [...roots, base].find((one) => whole.startsWith(`${one}/`))
  return root && whole.slice(root.length + 1).replace(nestedWorktree, '')
}
