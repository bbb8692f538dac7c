/** Codex names a thread's first file `rollout-TIME-THREAD.jsonl`, and its later ones `rollout-TIME-THREAD_FILE.jsonl`. */

/** `file` is the id by which a fork or a later file refers to this one. */
export function rolloutIds(path: string): { thread: string; file: string } | undefined {
  const [, thread, file] = /(?:^|[\\/])rollout-[\dT-]{19}-([\da-f-]{36})(?:_([\da-f-]{36}))?[^\\/]*$/i.exec(path) ?? []
  return thread ? { thread, file: file ?? thread } : undefined
}

/** Forks are followed through this many files. */
export const MAX_ANCESTORS = 100

/** The given files, the other files of their threads, and those of the threads that they were forked from. */
export async function withAncestors(
  paths: readonly string[],
  all: readonly string[],
  baseOf: (path: string) => Promise<string | undefined> | string | undefined,
): Promise<string[]> {
  const found = new Set(paths)
  const named = (id: string): string[] => all.filter((path) => path.includes(id) && rolloutIds(path))
  for (const path of found) {
    const base = rolloutIds(path) && found.size < paths.length + MAX_ANCESTORS ? await baseOf(path) : undefined
    if (!base || !/^[\da-f-]{36}$/i.test(base)) continue
    for (const file of named(base)) for (const sibling of named(rolloutIds(file)?.thread ?? base)) found.add(sibling)
  }
  return [...found]
}
