/** Handlers for `contract/api/library/watching.ts`. */
import { realpath } from 'node:fs/promises'
import { dirname, isAbsolute, resolve, sep } from 'node:path'
import type { watching as methods } from '../../../contract/api/library/watching.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Handlers } from '../../../contract/method.ts'
import type { Reader } from '../../../ports/storage.ts'
import type { ImportOwner } from '../records.ts'
import { type KnownFolders, suggestFolders } from './suggestions.ts'
import type { Watching } from './watching.ts'

export interface WatchingHandlerDeps {
  watching: Watching
  reader: Reader
  accountOf(did: Did): ImportOwner
  dataDirectory: string
  places: KnownFolders
}

export function watchingHandlers(parts: WatchingHandlerDeps): Handlers<typeof methods> {
  const { watching, reader, accountOf, dataDirectory, places } = parts
  /** On a multi-account node, only local callers may access the host's folders. */
  async function only(caller: string, account: Did): Promise<void> {
    if (caller === 'local') return
    if (await reader.get('SELECT id FROM account WHERE did <> ?', [account]))
      throw new VivimError('forbidden', 'Only the node’s owner can manage watched folders on a node with multiple accounts.')
  }
  return {
    async 'watching.list'(_, { caller, account }) {
      await only(caller, account)
      return { items: watching.list(accountOf(account)) }
    },
    async 'watching.suggest'(_, { caller, account }) {
      await only(caller, account)
      const watched = new Set(watching.list(accountOf(account)).map(({ path }) => path))
      return { items: await suggestFolders(places, watched) }
    },
    async 'watching.set'({ path, kind, given }, { caller, account }) {
      await only(caller, account)
      await assertWatchable(path, dataDirectory)
      return await watching.add(accountOf(account), { path: resolve(path), kind }, given)
    },
    async 'watching.remove'({ path }, { caller, account }) {
      await only(caller, account)
      await watching.remove(accountOf(account), resolve(path))
      return {}
    },
  }
}

/** Rejects file system roots and folders that overlap the data directory. Error: `bad-request`. */
async function assertWatchable(path: string, dataDirectory: string): Promise<void> {
  if (!isAbsolute(path)) throw new VivimError('bad-request', 'path: must be absolute.')
  const real = async (one: string): Promise<string> => await realpath(one).catch(() => resolve(one))
  const [folder, data] = await Promise.all([real(path), real(dataDirectory)])
  if (dirname(folder) === folder) throw new VivimError('bad-request', 'path: cannot watch an entire disk.')
  if (`${folder}${sep}`.startsWith(`${data}${sep}`) || `${data}${sep}`.startsWith(`${folder}${sep}`))
    throw new VivimError('bad-request', 'path: must not overlap the node’s data directory.')
}
