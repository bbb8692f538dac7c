/** Makes a phone a friend. This only writes records, so it works on any of the account's computers. */
import { hash } from 'node:crypto'
import { base58 } from '@scure/base'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { PHONE_FRIEND_PREFIX } from '../../contract/social/phone-friend.ts'
import { addPhoneMember } from '../circles/index.ts'
import type { DeltaChatDeps } from './deps.ts'
import { retireChat } from './former.ts'
import type { Identities } from './identity.ts'
import { type Pending, pendingFor } from './pending.ts'
import { type Applicant, earlyShares, mailKey, mails, markUsed, type Peer, peers, peerWithKey, pendingItems } from './records.ts'
import type { Decisions } from './requests.ts'

/** Someone who has just joined is looking at the chat, so their read receipt comes within this time. */
const EARLY_SHARE_WAIT_MS = 10_000
const DID_LENGTH = 56

/** `source` is the id of an invite, or the fingerprint of a phone that the user is asked about. */
export const idFor = (source: string): Did =>
  (PHONE_FRIEND_PREFIX + base58.encode(hash('sha256', source, 'buffer'))).slice(0, DID_LENGTH) as Did

const isSameChat = (a: Pick<Peer, 'fingerprint' | 'identity'>, b: Peer): boolean =>
  a.fingerprint === b.fingerprint && a.identity === b.identity

export function peerOf(id: Did, applicant: Applicant, before: Peer | undefined): Peer {
  const { fingerprint, addresses, keyTime, identity, language } = applicant
  const key = Uint8Array.from(Buffer.from(applicant.key, 'base64'))
  const timer = before && isSameChat(applicant, before) ? before.timer : undefined
  return { id, isFriend: false, ...before, fingerprint, key, addresses, keyTime, listedAt: undefined, identity, language, timer }
}

export type Admission = ReturnType<typeof createAdmission>

export function createAdmission(deps: DeltaChatDeps, identities: Identities, pending: Pending) {
  const { records, clock } = deps.context
  const { delivery, invites, people, notifications } = deps

  /** With another key on either side the phone has a new chat, from which the former messages cannot be quoted or changed. */
  async function retireFormerChat(account: Did, peer: Peer, before: Peer | undefined): Promise<void> {
    if (!before || isSameChat(peer, before)) return
    const id = idFor(`${before.id} ${before.fingerprint} ${before.identity}`)
    await records(account).update((batch) => retireChat(batch, before, peer, id))
  }

  async function welcome(account: Did, peer: Peer, applicant: Applicant, options: { keepsName: boolean; arrived: number }) {
    const { id } = peer
    const { name, share, circle, early } = applicant
    // A name that the user has given stays, because it is newer.
    if (!options.keepsName) await people.remember(account, id, { handle: '', name, bio: '', updated: 1 })
    await records(account).update(async (batch) => {
      batch.put(peers, id, { ...peer, isFriend: true, own: undefined })
      await people.keep(batch, account, id)
      if (circle) await addPhoneMember(batch, { circle: circle.id, who: id, since: circle.since, share })
      if (!early || (await batch.get(mails, mailKey(id, early.mail)))) return
      const { mail, edition, time } = early
      const copy = { peer: id, mail, kind: 'post', id: early.share, isOwn: true, time, edition, lacksFiles: true } as const
      batch.put(mails, mailKey(id, mail), copy)
      // Unless it gets its own receipt, `settleEarly` replaces it and this record.
      batch.put(pendingItems, mailKey(id, early.share), pendingFor({ ...copy, time: options.arrived + EARLY_SHARE_WAIT_MS }))
      batch.put(earlyShares, id, { share: early.share, mail, due: options.arrived + EARLY_SHARE_WAIT_MS })
    })
    await people.befriend(account, id, { hasAgreed: true })
    if (share && !circle) await invites.admitToShare(account, share, id)
    await notifications.notify(account, { kind: 'follow', from: id })
    await delivery.connected(account, id)
  }

  const accept: Decisions['accept'] = async (account, from, applicant, isReplacement) => {
    if ((await identities.current(account))?.fingerprint !== applicant.identity)
      throw new VivimError('invite-revoked', 'Your key for Delta Chat has been replaced since. Send a new invite.')
    const known = await peerWithKey(records(account), applicant.fingerprint)
    if (isReplacement && known && known.id !== from && (known.isFriend || known.own))
      throw new VivimError('conflict', 'That Delta Chat profile has joined as someone else since.')
    const before = isReplacement ? await records(account).get(peers, from) : known
    // The stored key and addresses may be newer than the request's.
    const peer = before && isSameChat(applicant, before) ? before : peerOf(before?.id ?? from, applicant, before)
    await retireFormerChat(account, peer, before)
    await welcome(account, peer, applicant, { keepsName: isReplacement, arrived: clock.now() })
    if (isReplacement) await pending.retry(account, { ...peer, isFriend: true })
    if (!applicant.isFirst) return
    await invites.spendByPhone(account, applicant.token, { who: idFor(applicant.token), at: clock.now(), joinsAs: peer.id })
    await records(account).update((batch) => markUsed(batch, applicant.token, peer.fingerprint))
  }

  return { retireFormerChat, welcome, accept }
}
