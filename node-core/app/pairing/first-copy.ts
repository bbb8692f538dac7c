/** What a computer that joins by mail takes besides the events: the files of its records, and the network settings. */
import type { AccountRef, Backfiller } from '../../account/sync/fill.ts'
import type { SyncPeer } from '../../account/sync/peer.ts'
import { changeSettings } from '../../config/change-settings.ts'
import { readSettings } from '../../config/config.ts'
import type { FillCursor, FillWants } from '../../contract/api/sync.ts'
import type { Details } from '../../network/pairing/wire.ts'

/** Volunteers pay for the relays. Once this much has arrived, further files follow with the library. */
const MAX_FILE_BYTES = 32 * 1024 * 1024
const REQUESTS_PER_MAIL = 8
/** Starts the list of missing items after the chunks, which are imported content. */
const AFTER_CHUNKS = Number.MAX_SAFE_INTEGER

/** Fetches avatars, posts and attachments. The files of imported conversations are not known yet. */
export async function copyFiles(account: AccountRef, backfiller: Backfiller, peer: SyncPeer, signal: AbortSignal): Promise<void> {
  let bytes = 0
  // Each pass takes one piece of every file, so small files arrive first.
  for (let taken = 1; taken > 0 && bytes < MAX_FILE_BYTES;) {
    taken = 0
    const pages = await missingFiles(account, backfiller)
    while (pages.length > 0 && bytes < MAX_FILE_BYTES) {
      const asking = pages
        .splice(0, REQUESTS_PER_MAIL)
        .map((wanted) => peer.fill({ given: { parts: [], blobs: [] }, wanted, after: null }, signal))
      for (const { given } of await Promise.all(asking)) {
        bytes += given.blobs.reduce((sum, piece) => sum + piece.bytes.length, 0)
        taken += await backfiller.take(account, given)
      }
    }
  }
}

async function missingFiles(account: AccountRef, backfiller: Backfiller): Promise<FillWants[]> {
  const pages: FillWants[] = []
  for (let after: FillCursor | null = { part: AFTER_CHUNKS, blob: new Uint8Array(0) }; after;) {
    const { wanted, next } = await backfiller.lacking(account, after)
    if (wanted.blobs.length > 0) pages.push(wanted)
    after = next
  }
  return pages
}

/** Connects this computer as the first one is connected. Of the details, those that the user has set here stay. */
export async function connectLike(dataDirectory: string, { relays, direct }: Details): Promise<void> {
  const own = readSettings(dataDirectory)
  const offered = { ...direct, ...(relays.length > 0 && { mailRelays: relays }) }
  // Any other mode that is set pauses the mailboxes.
  const setsMode = !own['torOnly'] && ('network' in own || (direct && !('p2pListen' in own)))
  await changeSettings(dataDirectory, {
    ...Object.fromEntries(Object.entries(offered).filter(([key]) => !(key in own))),
    ...(setsMode && { network: 'internet' }),
    mail: true,
  })
}
