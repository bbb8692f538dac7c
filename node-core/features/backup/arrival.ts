/**
 * A library that was brought back onto a machine that has one, or what is left of one: it was made whole beside the store
 * (`bring-back.ts`), and takes the store's place when a node opens the next time.
 *
 * Invariants: until all of it is there nothing of the store is touched, and what is cut off is removed by the next start; from
 * then on the next start goes on where one was cut off. What was there before is kept.
 */
import { copyFile, readFile, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { isMissing, makeFolder, syncFolder } from '../../adapters/durable-file.ts'
import { isThere, storeParts } from './members.ts'

/** In the data directory, one after the other. */
export const stages = (dataDirectory: string) => ({
  /** Being made: a data directory of its own. */
  arriving: join(dataDirectory, 'arriving'),
  /** Whole; the store of before goes out of its way. */
  arrived: join(dataDirectory, 'arrived'),
  /** The way is free: it moves into its place. */
  settling: join(dataDirectory, 'settling'),
})
/** Where the store of before waits in a stage. */
const former = 'before'
/** Names the folder that the store of before gets: in a stage, and then in the data directory until a person knows of it. */
export const news = 'restored.txt'
/** What knows the store by its backups: of no use to another one. */
const ofStore = [...storeParts, 'backup-chains']
/** Without these nobody could open the store of before again. */
const ofKeys = ['keychain.txt', 'keychain.json']

/**
 * Puts what has arrived into the store's place, before a node opens it; without anything that arrived it does nothing.
 * Answers the folder that now holds the store of before: a data directory with the same keys. Error: `store-locked`.
 * @param keepKeys called with that folder before it is there: has what opens its keys, and is not among its files, open them for good
 */
export async function settleArrival(
  dataDirectory: string,
  keepKeys: (folder: string) => Promise<void>,
): Promise<string | undefined> {
  const { arriving, arrived, settling } = stages(dataDirectory)
  const found = await Promise.all([arriving, arrived, settling].map(isThere))
  if (!found.includes(true)) return undefined
  // every start comes by here: nothing is loaded for what is so rare
  const { lockDirectory } = await import('../../adapters/storage-sqlite/lock.ts')
  const lock = await lockDirectory(dataDirectory)
  try {
    await rm(arriving, { recursive: true, force: true })
    if (await isThere(arrived)) {
      const aside = join(arrived, former)
      await makeFolder(aside)
      for (const name of ofStore) await move(join(dataDirectory, name), join(aside, name))
      for (const name of ofKeys) await unlessMissing(copyFile(join(dataDirectory, name), join(aside, name)))
      await syncFolder(aside)
      await rename(arrived, settling)
      await syncFolder(dataDirectory)
    }
    if (!(await isThere(settling))) return undefined
    for (const name of ofStore) await move(join(settling, name), join(dataDirectory, name))
    const kept = join(dataDirectory, await readFile(join(settling, news), 'utf8'))
    await keepKeys(kept)
    await move(join(settling, former), kept)
    await copyFile(join(settling, news), join(dataDirectory, news))
    await syncFolder(dataDirectory)
    // What is half removed has no name for the folder any more: it must not be taken for one that settles.
    await rename(settling, arriving)
    await rm(arriving, { recursive: true, force: true })
    return kept
  } finally {
    await lock.release(true)
  }
}

/** The folder with the store of before, where a library was brought back and nobody has been told yet. */
export async function settledNews(dataDirectory: string): Promise<string | undefined> {
  try {
    return join(dataDirectory, await readFile(join(dataDirectory, news), 'utf8'))
  } catch (error) {
    if (isMissing(error)) return undefined
    throw error
  }
}

/** A person has been told of it. */
export const forgetNews = (dataDirectory: string): Promise<void> => rm(join(dataDirectory, news), { force: true })

const move = (from: string, to: string): Promise<void> => unlessMissing(rename(from, to))

async function unlessMissing(work: Promise<void>): Promise<void> {
  try {
    await work
  } catch (error) {
    if (!isMissing(error)) throw error
  }
}
