/** Translates the outbox's messages into mail. Only the account's own words pass, and every other type of message is dropped. */
import { buffer } from 'node:stream/consumers'
import type { z } from 'zod'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { MessageKind, Outgoing } from '../../network/delivery/index.ts'
import { likeMessage, type ReplyBody, replyDeleteMessage, replyMessage, replyStatement, threadMessage } from '../feed/index.ts'
import { phoneBodyOf, phoneChatMessage, phoneMessageId } from '../messages/index.ts'
import { blockMessage, followMessage } from '../people/index.ts'
import { postDelete, postDirect, postIdOf, postPublish, postUpdate } from '../sharing/index.ts'
import type { DeltaChatDeps } from './deps.ts'
import type { FormerChats } from './former.ts'
import { againMessage, noticeMessage } from './messages.ts'
import { awaitProof, type Sending, sendAbout } from './pending.ts'
import { type Item, type MailRecord, mailKey, mails, mailsOf, type Peer, peers, pendingItems } from './records.ts'
import { mailIdOf, type Session, sendMail } from './session.ts'
import { type createShares, isDeleted, MAX_SENT_BYTES, remove, titleOf } from './shares.ts'
import type { Draft } from './wire/compose.ts'

type Translation = (sending: Sending, body: unknown) => Promise<unknown>
type ChatBody = z.output<typeof phoneChatMessage.schema>

export function createSender(deps: DeltaChatDeps, shares: ReturnType<typeof createShares>, withdraw: FormerChats) {
  const { records, blobs, clock } = deps.context
  const { delivery, feed, messages, people } = deps

  const copiesOf = ({ session, peer }: Sending, id: string): Promise<MailRecord[]> =>
    mailsOf(records(session.account), peer.id, id)
  /** The Message-ID by which a quote, an edit or a reaction names an item. */
  const mailIdFor = async (sending: Sending, id: string): Promise<string | undefined> =>
    (await copiesOf(sending, id)).find((copy) => !isDeleted(copy) && !copy.file)?.mail

  /** Sends a message unless the friend has read it. It always has the same Message-ID, so the phone shows it once. */
  async function post(sending: Sending, item: Item, draft: Omit<Draft, 'id'>, part = 0): Promise<void> {
    const { session, peer } = sending
    const mail = mailIdOf(item.id, peer.id, peer.identity, `${part}`)
    const known = await records(session.account).get(mails, mailKey(peer.id, mail))
    if (known?.isSeen) return
    const record: MailRecord = { ...item, peer: peer.id, mail, isOwn: true, time: clock.now() }
    if (!known || isDeleted(known))
      await records(session.account).update((batch) => batch.put(mails, mailKey(peer.id, mail), record))
    await sendAbout(deps, sending, item, { ...draft, id: mail })
  }
  async function erase(sending: Sending, item: Item): Promise<void> {
    await withdraw(sending, item)
    const copies = (await copiesOf(sending, item.id)).filter((copy) => sending.again || !isDeleted(copy))
    if (copies.length > 0) await remove(deps, sending, item, copies, true)
    else await records(sending.session.account).update((batch) => awaitProof(batch, sending, item.id))
  }
  async function react(sending: Sending, id: string, text: string): Promise<void> {
    const { session, peer, cause } = sending
    const reactsTo = await mailIdFor(sending, id)
    if (reactsTo) await sendMail(deps, session, peer, { id: mailIdOf(cause, peer.id), text, reactsTo })
  }
  async function edit(sending: Sending, id: string, text: string): Promise<void> {
    await withdraw(sending, { kind: 'chat', id }, {})
    const edits = await mailIdFor(sending, id)
    if (edits) await sendAbout(deps, sending, { kind: 'chat', id }, { id: mailIdOf(sending.cause, sending.peer.id), text, edits })
  }

  async function sendReply(sending: Sending, { key, post: { id }, parent, text, warning }: ReplyBody): Promise<void> {
    const { session, peer } = sending
    const { account } = session
    const reply = postIdOf(account, key)
    const item = await feed.item(account, id)
    const share = await mailIdFor(sending, id)
    if ((parent && parent.author !== peer.id) || !item || !share || !(await feed.reply(account, reply))) return
    if (!(await deps.sharing.authorize(account, id, peer.id, 'view')).allowed) return
    const answered = parent && (await mailIdFor(sending, parent.id))
    const theirs = parent && (await feed.reply(account, parent.id))
    const quote = answered && theirs ? { id: answered, text: theirs.text } : { id: share, text: titleOf(item.content) }
    await post(sending, { kind: 'reply', id: reply }, { text: warning ? `⚠️ ${warning}\n\n${text}` : text, quote })
  }

  async function sendChatMessage(sending: Sending, { key, text, files, replyTo }: ChatBody): Promise<void> {
    const { session, peer } = sending
    const { account } = session
    if (files.some(({ size }) => size > MAX_SENT_BYTES)) throw new VivimError('too-large')
    const item = { kind: 'chat', id: phoneMessageId(account, peer.id, account, key) } as const
    const target = replyTo && (await mailIdFor(sending, replyTo))
    const answered = replyTo && (await messages.message(account, replyTo))
    const quote = target && answered ? { id: target, text: answered.text } : undefined
    if (files.length === 0) await post(sending, item, { text, quote })
    // A message in Delta Chat has one file.
    for (const [part, { blob, name, mime }] of files.entries()) {
      if ((await blobs.size(account, blob)) === undefined) throw new VivimError('blob-awaited')
      const file = { name, mime, bytes: await buffer(blobs.read(account, blob)) }
      await post(sending, item, part === 0 ? { text, quote, file } : { text: '', file }, part)
    }
  }

  /** Sends an item as it is now. */
  async function sendCurrent(sending: Sending, { kind, id }: Item, isDeletion: boolean): Promise<void> {
    const { account } = sending.session
    const copies = await copiesOf(sending, id)
    if (copies.length > 0 && copies.every(isDeleted)) return await erase(sending, { kind, id })
    // It was queued as a deletion, so it has passed neither the send gate nor `mayGet`.
    if (isDeletion) return
    if (kind === 'post') return await shares.update(sending, id)
    const reply = kind === 'reply' && (await feed.reply(account, id))
    if (reply) await sendReply(sending, reply)
    const message = kind === 'chat' && (await messages.message(account, id))
    if (!message) return
    const body = phoneBodyOf(message)
    await sendChatMessage(sending, body)
    if (message.edited && copies.length > 0) await edit(sending, id, body.text)
  }

  async function sendAgain(given: Sending, { isDeletion, ...item }: Item & { isDeletion: boolean }): Promise<void> {
    const { get, update } = records(given.session.account)
    const key = mailKey(given.peer.id, item.id)
    if ((await get(pendingItems, key))?.queued === undefined) return
    const again = { hasBegun: false }
    await sendCurrent({ ...given, again }, item, isDeletion).catch(ignoreErrors('too-large'))
    await update(async (batch) => {
      const pending = await batch.get(pendingItems, key)
      if (pending && (again.hasBegun || isDeletion)) batch.put(pendingItems, key, { ...pending, queued: undefined })
      // Nothing is left to send, so the outbox's messages about it stay unconfirmed.
      else if (pending) batch.delete(pendingItems, key)
    })
  }

  const on = <Body>(kind: MessageKind<Body>, translate: (sending: Sending, body: Body) => Promise<unknown>) =>
    [kind.type, (sending: Sending, body: unknown) => translate(sending, kind.schema.parse(body))] as const
  const updateShare = (sending: Sending, { key }: { key: string }): Promise<void> =>
    shares.update(sending, postIdOf(sending.session.account, key))
  const translations = new Map<string, Translation>([
    on(postDirect, (sending, body) => updateShare(sending, body.post)),
    on(postPublish, updateShare),
    on(postUpdate, updateShare),
    on(postDelete, updateShare),
    on(replyMessage, sendReply),
    on(replyDeleteMessage, (sending, { key }) => erase(sending, { kind: 'reply', id: postIdOf(sending.session.account, key) })),
    on(likeMessage, (sending, { post: { id }, active }) => react(sending, id, active ? '❤️' : '')),
    // A new reader is sent the whole thread. The phone gets the author's own part of it.
    on(threadMessage, async (sending, { replies }) => {
      const { account } = sending.session
      for (const reply of replies) {
        const signed =
          'proof' in reply && (await delivery.verify(account, replyStatement, reply.proof).catch(ignoreErrors('proof-invalid')))
        if (signed && signed.from === account) await sendReply(sending, signed.body)
      }
    }),
    on(phoneChatMessage, (sending, body) => {
      const { change, text } = body
      if (change?.kind === 'delete') return erase(sending, { kind: 'chat', id: change.target })
      if (change?.kind === 'react') return react(sending, change.target, change.emoji)
      return change ? edit(sending, change.target, text) : sendChatMessage(sending, body)
    }),
    on(againMessage, sendAgain),
    on(noticeMessage, ({ session, peer }, draft) => sendMail(deps, session, peer, draft)),
  ])

  function mayGet(peer: Peer, { type, body }: Outgoing): boolean {
    if (type === noticeMessage.type) {
      const { deletes, forAnyone = false } = noticeMessage.schema.parse(body)
      return peer.own !== undefined || deletes !== undefined || forAnyone
    }
    if (type === phoneChatMessage.type && phoneChatMessage.schema.parse(body).change?.kind === 'delete') return true
    if (type === againMessage.type && againMessage.schema.parse(body).isDeletion) return true
    return peer.isFriend || type === postDelete.type || type === replyDeleteMessage.type
  }

  /** `sessionOf` returns undefined after the account's key was replaced. Errors count as those of a transport. */
  return async (message: Outgoing, to: Did, sessionOf: () => Promise<Session | undefined>): Promise<void> => {
    const { account, id: cause, type, body } = message
    // A phone has no follows to accept, so following or unblocking a friend makes the two friends again.
    const isRenewal = type === followMessage.type || (type === blockMessage.type && !blockMessage.schema.parse(body).active)
    if (isRenewal && (await records(account).get(peers, to))?.isFriend)
      return await people.befriend(account, to, { hasAgreed: true, isAsked: true })
    const translate = translations.get(type)
    if (!translate) return
    const session = await sessionOf()
    // The waiting mail may change the friend's addresses, or their timer.
    await session?.mailboxes.firstRead
    const peer = await records(account).get(peers, to)
    if (!peer || !mayGet(peer, message)) throw new VivimError('forbidden')
    if (session?.identity.fingerprint !== peer.identity) throw new VivimError('invite-revoked')
    await translate({ session, peer, cause }, body)
  }
}
