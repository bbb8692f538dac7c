/** Describes the copies of the database that upgrades have kept. */
import { listUpgradeCopies, type UpgradeCopy } from '../../adapters/storage-sqlite/upgrade-copies.ts'
import { bytes, formatDateTime } from './format.ts'

export const describeUpgradeCopy = (copy: UpgradeCopy): string =>
  `An upgrade kept a copy of the database from ${formatDateTime(copy.created)} in ${copy.path} (${bytes(copy.bytes)}). ` +
  `What you delete stays in it until it is removed on ${formatDateTime(copy.expires)}. “vivim backups remove-copy” removes it now.`

export const describeUpgradeCopies = async (directory: string): Promise<string[]> =>
  (await listUpgradeCopies(directory)).map(describeUpgradeCopy)
