/** Checks each mail's sender, learns what it says about their phone, and passes its content on. */
import { withAllowance } from '../../base/allowance.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import type { DeltaChatDeps } from './deps.ts'
import { createFriendReader, keyOf, type Meaning } from './from-friend.ts'
import type { HeldMails } from './held.ts'
import { addressesIn, type createJoining } from './joining.ts'
import type { Arrival } from './mailbox.ts'
import { tell } from './messages.ts'
import { receiveFromOwnPhone } from './own-phone.ts'
import type { Pending } from './pending.ts'
import { type MailRecord, mailKey, mails, type Peer, peers, peerWithKey, tokens } from './records.ts'
import { isAddressedTo, type Session } from './session.ts'
import { texts } from './texts.ts'
import { joinPassword } from './wire/compose.ts'
import { type PublicKey, readPublicKey } from './wire/openpgp.ts'
import { type Content, type Received, readMail } from './wire/read.ts'
import { Refusal } from './wire/refusal.ts'

const MAILS_PER_PEER_AND_HOUR = 1000

interface Parts {
  joining: ReturnType<typeof createJoining>
  pending: Pending
  held: HeldMails
  signal: AbortSignal
}

/** The messages that the phone must be showing. */
function seenIn(content: Content): string[] {
  if (content.kind === 'receipt') return content.targets
  if (content.kind === 'reaction') return [content.target]
  return content.kind === 'message' && content.quotes ? [content.quotes] : []
}
const keyIn = async ({ key }: Received): Promise<PublicKey | undefined> =>
  key && (await readPublicKey(key).catch(() => undefined))

export function createReceiver(deps: DeltaChatDeps, { joining, pending, held, signal }: Parts) {
  const { records, clock } = deps.context
  const fromFriend = createFriendReader(deps)
  const mayReceive = createRateLimiter(clock, MAILS_PER_PEER_AND_HOUR)

  const change = (account: Did, id: Did, fields: Partial<Peer>): Promise<void> =>
    records(account).update(async (batch) => {
      const latest = await batch.get(peers, id)
      if (latest) batch.put(peers, id, { ...latest, ...fields })
    })

  /** Takes a phone's addresses from a self-signature that is newer than the last one. Returns whether they changed. */
  async function learnAddresses(account: Did, peer: Peer, key: PublicKey): Promise<boolean> {
    const addresses = addressesIn(key)
    if (addresses.length === 0 || key.listedAt <= (peer.listedAt ?? (await readPublicKey(peer.key)).listedAt)) return false
    await change(account, peer.id, { addresses, listedAt: key.listedAt })
    return addresses.toSorted().join() !== peer.addresses.toSorted().join()
  }

  /** For a mail that the phone has signed. Returns whether its addresses changed. */
  async function learnKey(account: Did, peer: Peer, mail: Received, time: number): Promise<boolean> {
    const key = mail.key && Buffer.compare(mail.key, peer.key) !== 0 ? await keyIn(mail) : undefined
    if (key?.fingerprint !== peer.fingerprint || Buffer.compare(key.bytes, peer.key) === 0) return false
    const hasMoved = await learnAddresses(account, peer, key)
    const listedAt = Math.max(key.listedAt, peer.listedAt ?? (await readPublicKey(peer.key)).listedAt)
    if (time > peer.keyTime) await change(account, peer.id, { key: key.bytes, keyTime: time, listedAt })
    return hasMoved
  }

  async function learnTimer(account: Did, peer: Peer, seconds: number | undefined, time: number): Promise<void> {
    const before = peer.timer ?? { seconds: 0, time: 0 }
    if (seconds === undefined || seconds === before.seconds || time < before.time) return
    await change(account, peer.id, { timer: { seconds, time } })
    if (before.seconds > 0) return
    const notice = { text: texts[peer.language].keeps, forAnyone: true }
    await records(account).update((batch) => tell(deps, batch, account, peer.id, notice))
  }

  /** A phone announces a change of relays in an unsigned mail. Anyone could have written that, so only the key in it counts. */
  async function fromUnsigned({ account, identity }: Session, mail: Received, arrived: number): Promise<void> {
    const key = mail.content.kind === 'receipt' ? await keyIn(mail) : undefined
    const peer = key && (await peerWithKey(records(account), key.fingerprint))
    if (!key || peer?.identity !== identity.fingerprint) throw new Refusal('unsigned')
    if (!mayReceive(account, `unsigned ${peer.id}`)) throw new Refusal('not-accepted')
    if (await learnAddresses(account, peer, key))
      await pending.heard(account, peer, { seen: [], written: 0, arrived, hasMoved: true })
  }

  async function fromPeer(session: Session, peer: Peer, mail: Received, arrived: number): Promise<void> {
    const { account } = session
    const { content } = mail
    await mail.verify(peer.key)
    // Someone else could pass on a mail that the friend wrote to them.
    const isForUs = isAddressedTo(session, mail.to)
    const incoming = { account, peer, mail: mail.id, time: Math.min(mail.time ?? arrived, arrived) }
    if (!(peer.isFriend || peer.own?.approved) || (await deps.people.isBlocked(account, peer.id))) {
      // The content is refused, but the mail shows whether a deletion has reached this phone or must be sent again.
      if (isForUs && (await pending.awaitsChange(account, peer)) && mayReceive(account, peer.id)) {
        const hasMoved = await learnKey(account, peer, mail, incoming.time)
        await pending.heard(account, { ...peer, isFriend: false }, { seen: [], written: incoming.time, arrived, hasMoved })
      }
      throw new Refusal('not-accepted')
    }
    if (!isForUs && content.kind !== 'nothing') throw new Refusal('wrong-recipient')
    const known = await records(account).get(mails, mailKey(peer.id, mail.id))
    // The mail with a large file bears the id under which its caption was stored.
    if (known && !known.awaitsFile) throw new Refusal('replayed')
    if (!mayReceive(account, peer.id)) throw new VivimError('too-many-requests')
    const hasMoved = await learnKey(account, peer, mail, incoming.time)
    if (isForUs) await learnTimer(account, peer, mail.timer, incoming.time)
    await pending.heard(account, peer, { seen: seenIn(content), written: incoming.time, arrived, hasMoved })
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

  async function receive(session: Session, bytes: Buffer, arrival: Arrival): Promise<void> {
    const { account, identity } = session
    await records(account).assertIndexed()
    const passwords = (await records(account).all(tokens)).map(({ value }) => joinPassword(identity.fingerprint, value.token))
    const mail = await readMail(bytes, session.key, passwords)
    const { content, signer, id } = mail
    if (content.kind === 'key-request') return await joining.answerRequest(session, content.token, arrival)
    if (content.kind === 'join') return await joining.join(session, mail, content, arrival)
    if (!signer) return await fromUnsigned(session, mail, arrival.arrived)
    const peer = await peerWithKey(records(account), signer)
    if (peer?.identity === identity.fingerprint) return await fromPeer(session, peer, mail, arrival.arrived)
    const link = await joining.linkOfStranger(session, mail, arrival)
    if (!link) throw new Refusal('unknown-sender')
    await held.keep(account, { link, signer, id, bytes }, arrival)
  }

  return (session: Session, bytes: Buffer, arrival: Arrival): Promise<void> =>
    withAllowance('control', () => receive(session, bytes, arrival))
}
