/** Member lists and keys, with older nodes. */
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { isDid } from '../../network/delivery/index.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import { HELD_MARK } from '../circles/index.ts'
import type { Fetch, OlderNodesDeps } from './deps.ts'
import { circleRefresh, keyOffered, keyWanted, rosterRequest } from './messages.ts'

const KEY_MESSAGES_PER_CIRCLE_AND_HOUR = 30

export function repairCircles({ context: { records, clock }, delivery, membership, lists, isOlder }: OlderNodesDeps) {
  const isFirstAsk = createRateLimiter(clock, 1)
  const maySend = createRateLimiter(clock, KEY_MESSAGES_PER_CIRCLE_AND_HOUR)

  delivery.answer(rosterRequest, async ({ account, from, body }) => {
    const circle = await lists.sharedCircle(account, body.circle, from)
    const epoch = (await lists.offerOf(account, circle, circle.epoch.id, from)) ?? null
    return { epoch, cards: epoch ? await lists.cardsOf(account, circle, from, 0) : [] }
  })
  delivery.on(keyWanted, async ({ account, from, body }) => {
    const circle = await lists.sharedCircle(account, body.circle, from)
    if (!maySend(account, `${circle.id} ${from}`)) throw new VivimError('too-many-requests')
    for (const epoch of new Set([circle.epoch.id, body.epoch])) {
      const offer = await lists.offerOf(account, circle, epoch, from)
      if (offer)
        await records(account).update((batch) => delivery.send(batch, account, keyOffered, offer, [from], { stream: circle.id }))
    }
  })
  delivery.on(keyOffered, ({ account, from, body }) => (isDid(from) ? lists.adopt(account, from, body) : undefined))
  delivery.on(circleRefresh, ({ account, from, body }) => lists.sendAgain(account, body.circle, from))

  async function askOwner(account: Did, { id, owner }: { id: string; owner: Did }): Promise<void> {
    if (owner !== account && (await isOlder(account, owner)))
      await records(account).update((batch) => delivery.send(batch, account, circleRefresh, { circle: id }, [owner]))
  }

  lists.onGap(async (account, id, epoch, from) => {
    const circle = await lists.find(account, id)
    if (!circle || !isFirstAsk(account, `${id} ${epoch} ${from}`) || !maySend(account, id)) return
    const to: Did[] = []
    for (const who of [from, circle.owner]) if (who !== account && (await isOlder(account, who))) to.push(who)
    await records(account).update((batch) => delivery.send(batch, account, keyWanted, { circle: id, epoch }, to))
    if (isFirstAsk(account, `${id} ${epoch}`)) await askOwner(account, circle)
  })

  async function update(account: Did, peer: Did, id: string, mark: string, signal: AbortSignal): Promise<void> {
    // If this node was restored too, it may have joined again since its backup.
    if (mark === HELD_MARK)
      return membership.holdOn(account, id) === 'restored' ? undefined : await lists.leaveAgain(account, peer, id)
    const [number = '', epochId = ''] = mark.split(' ')
    const isBehind = (): Promise<boolean> => lists.isBehind(account, id, { number: Number(number), id: epochId })
    if (await isBehind()) {
      const { epoch, cards } = await delivery.request(account, peer, rosterRequest, { circle: id }, signal)
      if (epoch) await lists.adopt(account, peer, epoch)
      const circle = await lists.find(account, id)
      if (!circle) return
      await lists.learnCards(account, cards)
      if (await isBehind())
        return isFirstAsk(account, `${id} ${mark}`) && maySend(account, id) ? await askOwner(account, circle) : undefined
    } else await lists.leaveAgain(account, peer, id)
    await membership.confirm(account, id, peer)
  }

  const fetch: Fetch = async (account, peer, theirs, signal) => {
    for (const [id, mark] of theirs) await update(account, peer, id, mark, signal)
  }
  return { fetch, askOwner }
}
