/** The `social/` folder of an export. It is built from API responses, so it holds no keys. */

import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import type { ArchiveEntry } from '../../base/exporter.ts'
import type { circles } from '../../contract/api/social/circles.ts'
import type { people } from '../../contract/api/social/people.ts'
import type { shares } from '../../contract/api/social/shares.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { Cursor } from '../../contract/ids.ts'
import { decoded, type Encoded, type Handlers } from '../../contract/method.ts'
import type { ScopedCall } from '../../library/conversations/index.ts'
import { ignoreCorrupt } from '../../library/export/index.ts'
import type { PostExports } from '../feed/index.ts'
import type { ReadGuests } from './guests.ts'
import { postFiles } from './posts.ts'

type SocialHandlers = Handlers<typeof people & typeof circles & typeof shares>

async function all<T>(
  list: (page: { cursor: Cursor | undefined; limit: number }) => Promise<{ items: T[]; next: Cursor | null } | Encoded>,
): Promise<T[]> {
  const items: T[] = []
  let cursor: Cursor | undefined
  do {
    const page = decoded(await list({ cursor, limit: 200 }))
    items.push(...page.items)
    cursor = page.next ?? undefined
  } while (cursor)
  return items
}

export const socialExport = (api: SocialHandlers, posts: PostExports, readGuests: ReadGuests) =>
  async function* ({ account, scope }: ScopedCall, time: number, signal: AbortSignal): AsyncGenerator<ArchiveEntry> {
    const call = { account, signal, caller: 'session', capabilities: ['read'], scope } as const
    const file = (path: string, content: string | Uint8Array): ArchiveEntry => ({
      path: `social/${path}`,
      time,
      compress: typeof content === 'string',
      content: Readable.from([Buffer.from(content)]),
    })
    const json = (name: string, value: unknown): ArchiveEntry => file(`${name}.json`, JSON.stringify(value, undefined, 2))

    const { profile } = decoded(await api['profile.get']({}, call))
    if (!profile) return
    yield json('profile', profile)
    const avatar = profile.avatar && (await ignoreCorrupt(api['people.avatar']({ person: account }, call)))
    if (avatar) yield file(avatar.mediaType.replace('image/', 'avatar.'), await buffer(avatar.open(undefined, signal)))
    for (const relation of ['following', 'followers', 'muted', 'blocked'] as const)
      yield json(relation, await all((page) => api['people.list']({ relation, ...page }, call)))
    const joined = await all((page) => api['circles.list'](page, call))
    yield json(
      'circles',
      await Promise.all(joined.map(async ({ id }) => decoded(await api['circles.get']({ circle: id }, call)))),
    )
    for (const { id } of await all((page) => api['shares.list'](page, call))) {
      // A share that quotes a closed post is closed too.
      const found = await Promise.resolve(api['shares.get']({ share: id }, call)).catch(ignoreErrors('not-found'))
      if (!found) continue
      // A secret link contains its key.
      const { link: _, ...share } = decoded(found)
      // A revoked share has no post, but still has these replies.
      yield json(`shares/${id}`, { ...share, guestThread: await readGuests(call, id) })
    }
    yield* postFiles(posts.list(call), {
      title: 'Your posts, and private posts shared with you',
      folder: 'social/posts/',
      attachments: '',
      withJson: true,
      guestsOf: (post) => readGuests(call, post),
      time,
    })
    yield json('responses', await posts.responses(call))
  }
