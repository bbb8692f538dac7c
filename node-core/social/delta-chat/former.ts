/**
 * A friend's former chats. A new key on either side starts a new chat, and the old one keeps what it was sent. It becomes a peer
 * of its own that gets only deletions, and a revocation is confirmed once that chat has it too.
 */
import type { RecordBatch } from '../../base/records/index.ts'
import type { Did } from '../../contract/ids.ts'
import type { DeltaChatDeps } from './deps.ts'
import { adoptOlder, awaitProof, confirm, ownMailsTo, type Pending, pendingFor, type Sending } from './pending.ts'
import { allPeers, type Item, mailKey, mails, mailsOf, type Peer, peers, pendingItems, unconfirmed } from './records.ts'

/** Moves what the chat `before` still shows, and its unproven deletions, to the peer `id`. `next` is the friend's new chat. */
export async function retireChat(batch: RecordBatch, before: Peer, next: Peer, id: Did): Promise<void> {
  await adoptOlder(batch, before.id)
  const own = await ownMailsTo(batch, before.id)
  const live = new Set(own.flatMap((copy) => (copy.edition === '' ? [] : copy.id)))
  const gone = new Set(own.map((copy) => copy.id)).difference(live)
  const deletions = (await batch.all(pendingItems, before.id)).map(({ value }) => value).filter((one) => gone.has(one.id))
  const deleted = new Set(deletions.map((one) => one.id))

  for (const one of deletions) batch.put(pendingItems, mailKey(id, one.id), { ...one, peer: id, queued: undefined })
  for (const { key, value } of await batch.all(unconfirmed, before.id)) {
    const items = value.items?.filter((item) => deleted.has(item))
    if (items?.length) batch.put(unconfirmed, key.replace(before.id, id), { ...value, peer: id, items })
  }
  await confirm(batch, before.id, [...deleted])

  const isNewProfile = next.fingerprint !== before.fingerprint
  for (const copy of own) {
    if (live.has(copy.id) || deleted.has(copy.id)) batch.put(mails, mailKey(id, copy.mail), { ...copy, peer: id })
    // A new profile has none of the shares.
    if (isNewProfile && copy.kind !== 'chat' && copy.edition !== '')
      batch.put(pendingItems, mailKey(before.id, copy.id), { ...pendingFor(copy), isDoubtful: true })
  }
  for (const { key, value } of await batch.all(mails)) if (value.peer === before.id) batch.delete(mails, key)
  // Nothing can be sent to a chat with the account's former key, so no mail may be taken for one of its own.
  const fingerprint = before.identity === next.identity ? before.fingerprint : ''
  if (live.size + deleted.size > 0)
    batch.put(peers, id, { ...before, id, fingerprint, isFriend: false, own: undefined, successor: before.id })
}

export type FormerChats = ReturnType<typeof createFormerChats>

export function createFormerChats({ context: { records, clock }, sharing }: DeltaChatDeps, pending: Pending) {
  /**
   * Deletes an item in the friend's former chats. These mails are queued apart, because a dead address must not hold up the friend's.
   * `current` is given if the item was only changed: copies of that edition stay, and the change does not wait for proof.
   */
  return async function withdraw({ session, peer, cause }: Sending, item: Item, current?: { edition?: string }): Promise<void> {
    const { account } = session
    for (const former of (await allPeers(records(account))).filter(({ successor }) => successor === peer.id)) {
      // That profile may have joined again, as another friend.
      if (former.isFriend && item.kind === 'post' && (await sharing.authorize(account, item.id, former.id, 'view')).allowed)
        continue
      const deletion = await records(account).update(async (batch) => {
        const copies = (await mailsOf(batch, former.id, item.id)).filter(({ edition }) => edition !== '')
        const isOutdated = !current?.edition || copies.some(({ edition, file }) => !file && edition !== current.edition)
        const due =
          isOutdated && copies[0]
            ? { ...pendingFor({ ...copies[0], ...item, time: clock.now(), edition: '' }), isDoubtful: true }
            : undefined
        for (const copy of due ? copies : []) batch.put(mails, mailKey(former.id, copy.mail), { ...copy, edition: '' })
        if (due) batch.put(pendingItems, mailKey(former.id, item.id), due)
        if (!current) await awaitProof(batch, { session, peer: former, cause }, item.id)
        return due
      })
      if (deletion && former.identity === session.identity.fingerprint) await pending.sendAgain(account, former, [deletion])
    }
  }
}
