/** Offers of help from friends. A helping node lists itself among the relays on its card. */
import type { helpOffers } from '../../contract/api/social/invites.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { peerAddress, targetOf } from '../../contract/multiaddr.ts'
import type { Person } from '../../contract/social/person.ts'
import { peerIdOf } from '../../crypto/peer-id.ts'
import type { Contact } from '../delivery/index.ts'
import type { PeerHost, PeerSettings } from '../p2p/index.ts'

const MAX_RELAYS = 4
const MAX_DECLINED = 256

interface OfferDeps {
  readonly host: PeerHost
  readonly owner: Did
  /** The cards of the people that the owner trusts. */
  friends(): Promise<Contact[]>
  person(id: Did): Promise<Person>
  applySettings(changes: Partial<PeerSettings>): Promise<void>
}

export function createOffers({ host, owner, friends, person, applySettings }: OfferDeps) {
  /** A relay in the settings may be dialled even if it is private, so only public addresses are taken from a card. */
  async function offers(): Promise<{ id: Did; peer: string; address: string }[]> {
    if (!host.current() || host.settings().network === 'lan') return []
    return (await friends()).flatMap(({ account: id, instance, relays }) => {
      const peer = peerIdOf(instance)
      const address = relays.find(
        (one) => one.endsWith(peer) && peerAddress.safeParse(one).success && host.current()?.isPublic(one),
      )
      return address && peer !== host.id ? [{ id, peer, address }] : []
    })
  }
  async function unanswered(account: Did) {
    const { relays, declinedHelpers } = host.settings()
    const answered = [...declinedHelpers, ...relays.map((relay) => targetOf(relay).id)]
    return account === owner ? (await offers()).filter(({ peer }) => !answered.includes(peer)) : []
  }

  const handlers: Handlers<typeof helpOffers> = {
    async 'help-offers.list'(_, { account }) {
      const items = (await unanswered(account)).map(async ({ id }) => ({ id, person: await person(id) }))
      return { items: await Promise.all(items), next: null }
    },
    async 'help-offers.answer'({ id, accept }, { account }) {
      const offer = (await unanswered(account)).find((one) => one.id === id)
      if (!offer) throw new VivimError('not-found', 'There is no such offer.')
      const { relays, declinedHelpers } = host.settings()
      if (accept && relays.length >= MAX_RELAYS) throw new VivimError('too-large', `A node can have ${MAX_RELAYS} relays.`)
      await applySettings(
        accept
          ? { relays: [...relays, offer.address] }
          : { declinedHelpers: [...declinedHelpers, offer.peer].slice(-MAX_DECLINED) },
      )
      return {}
    },
  }

  /** A home address changes now and then. A helper is then moved to the address on its latest card. */
  async function followMoves(): Promise<void> {
    const before = host.settings().relays
    const moved = before.some((relay) => host.current()?.isPublic(relay)) ? await offers() : []
    const relays = before.map((relay) => {
      const offer = moved.find(({ peer }) => relay.endsWith(peer))
      return offer && relay.startsWith('/ip') ? offer.address : relay
    })
    if (relays.join() !== before.join()) await applySettings({ relays })
  }
  return { handlers, followMoves }
}
