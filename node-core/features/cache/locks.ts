/** Returns a function that runs tasks with the same key one at a time, for read-modify-write sequences. */
export function createLocks(): <T>(key: string, task: () => Promise<T>) => Promise<T> {
  const tails = new Map<string, Promise<void>>()
  return (key, task) => {
    const result = tails.get(key)?.then(task) ?? task()
    const release = (): void => {
      if (tails.get(key) === tail) tails.delete(key)
    }
    const tail = result.then(release, release)
    tails.set(key, tail)
    return result
  }
}
