/**
 * The inviter's side of Delta Chat's join:
 * 1. The phone asks for the account's key, encrypted with the link's token. That binds the token to its address.
 * 2. The share goes out under the same token, and then the key.
 * 3. The phone sends its own key and the token, signed. It starts here if it has the account's key already.
 * 4. The account confirms, and erases the token.
 */
import { hash } from 'node:crypto'
import { base58 } from '@scure/base'
import type { Did } from '../../contract/ids.ts'
import { PHONE_FRIEND_PREFIX } from '../../contract/social/phone-friend.ts'
import { addPhoneMember } from '../circles/index.ts'
import type { DeltaChatDeps } from './deps.ts'
import type { Arrival } from './mailbox.ts'
import { askForApproval } from './own-phone.ts'
import { earlyShares, mailKey, mails, type Peer, peers, type Token, tokens } from './records.ts'
import { mailIdOf, type Session, sendMail } from './session.ts'
import { shareDraft } from './shares.ts'
import { shorten } from './wire/compose.ts'
import { type PublicKey, readPublicKey } from './wire/openpgp.ts'
import { isAddress, type Received } from './wire/read.ts'
import { Refusal } from './wire/refusal.ts'

/** Tapping the link again asks again. */
const MAX_ANSWERS = 3
const MAX_ADDRESSES = 5
/** Someone who has just joined is looking at the chat, so their read receipt comes within this time. */
const EARLY_SHARE_WAIT_MS = 10_000
const DID_LENGTH = 56

const idFor = (invite: string): Did =>
  (PHONE_FRIEND_PREFIX + base58.encode(hash('sha256', invite, 'buffer'))).slice(0, DID_LENGTH) as Did

/** The address that the mail came from, then those that the key lists. */
export const addressesOf = (from: string, key: PublicKey): string[] =>
  [...new Set([from, ...key.addresses.map((one) => one.trim().toLowerCase())])].filter(isAddress).slice(0, MAX_ADDRESSES)

export function createJoining(deps: DeltaChatDeps) {
  const { records, clock } = deps.context
  const { delivery, invites, people, sharing, notifications } = deps

  /** Finds the token, and spends its invite. `joins` is given once the phone has sent its key. Error: a `Refusal`. */
  async function claim(
    { account, identity }: Session,
    given: string,
    { from, arrived }: Arrival,
    joins?: { known: Did | undefined },
  ) {
    const digest = hash('sha256', given)
    const found = (await records(account).all(tokens)).find(({ value }) => hash('sha256', value.token) === digest)
    if (!from || found?.value.identity !== identity.fingerprint) throw new Refusal('invite-invalid')
    const { key: id, value: token } = found
    if (token.address ? token.address !== from : arrived >= token.expires) throw new Refusal('invite-invalid')
    const use = { who: idFor(id), at: arrived, ...(joins && { joinsAs: joins.known ?? idFor(id) }) }
    const invite = token.isForOwnPhone ? undefined : await invites.spendByPhone(account, id, use)
    if (!token.isForOwnPhone && !invite) throw new Refusal('invite-invalid')
    if (!token.address) await records(account).update((batch) => batch.put(tokens, id, { ...token, address: from }))
    return { id, invite, token: { ...token, address: from } }
  }

  async function answerRequest(session: Session, given: string, arrival: Arrival): Promise<void> {
    const { account } = session
    const { id, invite, token } = await claim(session, given, arrival)
    if (token.answers >= MAX_ANSWERS) throw new Refusal('replayed')
    const save = (): Promise<void> => records(account).update((batch) => batch.put(tokens, id, token))
    // Stakeholders are asked again when the audience grows, which happens only after the join.
    const share = invite?.share && token.answers === 0 ? await sharing.phoneShare(account, invite.share) : undefined
    if (invite?.share && share && !share.hasStakeholders) {
      token.early ??= { share: invite.share, mail: mailIdOf(id, 'early'), edition: share.edition, time: clock.now() }
      await save()
      const draft = await shareDraft(token.early.mail, share, token.language)
      if (draft) await sendMail(deps, session, token, draft)
    }
    const join = { step: 'vc-pubkey', token: token.token } as const
    await sendMail(deps, session, token, { id: mailIdOf(id, 'key', `${token.answers}`), text: 'Secure-Join', join })
    token.answers++
    await save()
  }

  type Invite = NonNullable<Awaited<ReturnType<typeof claim>>['invite']>
  async function welcome(account: Did, peer: Peer, name: string, invite: Invite, token: Token, arrived: number): Promise<void> {
    const { id } = peer
    const { share, circle, created } = invite
    const { early } = token
    // A name that the user has given stays, because it is newer.
    await people.remember(account, id, { handle: '', name, bio: '', updated: 1 })
    await records(account).update(async (batch) => {
      batch.put(peers, id, { ...peer, isFriend: true, own: undefined })
      await people.keep(batch, account, id)
      if (circle) await addPhoneMember(batch, { circle, who: id, since: token.earlierPosts ? 0 : created, share })
      if (!early || (await batch.get(mails, mailKey(id, early.mail)))) return
      const { mail, edition, time } = early
      batch.put(mails, mailKey(id, mail), { peer: id, mail, kind: 'post', id: early.share, isOwn: true, time, edition })
      batch.put(earlyShares, id, { share: early.share, mail, due: arrived + EARLY_SHARE_WAIT_MS })
    })
    await people.befriend(account, id, { hasAgreed: true })
    if (share && !circle) await invites.admitToShare(account, share, id)
    await notifications.notify(account, { kind: 'follow', from: id })
    await delivery.connected(account, id)
  }

  async function join(session: Session, mail: Received, given: { token: string; fingerprint: string }, arrival: Arrival) {
    const { account, identity } = session
    if (!mail.signer || !mail.key) throw new Refusal('unsigned')
    const key = await readPublicKey(mail.key)
    await mail.verify(key.bytes)
    if (key.fingerprint !== given.fingerprint) throw new Refusal('bad-signature')
    if (!mail.to.includes(identity.login.address)) throw new Refusal('wrong-recipient')
    const known = (await records(account).all(peers, key.fingerprint))[0]?.value
    if (known && (await people.isBlocked(account, known.id))) throw new Refusal('not-accepted')
    const { id, invite, token } = await claim(session, given.token, arrival, { known: known?.id })
    const peer: Peer = {
      id: idFor(id),
      isFriend: false,
      ...known,
      fingerprint: key.fingerprint,
      key: key.bytes,
      addresses: addressesOf(arrival.from, key),
      keyTime: Math.min(mail.time ?? 0, arrival.arrived),
      identity: identity.fingerprint,
      language: token.language,
    }
    const confirmation = { step: 'vc-contact-confirm', theirKey: key.bytes } as const
    await sendMail(deps, session, peer, { id: mailIdOf(id, 'confirm'), text: 'Secure-Join', join: confirmation })
    // The phone keeps the chat with the former key apart, so its messages can no longer be quoted or changed.
    if (known && known.identity !== identity.fingerprint)
      await records(account).update(async (batch) => {
        for (const { key: name, value } of await batch.all(mails)) if (value.peer === known.id) batch.delete(mails, name)
      })
    const name = shorten(mail.name, 100) || arrival.from
    if (invite) await welcome(account, peer, name, invite, token, arrival.arrived)
    else await askForApproval(deps, account, peer, name)
    await records(account).update((batch) => batch.delete(tokens, id))
  }

  return { answerRequest, join }
}
