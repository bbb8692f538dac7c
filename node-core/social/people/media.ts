/** Avatars and remote attachments. The node fetches them on first view, so a reader's browser never contacts their host. */

import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { createCache } from '../../base/cache/index.ts'
import { stripImage } from '../../base/files/index.ts'
import { DAY } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Download } from '../../contract/method.ts'
import { isDid, requestOrAsk } from '../../network/delivery/index.ts'
import { createLocks } from '../../util/lock.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import type { PeopleDeps } from './deps.ts'
import type { Directory } from './directory.ts'
import { avatarRequest } from './messages.ts'
import { shownProfile, storedProfile } from './restore-hold.ts'
import type { OwnProfile } from './types.ts'

const MAX_FILE_BYTES = 8 * 1024 * 1024
const MAX_DOWNLOADS = 64
const TIMEOUT_MS = 20_000
const OPAQUE = 'application/octet-stream'

interface Media {
  bytes: Uint8Array
  mime: string
}

export function createMedia(deps: PeopleDeps, directory: Directory) {
  const { records, blobs, clock } = deps.context
  const { delivery } = deps
  const files = createCache<Media & { time: number }>(deps.context, {
    name: 'people.media',
    source: 'none',
    subject: 'none',
    time: ({ time }) => time,
    limits: () => ({ items: 5000, bytes: 128 * 1024 * 1024, age: 14 * DAY }),
  })
  const exclusive = createLocks()
  const mayTry = createRateLimiter(clock, 5)
  let downloads = 0

  const cached = (account: Did, key: string, load: (signal: AbortSignal) => Promise<Uint8Array>): Promise<Media> =>
    exclusive(`${account} ${key}`, async () => {
      const found = await files.get(account, key)
      if (found) return found
      if (downloads >= MAX_DOWNLOADS || !mayTry(account, key)) throw new VivimError('too-many-requests')
      downloads++
      const bytes = await load(AbortSignal.timeout(TIMEOUT_MS)).finally(() => downloads--)
      // The bytes decide the type, so a remote host cannot have HTML or SVG served from this origin.
      const media = stripImage(bytes) ?? { bytes, mime: OPAQUE }
      await files.put(account, key, { ...media, time: clock.now() })
      return media
    })

  const fetchMedia = (account: Did, url: string): Promise<Media> =>
    cached(account, url, async (signal) => {
      const { status, body } = await delivery.http.request(url, { limit: MAX_FILE_BYTES, signal })
      if (status !== 200) throw new VivimError('not-found')
      return body
    })

  async function ownAvatar(account: Did, profile: Promise<OwnProfile | undefined>): Promise<Media> {
    const avatar = (await profile)?.avatar
    if (!avatar) throw new VivimError('not-found')
    return { bytes: await buffer(blobs.read(account, avatar.blob)), mime: avatar.mediaType }
  }

  async function remoteAvatar(account: Did, id: string): Promise<Media> {
    const avatar = (await directory.profile(account, id))?.avatar
    if (!avatar) throw new VivimError('not-found')
    if (!isDid(id)) return await fetchMedia(account, avatar)
    return await cached(
      account,
      `${id} ${avatar}`,
      async (signal) => (await requestOrAsk(delivery, account, id, avatarRequest, {}, signal)).bytes,
    )
  }

  delivery.answer(avatarRequest, async ({ account }) => ({
    bytes: new Uint8Array((await ownAvatar(account, shownProfile(deps, account))).bytes),
  }))

  return {
    fetchMedia,
    trim: files.trim,
    async avatar(account: Did, id: string): Promise<Download> {
      const { bytes, mime } =
        id === account ? await ownAvatar(account, storedProfile(records(account))) : await remoteAvatar(account, id)
      if (mime === OPAQUE) throw new VivimError('unsupported-media-type')
      return { mediaType: mime, size: bytes.length, open: (range) => Readable.from([bytes.subarray(range?.start, range?.end)]) }
    },
  }
}
