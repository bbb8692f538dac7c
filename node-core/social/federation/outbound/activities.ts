/** Translates the features' messages to activities. Any other message has no translation and never leaves this way. */
import { hash } from 'node:crypto'
import type { MessageKind, Outgoing } from '../../../network/delivery/index.ts'
import {
  likeMessage,
  type ReplyBody,
  replyDeleteMessage,
  replyMessage,
  replyUpdateMessage,
  reshareMessage,
} from '../../feed/index.ts'
import {
  acceptMessage,
  blockMessage,
  followMessage,
  profileMessage,
  rejectMessage,
  reportMessage,
  unfollowMessage,
} from '../../people/index.ts'
import { postDelete, postIdOf, postPublish, postUpdate } from '../../sharing/index.ts'
import { accountDeleteMessage } from '../account-deletion.ts'
import type { BridgeDeps } from '../deps.ts'
import { type Author, urlOfActor, urlOfPost } from '../local.ts'
import { movedMessage } from '../moves.ts'
import { authorization, authorizationUrl, quoteAnswerMessage, quotedMessage, quoteRequestMessage } from '../quotes.ts'
import { type SentActivity, sentName } from '../store.ts'
import { actorUrl, type ObjectKind, objectUrl } from '../urls.ts'
import { type Document, isoTime, webUrl } from '../vocabulary.ts'
import { approvalDeleteMessage } from './given-approvals.ts'
import { actorDocument, createActivity, inGroup, postNote, replyNote, toEveryone } from './objects.ts'
import { quoteRequest } from './quote-requests.ts'

interface Draft {
  readonly deps: BridgeDeps
  readonly author: Author
  readonly message: Outgoing
  readonly to: string
}
export interface Translation {
  /** `each`: the activity names its recipient. `all`: every recipient gets the same one. */
  readonly scope: 'each' | 'all'
  build(draft: Draft): Built
}
type Built = Document | undefined | Promise<Document | undefined>

const translation = <Body>(
  kind: MessageKind<Body>,
  scope: Translation['scope'],
  build: (body: Body, draft: Draft) => Built,
): [string, Translation] => [kind.type, { scope, build: (draft) => build(kind.schema.parse(draft.message.body), draft) }]

const activityId = ({ author, message }: Draft, id = message.id): string => `${author.view.actor}/activities/${id}`
const activity = (draft: Draft, type: string, object: unknown, audience: Document = { to: [draft.to] }): Document => ({
  id: activityId(draft),
  type,
  actor: draft.author.view.actor,
  object,
  published: isoTime(draft.message.time),
  ...audience,
})
const broadcast = (draft: Draft, type: string, object: unknown): Document =>
  activity(draft, type, object, toEveryone(draft.author.view.actor))

const answer = (draft: Draft, type: string, follow: string | undefined): Document =>
  activity(draft, type, {
    ...(webUrl(follow) && { id: follow }),
    type: 'Follow',
    actor: draft.to,
    object: draft.author.view.actor,
  })

const deletion = (draft: Draft, kind: ObjectKind, key: string): Document =>
  broadcast(draft, 'Delete', {
    id: objectUrl(draft.author.view.actor, kind, postIdOf(draft.author.account, key)),
    type: 'Tombstone',
  })

async function replyUpdate(reply: ReplyBody, draft: Draft): Promise<Document> {
  const note = await replyNote(draft.deps, draft.author, reply)
  return activity(draft, 'Update', { ...note, updated: isoTime(draft.message.time) }, { to: note['to'], cc: note['cc'] })
}

/** The group in whose thread a public post or reply is. */
async function groupOf({ deps, author }: Draft, { id }: { id: string }): Promise<string | undefined> {
  const place = await deps.feed.locate(author.account, id)
  return place?.public ? place.group : undefined
}

const noteSent = ({ deps, author }: Draft, id: string, sent: SentActivity): Promise<void> =>
  deps.store.remember(author.account, 'out', sentName(id), sent)

/** An activity or its Undo. Each repetition needs a new id, so the last one is stored for the Undo to name. */
async function toggle(
  draft: Draft,
  active: boolean,
  type: string,
  object: string | undefined,
  audience?: Document,
): Promise<Document | undefined> {
  if (!object) return undefined
  const { account, view } = draft.author
  const name = `${type} ${object}`
  const fields = { type, actor: view.actor, object }
  if (active) {
    await draft.deps.store.remember(account, 'out', name, { id: activityId(draft), ...fields })
    await noteSent(draft, draft.message.id, { type, object })
    return activity(draft, type, object, audience)
  }
  const undone = (await draft.deps.store.recall(account, 'out', name)) ?? {
    id: activityId(draft, hash('sha256', name)),
    ...fields,
  }
  return activity(draft, 'Undo', undone, audience)
}

export const translations: ReadonlyMap<string, Translation> = new Map([
  translation(followMessage, 'each', async (_body, draft) => {
    await noteSent(draft, draft.message.id, { type: 'Follow', object: draft.to })
    return activity(draft, 'Follow', draft.to)
  }),
  translation(unfollowMessage, 'each', async ({ follow = 'follow' }, draft) => {
    await noteSent(draft, follow, { type: 'Undo', object: draft.to })
    return activity(draft, 'Undo', {
      id: activityId(draft, follow),
      type: 'Follow',
      actor: draft.author.view.actor,
      object: draft.to,
    })
  }),
  translation(acceptMessage, 'each', ({ follow }, draft) => answer(draft, 'Accept', follow)),
  translation(rejectMessage, 'each', ({ follow }, draft) => answer(draft, 'Reject', follow)),
  translation(blockMessage, 'each', ({ active }, draft) => toggle(draft, active, 'Block', draft.to)),
  translation(reportMessage, 'each', async ({ posts, comment }, draft) => {
    const located = await Promise.all(posts.map((id) => draft.deps.feed.locate(draft.author.account, id)))
    const urls = located.flatMap((item, index) => (item?.parent ?? item?.post)?.url ?? webUrl(posts[index]) ?? [])
    return { ...activity(draft, 'Flag', [draft.to, ...urls], {}), content: comment }
  }),
  translation(profileMessage, 'all', async (_body, draft) =>
    broadcast(draft, 'Update', await actorDocument(draft.deps, draft.author)),
  ),
  translation(accountDeleteMessage, 'all', (_body, draft) => broadcast(draft, 'Delete', draft.author.view.actor)),
  translation(movedMessage, 'all', (_body, draft) => {
    const target = actorUrl(draft.deps.origin(), draft.author.account)
    return target === draft.author.view.actor ? undefined : { ...broadcast(draft, 'Move', draft.author.view.actor), target }
  }),

  translation(postPublish, 'all', async (post, { deps, author }) =>
    post.audience === 'public' && !post.limited ? createActivity(await postNote(deps, author, post)) : undefined,
  ),
  translation(postUpdate, 'all', async (post, draft) => {
    if (post.audience !== 'public' || post.limited) return deletion(draft, 'posts', post.key)
    return broadcast(
      draft,
      'Update',
      await postNote(draft.deps, draft.author, { ...post, updated: post.updated ?? post.revision }),
    )
  }),
  translation(quotedMessage, 'all', async ({ key }, draft) => {
    const { deps, author } = draft
    const post = await deps.sharing.publicPost(author.account, postIdOf(author.account, key))
    return post && broadcast(draft, 'Update', await postNote(deps, author, post))
  }),
  translation(postDelete, 'all', ({ key }, draft) => deletion(draft, 'posts', key)),

  translation(replyMessage, 'each', async (reply, draft) => {
    const { deps, author, to } = draft
    if (!reply.public && to !== (reply.parent ?? reply.post).author) return undefined
    return reply.edited ? await replyUpdate(reply, draft) : createActivity(await replyNote(deps, author, reply))
  }),
  translation(replyUpdateMessage, 'all', replyUpdate),
  translation(quoteRequestMessage, 'each', ({ key }, { deps, author, to }) => quoteRequest(deps, author, key, to)),
  translation(replyDeleteMessage, 'all', async ({ key, post }, draft) =>
    inGroup(deletion(draft, 'replies', key), await groupOf(draft, post)),
  ),
  translation(quoteAnswerMessage, 'each', ({ request, allowed, ...quote }, draft) => {
    const { deps, author } = draft
    const object = objectUrl(author.view.actor, 'posts', quote.post)
    const asked = { id: request, type: 'QuoteRequest', actor: quote.actor, object, instrument: quote.quote }
    if (!allowed) return activity(draft, 'Reject', asked)
    return { ...activity(draft, 'Accept', asked), result: authorizationUrl(deps, author.account, quote) }
  }),
  translation(approvalDeleteMessage, 'each', ({ url, ...quote }, draft) =>
    activity(draft, 'Delete', authorization(url, draft.author.view.actor, quote)),
  ),
  translation(likeMessage, 'each', async ({ post, active }, draft) =>
    toggle(draft, active, 'Like', post.url, inGroup({ to: [post.author] }, await groupOf(draft, post))),
  ),
  translation(reshareMessage, 'all', async ({ post, active }, draft) => {
    const { deps, author } = draft
    const original = await urlOfActor(deps, author.account, post.author)
    if (!original) return undefined
    return toggle(draft, active, 'Announce', await urlOfPost(deps, author.account, post), toEveryone(author.view.actor, original))
  }),
])
