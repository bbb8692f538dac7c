/** Writes, edits, receives and deletes replies. */

import { KEY_REUSED } from '../../base/cache/index.ts'
import type { RecordBatch } from '../../base/records/index.ts'
import { relayRetention } from '../../contract/durations.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import { isPhoneFriend } from '../../contract/social/phone-friend.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import { mentionsIn } from '../../contract/social/post-text.ts'
import { scopedId } from '../../crypto/scoped-id.ts'
import { isDid } from '../../network/delivery/index.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import { unreachable } from '../people/index.ts'
import { afterRevocations, postIdOf } from '../sharing/index.ts'
import type { FeedDeps } from './deps.ts'
import { createMemberReplies } from './member-replies.ts'
import { type ReplyBody, replyDeleteMessage, replyMessage, replyStatement } from './messages.ts'
import { anchorOf, quotationFrom } from './passages.ts'
import type { Posts } from './posts.ts'
import { fediverseHolders, messagesOf, recipientsOf } from './reply-copies.ts'
import { isEditable, isPhoneThread, isReply, loggedResponses, type Response, type StoredReply } from './responses.ts'
import { refOf } from './rules.ts'
import { noteReply, replyOf, type Threads } from './threads.ts'
import type { Decision } from './types.ts'

const REPLIES_PER_SENDER_AND_HOUR = 200

const fediverseTexts = ({ author, content }: StoredPost, parent: StoredReply | undefined): (string | undefined)[] => [
  ...(parent && !isDid(parent.author) ? [parent.body.text] : []),
  ...(isDid(author) ? [] : [content.comment, content.title]),
]

/** An addition to an own answer to a friend on Delta Chat answers that friend too, so that it stays between the two. */
const parentRefOf = (account: Did, parent: StoredReply): ReplyBody['parent'] =>
  parent.author === account && isPhoneThread(parent) ? parent.body.parent : refOf({ ...parent, key: parent.body.key })

export function createReplies(deps: FeedDeps, posts: Posts, threads: Threads) {
  const { clock, random } = deps.context
  const { delivery, people, timeline, responses, withPost } = deps
  const mayReply = createRateLimiter(clock, REPLIES_PER_SENDER_AND_HOUR)
  const toMembers = createMemberReplies(deps, posts, threads, mayReply)

  async function resolveMentions(account: Did, text: string): Promise<string[]> {
    const addresses = mentionsIn(text).filter((name) => name.includes('@'))
    const ids = await Promise.all(addresses.map((address) => people.resolve(account, address).catch(unreachable)))
    return ids.filter((id) => id !== undefined)
  }

  /** The reply that an earlier attempt wrote. A retry must not bring back one that was deleted since. */
  async function writtenBefore(account: Did, key: string, text: string): Promise<StoredReply | undefined> {
    const earlier = await responses.get(account, postIdOf(account, key))
    // A reply to the Fediverse may begin with a quotation.
    if (isReply(earlier) && !earlier.body.edited && !earlier.body.text.endsWith(text.toWellFormed()))
      throw new VivimError('already-there', KEY_REUSED)
    if (!earlier || isReply(earlier)) return earlier
    throw new VivimError('already-there', 'This reply was sent and then deleted.')
  }

  async function write(
    account: Did,
    target: string,
    text: string,
    quoted?: Parameters<typeof anchorOf>[3],
    retryKey?: string,
    written = Infinity,
  ): Promise<StoredReply> {
    await people.requireProfile(account)
    const key = retryKey ? scopedId('reply-key', target, retryKey) : toBase32(random(16))
    const earlier = retryKey && (await writtenBefore(account, key, text))
    if (earlier) return earlier
    const found = await responses.get(account, target)
    const parent = isReply(found) ? found : undefined
    const { post } = await posts.require(account, parent?.post.id ?? target, 'comment')

    if (parent?.remote?.permissions.comment === false)
      throw new VivimError('forbidden', 'The writer of this reply does not accept answers from you.')
    const isReviewed = parent ? parent.remote?.approvesReplies : !isDid(post.author) && post.needsApproval?.includes('comment')
    const quotation = quoted && quotationFrom(fediverseTexts(post, parent), quoted.quote)
    const isPublic = post.audience === 'public' && (parent?.body.public ?? true)
    // Fediverse servers expect a reply to keep the warning of what it answers.
    const warning = isDid((parent ?? post).author) ? undefined : (parent?.body ?? post.content).warning
    const body: ReplyBody = {
      key,
      post: refOf(post),
      ...(parent && { parent: parentRefOf(account, parent) }),
      text: (quotation ? `${quotation}\n\n${text}` : text).toWellFormed(),
      // Even looking up a name from a private reply would tell its host something.
      mentions: isPublic ? await resolveMentions(account, text) : [],
      // A wrong clock must not put a reply in the future, or before what it answers.
      published: Math.min(clock.now(), Math.max(written, (parent?.body ?? post).published + 1)),
      public: isPublic,
      ...(isPublic && (post.unlisted || parent?.body.unlisted) && { unlisted: true }),
      ...(warning && { warning }),
      ...(quoted && !quotation && { passage: await anchorOf(deps, account, post, quoted) }),
    }
    const revision = written === Infinity ? body.published : clock.now()
    const proof = await delivery.sign(account, replyStatement, body, revision)
    const reply: StoredReply = { ...replyOf(account, revision, replyStatement.schema.parse(body)), proof }
    if (isReviewed) reply.approval = 'pending'
    const to = await recipientsOf(deps, account, body)
    const card = body.mentions?.length ? (await delivery.contact(account, post.author))?.bytes : undefined
    return await withPost(account, post.id, async () => {
      const concurrent = retryKey && (await writtenBefore(account, key, text))
      if (concurrent) return concurrent
      await posts.require(account, post.id, 'comment')
      await storeAndSend(account, post, reply, to, { card })
      return reply
    })
  }

  /** Changes only the text. The reply keeps its place, its passage and its mentions, so an edit reaches nobody new. */
  async function edit(account: Did, id: string, given: string): Promise<StoredReply> {
    const text = given.toWellFormed()
    return await withPost(account, (await responses.requireReply(account, id)).post.id, async () => {
      const before = await responses.requireReply(account, id)
      if (before.author !== account) throw new VivimError('forbidden', 'Only the writer of a reply can edit it.')
      const { post } = await posts.require(account, before.post.id, 'comment')
      if (!isEditable(post, before))
        throw new VivimError('forbidden', 'An edit would not reach this reply’s readers. Delete it and write a new one.')
      if (text === before.body.text) return before
      const revision = Math.max(clock.now(), before.revision + 1)
      const body = { ...before.body, text, edited: revision }
      const { queued, relayed: _, firstQueued = before.body.edited ? undefined : queued, ...kept } = before
      const proof = await delivery.sign(account, replyStatement, body, revision)
      const reply = { ...kept, revision, body, proof, ...(firstQueued && { firstQueued }) }
      const to = new Set([...(await recipientsOf(deps, account, body)), ...(await fediverseHolders(deps, account, before))])
      const superseded = queued === firstQueued ? undefined : queued
      const recipients = [...to].filter((who) => !isPhoneFriend(who))
      await storeAndSend(account, post, reply, recipients, { superseded })
      return await responses.requireReply(account, id)
    })
  }

  /** The caller holds the post's lock. `superseded` is the message with an earlier edit, which need not be sent any more. */
  async function storeAndSend(
    account: Did,
    post: StoredPost,
    reply: StoredReply,
    to: readonly string[],
    { card, superseded }: { card?: Uint8Array | undefined; superseded?: string | undefined } = {},
  ): Promise<void> {
    const { body, proof } = reply
    const tellMembers = await toMembers(account, post, reply, 'add')
    const ofAuthor = (who: string): string | null => (who === post.author && post.circle ? post.circle.id : null)
    const group = post.author === account ? await deps.sharing.groupsOf(account, post.id) : ofAuthor
    await threads.add(account, post, reply, async (batch) => {
      tellMembers(batch)
      if (superseded) await delivery.cancel(batch, superseded)
      if (to.length === 0) return
      const queued = delivery.send(batch, account, replyMessage, { ...body, proof, ...(card && { card }) }, to, { group })
      batch.put(loggedResponses, reply.id, { ...reply, queued, ...(isPhoneThread(reply) && { unverified: null }) })
    })
  }

  /**
   * Everyone refuses a reply that a revoked device has signed. A recent one may not have arrived yet, so it is sent again. Catching
   * up replaces older ones.
   */
  const signAgain = (account: Did, { id, post: { id: postId } }: Response): Promise<void> =>
    withPost(account, postId, async () => {
      const [before, post] = [await responses.get(account, id), (await posts.find(account, postId))?.post]
      if (!isReply(before) || !before.proof || !post || !isDid(post.author) || isPhoneThread(before)) return
      if (await delivery.isStillSigned(account, before.proof)) return
      // A new revision of a restored reply would outrank its later deletion. Confirming the restore runs this again.
      if (before.revision <= ((await deps.sharing.heldBackup(account)) ?? 0)) return
      const revision = Math.max(clock.now(), before.revision + 1)
      const reply = { ...before, revision, proof: await delivery.sign(account, replyStatement, before.body, revision) }
      if (reply.body.published > clock.now() - relayRetention.mail)
        return await storeAndSend(account, post, reply, (await recipientsOf(deps, account, reply.body)).filter(isDid))
      await responses.put(account, post, reply)
      noteReply(deps, account, reply)
    })
  const signing = afterRevocations(deps.context, delivery, loggedResponses, async (account, page) => {
    for (const { value } of page) if (value.author === account && value.proof) await signAgain(account, value)
  })

  /** A reply to someone else's post is taken directly only if it addresses the account or comes from a person it follows. */
  async function isWelcome(account: Did, { author, body }: StoredReply, post: StoredPost | undefined): Promise<boolean> {
    if (post?.author === author) return true
    if (post && isDid(post.author) && (post.audience !== 'public' || !post.permissions.comment)) return false
    if (body.parent?.author === account || body.mentions?.includes(account))
      return (await people.isTrusted(account, author)) || posts.mayMention(account)
    return post !== undefined && (await people.isSubscribed(account, author))
  }

  /** Only the bridge can vouch, and only within Fediverse threads. */
  const isVouchedFor = async (account: Did, { author, post }: StoredReply, via: string | undefined): Promise<boolean> =>
    via !== undefined && !isDid(author) && !isDid(post.author) && (await people.isSubscribed(account, via))

  delivery.on(replyMessage, async ({ account, from, time, body: { proof, card, via, remote, ...body } }) => {
    const reply = isDid(from) ? proof && (await threads.verified(account, proof)) : { ...replyOf(from, time, body), remote }
    if (reply?.author !== from) throw new VivimError('proof-invalid', 'The reply is not signed by its sender.')
    if (!mayReply(account, from)) throw new VivimError('too-many-requests')
    if (await people.isBlocked(account, from)) {
      await threads.deleteBlocked(account, reply)
      throw new VivimError('forbidden')
    }
    const { id } = reply.post
    const known = (await posts.find(account, id))?.post
    if ((known ?? reply.post).author === account) await posts.authorize(account, id, from, 'comment')
    else if (!(await isVouchedFor(account, reply, via)) && !(await isWelcome(account, reply, known))) return
    const fetched = known ? undefined : await posts.obtain(account, reply.post, card)
    await withPost(account, id, async () => {
      // A Fediverse post may allow replies from others than this account.
      if (fetched && (fetched.permissions.comment || !isDid(fetched.author)) && !(await timeline.get(account, id)))
        await timeline.put(account, { post: fetched, at: clock.now() })
      const entry = await posts.find(account, id)
      if (entry) await threads.add(account, entry.post, reply)
    })
  })

  /** Handles a writer's deletion of their reply, which may arrive before the reply does. */
  const withdrawn = (account: Did, postId: string, reply: { id: string; author: string }): Promise<void> =>
    withPost(account, postId, async () => {
      const post = (await posts.find(account, postId))?.post
      if (!post) return
      if (!(await responses.get(account, reply.id))) {
        const mayComment = (await deps.sharing.authorize(account, postId, reply.author, 'comment')).allowed
        if (!mayComment || !mayReply(account, reply.author)) return
      }
      await threads.remove(account, post, reply, reply.author)
    })

  delivery.on(replyDeleteMessage, ({ account, from, body }) =>
    withdrawn(account, body.post.id, { id: postIdOf(from, body.key), author: from }),
  )

  async function remove(account: Did, id: string): Promise<void> {
    const reply = await responses.requireReply(account, id)
    if (reply.author !== account && reply.post.author !== account)
      throw new VivimError('forbidden', 'Only the writer of a reply or the author of the post can delete it.')
    const to =
      reply.author === account
        ? [...(await recipientsOf(deps, account, reply.body)), ...(await fediverseHolders(deps, account, reply))]
        : []
    const post = reply.author === account ? (await posts.find(account, reply.post.id))?.post : undefined
    const tellMembers = await toMembers(account, post, reply, 'remove')
    const send = async (batch: RecordBatch): Promise<void> => {
      tellMembers(batch)
      // The deletion overtakes a copy that is being refused, which must not arrive after it.
      for (const message of messagesOf(reply)) await delivery.cancel(batch, message)
      if (to.length > 0) delivery.send(batch, account, replyDeleteMessage, { post: reply.post, key: reply.body.key }, to)
    }
    await withPost(account, reply.post.id, async () => {
      const entry = await timeline.get(account, reply.post.id)
      if (entry) return await threads.remove(account, entry.post, reply, account, send)
      // The post was evicted, but the user's own reply is still a record.
      await deps.context.records(account).update((batch) => {
        batch.delete(loggedResponses, id)
        return send(batch)
      })
    })
  }

  async function removeOwn(account: Did): Promise<void> {
    for (const { value } of await deps.context.records(account).all(loggedResponses))
      if (isReply(value) && value.author === account) await remove(account, value.id).catch(ignoreErrors('not-found'))
  }

  /** A rejection is final, so that nobody can grow the log by changing their mind. */
  async function decide(account: Did, id: string, { from, approval, approvedBy }: Decision): Promise<boolean> {
    const isKnown = await deps.context.records(account).update(async (batch) => {
      const reply = await batch.get(loggedResponses, id)
      if (!isReply(reply) || reply.author !== account || (reply.body.parent ?? reply.post).author !== from) return false
      if (reply.approval !== 'rejected' && reply.approval !== approval)
        batch.put(loggedResponses, id, { ...reply, approval, approvedBy })
      return true
    })
    return isKnown
  }

  return { decide, write, edit, remove, removeOwn, signing, withdrawn }
}
