/** Translates the outbox's messages into mail. Only the account's own words pass, and every other type of message is dropped. */
import { buffer } from 'node:stream/consumers'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { MessageKind, Outgoing } from '../../network/delivery/index.ts'
import { likeMessage, type ReplyBody, replyDeleteMessage, replyMessage, replyStatement, threadMessage } from '../feed/index.ts'
import { phoneChatMessage, phoneMessageId } from '../messages/index.ts'
import { blockMessage, followMessage } from '../people/index.ts'
import { postDelete, postDirect, postIdOf } from '../sharing/index.ts'
import type { DeltaChatDeps } from './deps.ts'
import { ownPhoneMessage } from './own-phone.ts'
import { type MailRecord, mailKey, mails, mailsOf, type Peer, peers, unconfirmed } from './records.ts'
import { mailIdOf, type Session, sendMail } from './session.ts'
import { type createShares, MAX_SENT_BYTES, titleOf } from './shares.ts'
import type { Draft } from './wire/compose.ts'

interface Sending {
  readonly session: Session
  readonly peer: Peer
  readonly account: Did
  /** The outbox's id. */
  readonly cause: string
}
type Translation = (sending: Sending, body: unknown) => Promise<unknown>

export function createSender(deps: DeltaChatDeps, shares: ReturnType<typeof createShares>) {
  const { records, blobs, clock } = deps.context
  const { delivery, feed, messages, people } = deps

  /** Sends a new message, and notes what it stands for. */
  async function post(
    { session, peer, account }: Sending,
    kind: 'reply' | 'chat',
    id: string,
    draft: Omit<Draft, 'id'>,
    part = 0,
  ) {
    const mail = mailIdOf(id, peer.id, peer.identity, `${part}`)
    const record: MailRecord = { peer: peer.id, mail, kind, id, isOwn: true, time: clock.now() }
    await records(account).update((batch) => batch.put(mails, mailKey(peer.id, mail), record))
    await sendMail(deps, session, peer, { ...draft, id: mail })
  }
  const change = ({ session, peer, cause }: Sending, draft: Omit<Draft, 'id'>): Promise<void> =>
    sendMail(deps, session, peer, { ...draft, id: mailIdOf(cause, peer.id) })
  const mailIdsOf = async ({ account, peer }: Sending, id: string): Promise<string[]> =>
    (await mailsOf(records(account), peer.id, id)).filter(({ edition }) => edition !== '').map(({ mail }) => mail)

  async function erase(sending: Sending, id: string): Promise<void> {
    const deletes = await mailIdsOf(sending, id)
    if (deletes.length > 0) await change(sending, { text: '🚮', deletes })
  }
  async function react(sending: Sending, id: string, text: string): Promise<void> {
    const [reactsTo] = await mailIdsOf(sending, id)
    if (reactsTo) await change(sending, { text, reactsTo })
  }

  async function updateShare({ session, peer, account, cause }: Sending, key: string): Promise<void> {
    const earlier = await shares.update(session, peer, postIdOf(account, key), cause)
    if (!earlier) return
    // No new mail was needed, so the receipt of the earlier one counts.
    await records(account).update(async (batch) => {
      const copy = await batch.get(mails, mailKey(peer.id, earlier.mail))
      if (copy?.isSeen) batch.delete(unconfirmed, mailKey(peer.id, cause))
      else batch.put(unconfirmed, mailKey(peer.id, cause), { peer: peer.id, time: earlier.time })
    })
  }

  async function sendReply(sending: Sending, { key, post: { id }, parent, text, warning }: ReplyBody): Promise<void> {
    const { account, peer } = sending
    const reply = postIdOf(account, key)
    const item = await feed.item(account, id)
    const [share] = await mailIdsOf(sending, id)
    if ((parent && parent.author !== peer.id) || !item || !share || !(await feed.reply(account, reply))) return
    const [answered] = parent ? await mailIdsOf(sending, parent.id) : []
    const theirs = parent && (await feed.reply(account, parent.id))
    const quote = answered && theirs ? { id: answered, text: theirs.text } : { id: share, text: titleOf(item.content) }
    await post(sending, 'reply', reply, { text: warning ? `⚠️ ${warning}\n\n${text}` : text, quote })
  }

  const on = <Body>(kind: MessageKind<Body>, translate: (sending: Sending, body: Body) => Promise<unknown>) =>
    [kind.type, (sending: Sending, body: unknown) => translate(sending, kind.schema.parse(body))] as const
  const translations = new Map<string, Translation>([
    on(postDirect, (sending, body) => updateShare(sending, body.post.key)),
    on(postDelete, (sending, { key }) => updateShare(sending, key)),
    on(replyMessage, sendReply),
    on(replyDeleteMessage, (sending, { key }) => erase(sending, postIdOf(sending.account, key))),
    on(likeMessage, (sending, { post: { id }, active }) => react(sending, id, active ? '❤️' : '')),
    // A new reader is sent the whole thread. The phone gets the author's own part of it.
    on(threadMessage, async (sending, { replies }) => {
      for (const reply of replies) {
        const signed =
          'proof' in reply &&
          (await delivery.verify(sending.account, replyStatement, reply.proof).catch(ignoreErrors('proof-invalid')))
        if (signed && signed.from === sending.account) await sendReply(sending, signed.body)
      }
    }),
    on(phoneChatMessage, async (sending, { key, text, files, replyTo, change: given }) => {
      const { account, peer } = sending
      if (given?.kind === 'delete') return await erase(sending, given.target)
      if (given?.kind === 'react') return await react(sending, given.target, given.emoji)
      const [target] = await mailIdsOf(sending, given?.target ?? replyTo ?? '')
      if (given) return target && (await change(sending, { text, edits: target }))
      if (files.some(({ size }) => size > MAX_SENT_BYTES)) throw new VivimError('too-large')
      const id = phoneMessageId(account, peer.id, account, key)
      const answered = replyTo && (await messages.message(account, replyTo))
      const quote = target && answered ? { id: target, text: answered.text } : undefined
      if (files.length === 0) await post(sending, 'chat', id, { text, quote })
      // A message in Delta Chat has one file.
      for (const [part, { blob, name, mime }] of files.entries()) {
        if ((await blobs.size(account, blob)) === undefined) throw new VivimError('blob-awaited')
        const file = { name, mime, bytes: await buffer(blobs.read(account, blob)) }
        await post(sending, 'chat', id, part === 0 ? { text, quote, file } : { text: '', file }, part)
      }
      return undefined
    }),
    on(ownPhoneMessage, ({ session, peer }, draft) => sendMail(deps, session, peer, draft)),
  ])
  const confirmable = new Set([postDirect, postDelete, replyMessage, phoneChatMessage].map(({ type }) => type))

  function mayGet(peer: Peer, { type, body }: Outgoing): boolean {
    if (type === ownPhoneMessage.type) return peer.own !== undefined || ownPhoneMessage.schema.parse(body).deletes !== undefined
    if (type === phoneChatMessage.type && phoneChatMessage.schema.parse(body).change?.kind === 'delete') return true
    return peer.isFriend || type === postDelete.type || type === replyDeleteMessage.type
  }

  /** `sessionOf` returns undefined after the account's key was replaced. Errors count as those of a transport. */
  return async (message: Outgoing, to: Did, sessionOf: () => Promise<Session | undefined>): Promise<void> => {
    const { account, id: cause, type, body } = message
    const peer = await records(account).get(peers, to)
    // A phone has no follows to accept, so following or unblocking a friend makes the two friends again.
    const isRenewal = type === followMessage.type || (type === blockMessage.type && !blockMessage.schema.parse(body).active)
    if (isRenewal && peer?.isFriend) return await people.befriend(account, to, { hasAgreed: true, isAsked: true })
    const translate = translations.get(type)
    if (!translate) return
    if (!peer || !mayGet(peer, message)) throw new VivimError('forbidden')
    const session = await sessionOf()
    if (session?.identity.fingerprint !== peer.identity) throw new VivimError('invite-revoked')
    // Noted first, because the read receipt may come before the relay's answer.
    if (confirmable.has(type))
      await records(account).update((batch) => batch.put(unconfirmed, mailKey(to, cause), { peer: to, time: clock.now() }))
    await translate({ session, peer, account, cause }, body)
  }
}
