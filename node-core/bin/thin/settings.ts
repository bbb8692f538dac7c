/** The settings that a thin client needs before it reaches a node. */

import { readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { storeFiles } from '../../adapters/storage-sqlite/files.ts'
import { settingsFile } from '../../config/folders.ts'
import { attempt } from '../../contract/attempt.ts'
import type { Place } from '../client/place.ts'

/** Not validated: the node reports a wrong setting when it starts. */
const saved = ({ dataDirectory }: Place, key: string): unknown =>
  attempt(() => JSON.parse(readFileSync(settingsFile(dataDirectory), 'utf8'))[key])

/** A cluster's accounts belong to its own nodes, so no agent starts one. */
export const isCluster = (place: Place): boolean =>
  Boolean(place.environment['VIVIM_DATABASE_URL'] || saved(place, 'databaseUrl'))

export const usesNetwork = (place: Place): boolean =>
  (place.environment['VIVIM_NETWORK'] || (saved(place, 'network') ?? 'off')) !== 'off' ||
  ['mail', 'publicUrl'].some((key) => saved(place, key))

export const hasStore = ({ dataDirectory }: Place): boolean =>
  Boolean(attempt(() => statSync(storeFiles(dataDirectory).store).size))

export const usesSystemKeychain = ({ dataDirectory }: Place): boolean =>
  attempt(() => readFileSync(join(dataDirectory, 'keychain.txt'), 'utf8').trim()) === 'os'
