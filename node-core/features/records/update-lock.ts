/** Orders one account's updates. */

export type UpdateLock = <T>(subject: string | undefined, work: () => Promise<T>) => Promise<T>

/** Work without a subject runs alone. Work with one overlaps only work about other subjects. Nothing overtakes work that it must wait for. */
export function createUpdateLock(): UpdateLock {
  let lastAlone: Promise<unknown> = Promise.resolve()
  const sinceThen = new Map<string, Promise<unknown>>()
  return (subject, work) => {
    const earlier =
      subject === undefined ? Promise.all([lastAlone, ...sinceThen.values()]) : (sinceThen.get(subject) ?? lastAlone)
    const result = earlier.then(work)
    const release = (): void => {
      if (subject !== undefined && sinceThen.get(subject) === settled) sinceThen.delete(subject)
    }
    const settled = result.then(release, release)
    if (subject === undefined) {
      lastAlone = settled
      sinceThen.clear()
    } else sinceThen.set(subject, settled)
    return result
  }
}
