/** Detects a missing database, so that it is not silently replaced with an empty one. */

import { stat } from 'node:fs/promises'
import { join } from 'node:path'
import { VivimError } from '../../contract/errors.ts'
import { readMarker } from './marker.ts'

/**
 * Distinguishes a lost store from a new one by the marker written after the first open. An empty file without a marker comes
 * from an interrupted first start and counts as new.
 */
export async function storeState(directory: string): Promise<'there' | 'lost' | 'new'> {
  const facts = await stat(join(directory, 'store.db')).catch(() => undefined)
  if (facts && facts.size > 0) return 'there'
  return (await readMarker(directory)) === undefined ? 'new' : 'lost'
}

/** Throws `storage-corrupt` if the store is lost. */
export async function refuseLostStore(directory: string): Promise<void> {
  if ((await storeState(directory)) === 'lost')
    throw new VivimError('storage-corrupt', `${join(directory, 'store.db')} is missing or empty. No new database was created.`)
}
