/** "Save to library": copies a post into a conversation that names its author. */

import { Readable } from 'node:stream'
import { defineCollection, lastWriter, type RecordBatch, type Records } from '../../base/records/index.ts'
import { conversationId } from '../../contract/api/fields.ts'
import type { Part } from '../../contract/content.ts'
import type { ConversationId, Did } from '../../contract/ids.ts'
import { asOwner } from '../../contract/owner-scope.ts'
import type { Person } from '../../contract/social/person.ts'
import type { PostContent, StoredPost } from '../../contract/social/post.ts'
import { creditLine, messagesOf } from '../../contract/social/post-messages.ts'
import { conversationEvent } from '../../library/conversations/index.ts'
import { recordOriginals, savedByReaders } from '../../library/projects/index.ts'
import { unreachable } from '../people/index.ts'
import { conversationsIn, noteSavedCopy, shares } from '../sharing/index.ts'
import type { FeedDeps } from './deps.ts'

export const savedPosts = defineCollection({
  name: 'feed.saved',
  source: 'none',
  subject: { post: 'key' },
  schema: conversationId,
  merge: lastWriter,
  repeated: 'merged',
})

export const savedCopies = (records: Records): Promise<{ post: string; conversation: ConversationId }[]> =>
  records.cached([savedPosts], 'all', async () =>
    (await records.all(savedPosts)).map(({ key, value }) => ({ post: key, conversation: value })),
  )

/** When the user saves their own post, records the share's conversations as the originals of the saved copy. */
export async function traceSavedPost(batch: RecordBatch, post: string, copy: ConversationId): Promise<void> {
  const share = await batch.get(shares, post)
  const originals = share && conversationsIn(share)
  if (originals?.length) await recordOriginals(batch, copy, originals)
}

/** The library's copy of a post, unless the user has deleted it. */
async function savedCopy({ context, library }: FeedDeps, account: Did, post: string): Promise<ConversationId | undefined> {
  const id = await context.records(account).get(savedPosts, post)
  return id && (await library.existing(asOwner(context.accountOf(account)), [id])).has(id) ? id : undefined
}

/** `byReader` says that a token or an assistant saves it, which may also have written the post. See `savedByReaders`. */
export async function savePost(deps: FeedDeps, account: Did, post: StoredPost, byReader: boolean): Promise<ConversationId> {
  const { blobs, writer, clock } = deps.context
  const { sharing, people } = deps
  const existing = await savedCopy(deps, account, post.id)
  if (existing) return existing
  const { content, files } = await sharing.open(account, post)
  const store = async (bytes: Uint8Array): Promise<string> => (await blobs.put(account, Readable.from([bytes]))).id
  const attachments: Part[] = []
  for (const [n, { kind, name, mime, alt, url }] of content.attachments.entries()) {
    const bytes = files[n] ?? (url ? (await people.fetchMedia(account, url).catch(unreachable))?.bytes : undefined)
    const file = bytes && { blob: await store(bytes), size: bytes.length }
    attachments.push({
      type: 'attachment',
      kind,
      name,
      mime,
      pointer: `post://${post.id}/${n}`,
      ...file,
      ...(alt && { text: alt }),
    })
  }
  const author = await people.person(account, post.author)
  const { messages, current } = messagesOf(content, attachments, attribution(post, author, content))
  const conversation = {
    title: content.title || `Post by ${author.name}`,
    created: Math.min(post.published, clock.now()),
    updated: clock.now(),
    tags: ['saved'],
    current,
    messages: messages.map((message) =>
      message.role === 'user' && post.author !== account ? { ...message, author: author.name } : message,
    ),
    extra: {
      savedFrom: {
        post: post.id,
        author: author.id,
        handle: author.handle,
        audience: post.audience,
        ...(post.circle && { circle: post.circle }),
      },
    },
  }
  const { id, change } = await conversationEvent(account, deps.context.random(16), conversation, store)
  // The marker goes first: without its conversation it counts as absent, so a crash cannot cause a second copy.
  await deps.context.records(account).update((batch) => {
    batch.put(savedPosts, post.id, id)
    if (byReader) batch.put(savedByReaders, id, 'conversation')
    noteSavedCopy(batch, account, id, post, content)
    return traceSavedPost(batch, post.id, id)
  })
  await writer.append(deps.context.accountOf(account).id, [change])
  return id
}

const attribution = ({ url }: StoredPost, author: Person, { warning, comment }: PostContent): (string | undefined)[] => [
  creditLine(author),
  url,
  warning && `Content warning: ${warning}`,
  comment,
]
