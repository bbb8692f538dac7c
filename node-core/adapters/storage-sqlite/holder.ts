/** Reads the file that names the holder of the store lock. That does not load SQLite. */
import { readIfThere } from '../optional-file.ts'
import { storeFiles } from './files.ts'

/**
 * What started a node in the background: an agent, `vivim start` or the system's service manager. Such a node yields: it closes
 * the store when another process wants it.
 */
export const backgrounds = ['agents', 'user', 'service'] as const
export type Background = (typeof backgrounds)[number]

/** The last line for a holder that yields. Release 0.5.0 reads and writes it too. */
const YIELDS = 'standby\n'

export const holderText = (background: Background | undefined): string =>
  `${process.pid}\n${background ? `${background}\n${YIELDS}` : ''}`

export interface Holder {
  pid: number | undefined
  background: Background | undefined
}

/** The process that has the store open, or that crashed with it open. */
export async function readHolder(directory: string): Promise<Holder | undefined> {
  const text = await readIfThere(storeFiles(directory).running)
  if (text === undefined) return undefined
  const named = backgrounds.find((one) => one === text.split('\n')[1])
  return { pid: Number.parseInt(text, 10) || undefined, background: text.endsWith(YIELDS) ? (named ?? 'agents') : undefined }
}

/** A command or the app may ask any background node for the store. Among those nodes, only the agents' yields to another. */
export const yieldsTo = (holder: Background | undefined, asker: Background | undefined): boolean =>
  holder !== undefined && (asker === undefined || (holder === 'agents' && asker !== 'agents'))
