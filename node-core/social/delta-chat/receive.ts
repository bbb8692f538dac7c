/** Checks each mail's sender, and turns a friend's mail into a reply, a like or a chat message. */
import { hash } from 'node:crypto'
import { Readable } from 'node:stream'
import { storeIfRoom, withAllowance } from '../../base/allowance.ts'
import { reactionEmoji } from '../../contract/api/social/chats.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { BlobId, Did } from '../../contract/ids.ts'
import type { MessageKind } from '../../network/delivery/index.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import { likeMessage, replyDeleteMessage, replyMessage } from '../feed/index.ts'
import { phoneChatMessage, phoneMessageId } from '../messages/index.ts'
import { postIdOf } from '../sharing/index.ts'
import type { DeltaChatDeps } from './deps.ts'
import { addressesOf, createJoining } from './joining.ts'
import type { Arrival, Outcome } from './mailbox.ts'
import { receiveFromOwnPhone } from './own-phone.ts'
import { type MailRecord, mailKey, mails, type Peer, peers, tokens, unconfirmed } from './records.ts'
import type { Session } from './session.ts'
import { joinPassword, shorten } from './wire/compose.ts'
import { readPublicKey } from './wire/openpgp.ts'
import { type Attachment, type Content, type Received, readMail } from './wire/read.ts'
import { Refusal } from './wire/refusal.ts'

const MAILS_PER_PEER_AND_HOUR = 1000
const MAX_REPLY_LENGTH = 20_000

interface Incoming {
  readonly account: Did
  readonly peer: Peer
  readonly mail: string
  readonly time: number
}
type Meaning = Pick<MailRecord, 'kind' | 'id' | 'mail'>

const keyOf = (mail: string): string => hash('sha256', mail).slice(0, 32)

export function createReceiver(deps: DeltaChatDeps, signal: AbortSignal) {
  const { records, blobs, clock } = deps.context
  const { delivery, feed, people } = deps
  const joining = createJoining(deps)
  const mayReceive = createRateLimiter(clock, MAILS_PER_PEER_AND_HOUR)

  const accept = <Body>({ account, peer, mail, time }: Incoming, kind: MessageKind<Body>, body: Body): Promise<boolean> =>
    delivery.accept(kind, { account, from: peer.id, id: keyOf(mail), time, body }, { again: true })
  const find = ({ account, peer }: Incoming, mail: string | undefined): Promise<MailRecord | undefined> =>
    records(account).get(mails, mailKey(peer.id, mail ?? ''))

  /** The phone shows this mail, so it also has those that were sent before it. */
  async function noteSeen({ account, peer }: Incoming, mail: string): Promise<void> {
    await records(account).update(async (batch) => {
      const seen = await batch.get(mails, mailKey(peer.id, mail))
      if (!seen?.isOwn) return
      if (!seen.isSeen) batch.put(mails, mailKey(peer.id, mail), { ...seen, isSeen: true })
      for (const { key, value } of await batch.all(unconfirmed, peer.id))
        if (value.time <= seen.time) batch.delete(unconfirmed, key)
    })
  }

  /** False if the quoted post is gone or takes no replies. */
  async function addReply(incoming: Incoming, key: string, text: string, quoted: MailRecord): Promise<boolean> {
    const { account, peer, time } = incoming
    const post = quoted.kind === 'post' ? { id: quoted.id, author: account } : (await feed.reply(account, quoted.id))?.post
    const parent = quoted.kind === 'reply' ? { id: quoted.id, author: quoted.isOwn ? account : peer.id } : undefined
    const body = post && {
      key,
      post,
      parent,
      text: text.slice(0, MAX_REPLY_LENGTH).toWellFormed(),
      published: time,
      public: false,
    }
    return !!body && ((await accept(incoming, replyMessage, body).catch(ignoreErrors('forbidden', 'not-found'))) ?? false)
  }

  /** None if the account has no room for the file. */
  async function storeFile(account: Did, { name, mime, bytes }: Attachment) {
    const files: (Omit<Attachment, 'bytes'> & { blob: BlobId; size: number })[] = []
    await storeIfRoom(async () => {
      const { id: blob, size } = await blobs.put(account, Readable.from([bytes]))
      files.push({ blob, size, name: shorten(name, 100) || 'file', mime: shorten(mime, 100) })
    })
    return files
  }

  async function addMessage(incoming: Incoming, content: Extract<Content, { kind: 'message' | 'not-shown' }>): Promise<Meaning> {
    const { account, peer } = incoming
    const { id: mail, text } = content
    const key = keyOf(mail)
    const inChat: Meaning = { mail, kind: 'chat', id: phoneMessageId(account, peer.id, peer.id, key) }
    if (content.kind === 'not-shown')
      return await accept(incoming, phoneChatMessage, { key, text, files: [], notShown: content.what }).then(() => inChat)
    const quoted = await find(incoming, content.quotes)
    if (quoted) await noteSeen(incoming, quoted.mail)
    const isUnderPost = quoted?.kind === 'post' || quoted?.kind === 'reply'
    const isReply = isUnderPost && text !== '' && (await addReply(incoming, key, text, quoted))
    // A reply holds no picture, so that goes to the chat.
    if (!isReply || content.file) {
      const files = content.file ? await storeFile(account, content.file) : []
      const notShown = content.file && files.length === 0 ? 'large' : undefined
      const replyTo = quoted?.kind === 'chat' ? quoted.id : undefined
      await accept(incoming, phoneChatMessage, { key, text: isReply ? '' : text, files, replyTo, notShown })
    }
    return isReply ? { mail, kind: 'reply', id: postIdOf(peer.id, key) } : inChat
  }

  async function addReaction(incoming: Incoming, { target, text }: { target: string; text: string }): Promise<void> {
    const { kind, id = '', isOwn } = (await find(incoming, target)) ?? {}
    await noteSeen(incoming, target)
    if (kind === 'chat') {
      const emoji = reactionEmoji.safeParse(text.split(' ')[0]).data
      if (emoji === undefined) throw new Refusal('not-accepted')
      const change = { kind: 'react', target: id, emoji } as const
      await accept(incoming, phoneChatMessage, { key: keyOf(incoming.mail), text: '', files: [], change })
    } else if (isOwn) await accept(incoming, likeMessage, { post: { id, author: incoming.account }, active: text !== '' })
  }

  /** Edits the friend's own message, or deletes it if `text` is undefined. */
  async function change(incoming: Incoming, mail: string, text: string | undefined): Promise<void> {
    const { account, peer } = incoming
    const found = await find(incoming, mail)
    if (!found || found.isOwn || found.kind === 'other') return
    const reply = found.kind === 'reply' ? await feed.reply(account, found.id) : undefined
    if (reply && text === undefined) await accept(incoming, replyDeleteMessage, { post: reply.post, key: reply.key })
    else if (reply && text)
      await accept({ ...incoming, time: clock.now() }, replyMessage, {
        ...reply,
        text: text.slice(0, MAX_REPLY_LENGTH).toWellFormed(),
      })
    // The picture of a reply is in the chat.
    const target = phoneMessageId(account, peer.id, peer.id, keyOf(mail))
    if (!(await deps.messages.message(account, target)) || (found.kind === 'reply' && text !== undefined)) return
    const edit = text === undefined ? ({ kind: 'delete', target } as const) : ({ kind: 'edit', target } as const)
    await accept(incoming, phoneChatMessage, { key: keyOf(incoming.mail + mail), text: text ?? '', files: [], change: edit })
  }

  async function fromFriend(incoming: Incoming, content: Content): Promise<Meaning | undefined> {
    if (content.kind === 'message' || content.kind === 'not-shown') return await addMessage(incoming, content)
    if (content.kind === 'reaction') await addReaction(incoming, content)
    if (content.kind === 'edit') await change(incoming, content.target, content.text)
    if (content.kind === 'deletion') for (const target of content.targets) await change(incoming, target, undefined)
    return undefined
  }

  /** A phone that adds or drops a relay says so in the key that each of its mails carries. */
  async function learnAddresses(account: Did, peer: Peer, { key, from }: Received, time: number): Promise<void> {
    if (!key || time <= peer.keyTime) return
    const current = await readPublicKey(key).catch(() => undefined)
    const addresses = current?.fingerprint === peer.fingerprint ? addressesOf(from ?? '', current) : []
    const isSame = addresses.join() === peer.addresses.join() && current && Buffer.compare(current.bytes, peer.key) === 0
    if (!current || addresses.length === 0 || isSame) return
    await records(account).update(async (batch) => {
      const latest = await batch.get(peers, peer.id)
      if (latest) batch.put(peers, peer.id, { ...latest, key: current.bytes, addresses, keyTime: time })
    })
  }

  async function fromPeer({ account, identity }: Session, peer: Peer, mail: Received, arrived: number): Promise<void> {
    const { content } = mail
    await mail.verify(peer.key)
    if (!(peer.isFriend || peer.own?.approved) || (await people.isBlocked(account, peer.id))) throw new Refusal('not-accepted')
    // Someone else could pass on a mail that the friend wrote to them.
    if (!mail.to.includes(identity.login.address) && content.kind !== 'nothing') throw new Refusal('wrong-recipient')
    const incoming = { account, peer, mail: mail.id, time: Math.min(mail.time ?? arrived, arrived) }
    const known = await find(incoming, mail.id)
    // The mail with a large file bears the id under which its caption was stored.
    if (known && !known.awaitsFile) throw new Refusal('replayed')
    if (!mayReceive(account, peer.id)) throw new VivimError('too-many-requests')
    await learnAddresses(account, peer, mail, incoming.time)
    if (content.kind === 'receipt') for (const target of content.targets) await noteSeen(incoming, target)
    if (content.kind === 'receipt' || content.kind === 'nothing') return
    let meaning: Meaning | undefined
    if (peer.own?.approved) await receiveFromOwnPhone(deps, { account, peer, content, key: keyOf(mail.id), signal })
    else meaning = await fromFriend(incoming, content)
    await records(account).update(async (batch) => {
      const base = { peer: peer.id, isOwn: false, time: incoming.time }
      const note = (record: Meaning & Pick<MailRecord, 'awaitsFile'>): void =>
        batch.put(mails, mailKey(peer.id, record.mail), { ...base, ...record })
      if (meaning && meaning.mail !== mail.id && !(await batch.get(mails, mailKey(peer.id, meaning.mail))))
        note({ ...meaning, awaitsFile: true })
      note(
        known ? { ...known, awaitsFile: false } : meaning?.mail === mail.id ? meaning : { mail: mail.id, kind: 'other', id: '' },
      )
      // A deletion can overtake its message, which then counts as a replay.
      for (const target of content.kind === 'deletion' ? content.targets : [])
        if (!(await batch.get(mails, mailKey(peer.id, target)))) note({ mail: target, kind: 'other', id: '' })
    })
  }

  async function receive(session: Session, bytes: Buffer, arrival: Arrival): Promise<Outcome> {
    const { account, identity } = session
    await records(account).assertIndexed()
    const open = (await records(account).all(tokens)).map(({ value }) => value)
    const passwords = open.map(({ token }) => joinPassword(identity.fingerprint, token))
    const mail = await readMail(bytes, session.key, passwords)
    const { content, signer } = mail
    if (content.kind === 'key-request') await joining.answerRequest(session, content.token, arrival)
    else if (content.kind === 'join') await joining.join(session, mail, content, arrival)
    else {
      if (!signer) throw new Refusal('unsigned')
      const peer = (await records(account).all(peers, signer))[0]?.value
      if (peer?.identity === identity.fingerprint) await fromPeer(session, peer, mail, arrival.arrived)
      else if (open.some(({ address }) => address === arrival.from)) return 'overtook'
      else throw new Refusal('unknown-sender')
    }
    return 'done'
  }

  return (session: Session, bytes: Buffer, arrival: Arrival): Promise<Outcome> =>
    withAllowance('control', () => receive(session, bytes, arrival))
}
