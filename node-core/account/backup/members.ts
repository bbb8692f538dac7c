/** The files that a backup is made of. */
import { join } from 'node:path'
import { fileSize, namesIn } from '../../adapters/optional-file.ts'
import { throwIfCancelled } from '../../contract/errors.ts'

/** The files and folders of a store. Restore refuses a directory containing any of them. */
export const storeParts = ['store.db', 'store.db-wal', 'store.db-shm', 'blobs', 'staging', 'backups']

/** A file that goes into the backup. */
export interface Member {
  name: string
  path: string
  size: number
}
/** Lists all completely written blobs in sorted order. */
export async function blobMembers(dataDirectory: string, signal: AbortSignal | undefined): Promise<Member[]> {
  const members: Member[] = []
  const root = join(dataDirectory, 'blobs')
  for (const account of (await sortedNames(root)).filter((name) => /^[0-9a-f]{16}$/.test(name))) {
    for (const part of await sortedNames(join(root, account))) {
      throwIfCancelled(signal)
      for (const name of await sortedNames(join(root, account, part))) {
        const path = join(root, account, part, name)
        const size = await fileSize(path)
        if (size !== undefined) members.push({ name: `blobs/${account}/${part}/${name}`, path, size })
      }
    }
  }
  return members
}

/** Total size in bytes. */
export const totalSize = (members: readonly Member[]): number => members.reduce((bytes, { size }) => bytes + size, 0)

const sortedNames = async (folder: string): Promise<string[]> => (await namesIn(folder)).sort()
