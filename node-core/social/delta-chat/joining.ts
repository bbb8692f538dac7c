/**
 * The inviter's side of Delta Chat's join:
 * 1. The phone asks for the account's key, encrypted with the link's token. That binds the token to its address.
 * 2. The share goes out under the same token, and then the key.
 * 3. The phone sends its own key and the token, signed. It starts here if it has a key that lists the link's addresses.
 * 4. The account confirms, and marks the token as used.
 * Any other phone that has the token gets only the key, and the user is asked about it.
 */
import { hash } from 'node:crypto'
import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { InviteTerms } from '../invites/index.ts'
import { type Admission, idFor, peerOf } from './admission.ts'
import type { DeltaChatDeps } from './deps.ts'
import type { Arrival } from './mailbox.ts'
import { askForApproval } from './own-phone.ts'
import { type Applicant, markUsed, peerWithKey, type Token, tokens } from './records.ts'
import type { JoinRequests } from './requests.ts'
import { isAddressedTo, mailIdOf, type Session, sendMail } from './session.ts'
import { shareMails } from './shares.ts'
import { shorten } from './wire/compose.ts'
import { type PublicKey, readPublicKey } from './wire/openpgp.ts'
import { isAddress, type Received } from './wire/read.ts'
import { Refusal } from './wire/refusal.ts'

/** Tapping the link again asks again. */
const MAX_ANSWERS = 3
const MAX_REQUESTS = 5
const MAX_ADDRESSES = 5

export const addressesIn = ({ addresses }: PublicKey): string[] =>
  [...new Set(addresses)].filter(isAddress).slice(0, MAX_ADDRESSES)

interface Link {
  readonly id: string
  readonly token: Token
}
/** A mail that is signed with the key that it carries. */
interface Signed extends Arrival {
  readonly mail: Received
  readonly key: PublicKey
}

/** A phone with several relays may send each step from another. */
const isFirst = ({ address, used }: Token, from: string, key?: PublicKey): boolean =>
  !used && (!address || address === from || !!key?.addresses.includes(address))

function applicantOf({ id, token }: Link, { mail, key, from, arrived }: Signed, terms?: InviteTerms): Applicant {
  const listed = addressesIn(key)
  return {
    token: id,
    identity: token.identity,
    fingerprint: key.fingerprint,
    key: key.bytes.toBase64(),
    addresses: listed.length > 0 ? listed : [from],
    keyTime: Math.min(mail.time ?? 0, arrived),
    name: shorten(mail.name, 100) || from,
    language: token.language,
    isFirst: isFirst(token, from, key),
    early: token.early,
    share: terms?.share,
    circle: terms?.circle ? { id: terms.circle, since: token.earlierPosts ? 0 : terms.created } : undefined,
  }
}

export function createJoining(deps: DeltaChatDeps, admission: Admission, requests: JoinRequests) {
  const { records, clock } = deps.context
  const { invites, people, sharing } = deps
  const save = (account: Did, { id, token }: Link): Promise<void> =>
    records(account).update((batch) => batch.put(tokens, id, token))

  /** Error: a `Refusal`. */
  async function linkWith({ account, identity }: Session, given: string, { from }: Arrival): Promise<Link> {
    const digest = hash('sha256', given)
    const found = (await records(account).all(tokens)).find(({ value }) => hash('sha256', value.token) === digest)
    if (!from || found?.value.identity !== identity.fingerprint) throw new Refusal('invite-invalid')
    return { id: found.key, token: found.value }
  }

  /** Spends the link, for the phone that asked first and in time. `joinsAs` is given once that phone has sent its key. */
  async function claim(account: Did, link: Link, { from, arrived, key }: Arrival & { key?: PublicKey }, joinsAs?: Did) {
    const { id, token } = link
    if (!isFirst(token, from, key) || (!token.address && arrived >= token.expires)) return undefined
    const hasInvite = !token.isForOwnPhone && !token.replaces
    const use = { who: idFor(id), at: arrived, ...(joinsAs && { joinsAs }) }
    const terms = hasInvite ? await invites.spendByPhone(account, id, use) : undefined
    if (hasInvite && !terms) return undefined
    const bound = { ...token, address: token.address ?? from, started: token.started ?? clock.now() }
    if (!token.address) await save(account, { id, token: bound })
    return { terms, token: bound }
  }

  const sendKey = (session: Session, { id, token: { token } }: Link, address: string, count: string) =>
    sendMail(
      deps,
      session,
      { address, token },
      { id: mailIdOf(id, 'key', count), text: 'Secure-Join', join: { step: 'vc-pubkey', token } },
    )

  async function answerRequest(session: Session, given: string, arrival: Arrival): Promise<void> {
    const { account } = session
    const link = await linkWith(session, given, arrival)
    const { id } = link
    const claimed = await claim(account, link, arrival)
    if (!claimed) {
      const { lateAnswers = 0, used } = link.token
      if (lateAnswers >= MAX_ANSWERS || used?.address === arrival.from || !(await invites.termsOf(account, id)))
        throw new Refusal('invite-invalid')
      await sendKey(session, link, arrival.from, `late ${lateAnswers}`)
      return await save(account, { id, token: { ...link.token, lateAnswers: lateAnswers + 1 } })
    }
    const { terms, token } = claimed
    if (token.answers >= MAX_ANSWERS) throw new Refusal('replayed')
    const share = terms?.share && token.answers === 0 ? await sharing.phoneShare(account, terms.share) : undefined
    // Stakeholders are asked again when the audience grows, which happens only after the join.
    if (terms?.share && share && !share.hasStakeholders && !share.isPublic && !share.isOnRestoreHold) {
      token.early ??= { share: terms.share, mail: mailIdOf(id, 'early'), edition: share.edition, time: clock.now() }
      await save(account, { id, token })
      const { draft } = await shareMails(token.early.mail, share, token.language)
      if (draft) await sendMail(deps, session, token, draft)
    }
    await sendKey(session, link, token.address, `${token.answers}`)
    await save(account, { id, token: { ...token, answers: token.answers + 1 } })
  }

  /** Puts a phone that cannot join by itself before the user. False if its invite was cancelled, or too many have asked. */
  async function ask(account: Did, link: Link, signed: Signed): Promise<boolean> {
    const { id, token } = link
    const { fingerprint } = signed.key
    const known = await peerWithKey(records(account), fingerprint)
    const from = token.replaces ?? known?.id ?? idFor(fingerprint)
    const queue = token.replaces ? requests.again : requests.join
    if (await queue.get(account, from, id + fingerprint)) return true
    const terms = await invites.termsOf(account, id)
    const { asked = [] } = token
    if (!(terms ?? token.replaces) || asked.length >= MAX_REQUESTS || (await people.isBlocked(account, from))) return false
    // One profile cannot be two people.
    if (token.replaces && known && known.id !== from && (known.isFriend || known.own)) return false
    const value = applicantOf(link, signed, terms)
    if (!token.replaces && (!known || known.successor))
      await people.remember(account, from, { handle: '', name: value.name, bio: '', updated: 1 })
    const text = token.replaces ? value.name : (terms?.names ?? '')
    await queue.hold(account, { from, key: id + fingerprint, text, value })
    await save(account, { id, token: { ...token, asked: [...asked, fingerprint] } })
    return true
  }

  /** Error: a `Refusal`. */
  async function verified(session: Session, mail: Received, arrival: Arrival): Promise<Signed> {
    if (!mail.signer || !mail.key) throw new Refusal('unsigned')
    const key = await readPublicKey(mail.key)
    await mail.verify(key.bytes)
    if (!isAddressedTo(session, mail.to)) throw new Refusal('wrong-recipient')
    return { from: arrival.from, arrived: arrival.arrived, mail, key }
  }

  async function join(session: Session, mail: Received, given: { token: string; fingerprint: string }, arrival: Arrival) {
    const { account } = session
    const signed = await verified(session, mail, arrival)
    const { fingerprint } = signed.key
    if (fingerprint !== given.fingerprint) throw new Refusal('bad-signature')
    const known = await peerWithKey(records(account), fingerprint)
    if (known && (await people.isBlocked(account, known.id))) throw new Refusal('not-accepted')
    const link = await linkWith(session, given.token, arrival)
    const { replaces, isForOwnPhone, used } = link.token
    if (used?.fingerprint === fingerprint) throw new Refusal('invite-invalid')
    const who = known?.id ?? idFor(link.id)
    const claimed = await claim(account, link, signed, who)
    if (!claimed || (replaces && replaces !== who)) {
      const mayAsk = claimed || !replaces
      if (mayAsk && (await ask(account, { id: link.id, token: claimed?.token ?? link.token }, signed))) return
      throw new Refusal('invite-invalid')
    }
    const applicant = applicantOf(link, signed, claimed.terms)
    const peer = peerOf(who, applicant, known)
    const confirmation = { step: 'vc-contact-confirm', theirKey: peer.key } as const
    await sendMail(deps, session, peer, { id: mailIdOf(link.id, 'confirm'), text: 'Secure-Join', join: confirmation })
    await admission.retireFormerChat(account, peer, known)
    if (isForOwnPhone) await askForApproval(deps, account, peer, applicant.name)
    else await admission.welcome(account, peer, applicant, { keepsName: !!replaces, arrived: arrival.arrived })
    // A message that overtook this step has asked the user already.
    await requests.join.withdraw(account, known?.id ?? idFor(fingerprint), link.id + fingerprint)
    await records(account).update((batch) => markUsed(batch, link.id, fingerprint))
  }

  /**
   * For a mail whose signer has not joined: the id of the link with which that phone is joining, if any. Its third step may be late,
   * or may have expired at the relay. So a message from the address that asked first, or one that quotes the share, asks the user.
   */
  async function linkOfStranger(session: Session, mail: Received, arrival: Arrival): Promise<string | undefined> {
    const { account, identity } = session
    const { content, signer = '' } = mail
    const open = (await records(account).all(tokens))
      .map(({ key: id, value: token }) => ({ id, token }))
      .filter(({ token }) => token.identity === identity.fingerprint && (token.address ?? token.asked))
    if (open.length === 0) return undefined
    const signed = await verified(session, mail, arrival).catch((error: unknown) => {
      if (error instanceof Refusal) return undefined
      throw error
    })
    const quotes = ({ early }: Token): boolean => content.kind === 'message' && !!early && content.quotes === early.mail
    const link =
      open.find(({ token }) => token.address && isFirst(token, arrival.from, signed?.key)) ??
      open.find(({ token }) => token.asked?.includes(signer))
    if (!link) return undefined
    const { token } = link
    const mayAsk = (token.address === arrival.from || quotes(token)) && !token.asked?.includes(signer)
    if (signed && content.kind === 'message' && mayAsk) await ask(account, link, signed).catch(ignoreErrors('too-many-requests'))
    return link.id
  }

  return { answerRequest, join, linkOfStranger }
}
