/** Ends the background nodes of a data directory. It sends no signal, because a recorded process id may be another program's. */

import { existsSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { setTimeout as wait } from 'node:timers/promises'
import { assertNotRedirected } from '../../adapters/confinement.ts'
import { type Holder, readHolder } from '../../adapters/storage-sqlite/holder.ts'
import { VivimError } from '../../contract/errors.ts'
import { signalFiles } from './place.ts'
import { isStarting, isStoreTaken } from './start.ts'

/** A node may be upgrading the store, which it cannot interrupt. */
const STOP_WAIT_MS = 60_000
const POLL_MS = 50

/** The process that has the store now. */
export const liveHolder = async (dataDirectory: string): Promise<Holder | undefined> =>
  (await isStoreTaken(dataDirectory)) ? await readHolder(dataDirectory) : undefined

/** Also ends those that wait for the store. Returns whether one had it. Error: `store-locked` if it does not end. */
export async function stopBackground(dataDirectory: string): Promise<boolean> {
  if (!existsSync(dataDirectory)) return false
  assertNotRedirected(dataDirectory)
  const isRunning = async (): Promise<boolean> =>
    isStarting(dataDirectory) || (await liveHolder(dataDirectory))?.background !== undefined
  const wasRunning = await isRunning()
  await writeFile(signalFiles(dataDirectory).stop, '', { mode: 0o600 })
  for (const deadline = performance.now() + STOP_WAIT_MS; await isRunning(); await wait(POLL_MS))
    if (performance.now() > deadline) throw new VivimError('store-locked', 'The node did not stop within a minute.')
  return wasRunning
}
