/** The methods that change friends and own phones. They work on any of the account's computers. */
import type { RecordBatch } from '../../base/records/index.ts'
import type { deltaChat } from '../../contract/api/social/delta-chat.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { removePhoneMember } from '../circles/index.ts'
import { idFor } from './admission.ts'
import type { DeltaChatDeps } from './deps.ts'
import type { Identities } from './identity.ts'
import type { Links } from './links.ts'
import { tell } from './messages.ts'
import { withdraw } from './own-phone.ts'
import { announcements, type Peer, peers, tokens } from './records.ts'
import { texts } from './texts.ts'

export function deltaChatHandlers(
  deps: DeltaChatDeps,
  links: Links,
  identities: Identities,
): Handlers<Omit<typeof deltaChat, 'delta-chat.status'>> {
  const { records, clock } = deps.context
  const { people } = deps

  async function endFriendship(batch: RecordBatch, account: Did, id: Did): Promise<void> {
    await people.endFollows(batch, account, id)
    await removePhoneMember(batch, id)
  }
  const changePhone = (
    account: Did,
    id: Did,
    change: (batch: RecordBatch, peer: Peer, own: NonNullable<Peer['own']>) => Promise<void>,
  ) =>
    records(account).update(async (batch) => {
      const peer = await batch.get(peers, id)
      if (!peer?.own) throw new VivimError('not-found', 'There is no such phone.')
      await change(batch, peer, peer.own)
      return {}
    })
  async function requireFriend(account: Did, id: Did): Promise<Peer> {
    const peer = await records(account).get(peers, id)
    if (!peer?.isFriend) throw new VivimError('not-found', 'There is no such friend on Delta Chat.')
    return peer
  }

  return {
    async 'delta-chat.rename'({ id, name }, { account }) {
      await requireFriend(account, id)
      await people.remember(account, id, { handle: '', name, bio: '', updated: clock.now() })
      return await people.person(account, id)
    },
    'delta-chat.remove': ({ id }, { account }) =>
      records(account).update(async (batch) => {
        // A link with which another phone has asked is still needed to keep that phone's mail.
        const links = (await batch.all(tokens)).filter(
          ({ key, value }) => (idFor(key) === id && !(value.used && value.asked)) || value.replaces === id,
        )
        for (const { key } of links) batch.delete(tokens, key)
        if (links.length > 0 && !(await batch.get(peers, id))) return {}
        batch.put(peers, id, { ...(await requireFriend(account, id)), isFriend: false })
        await endFriendship(batch, account, id)
        return {}
      }),
    async 'delta-chat.reinvite'({ id, language }, { account }) {
      const friend = await requireFriend(account, id)
      return await links.forFriend(account, id, language ?? friend.language)
    },
    async 'delta-chat.revoke-device'({ device, phrase }, { account, caller }) {
      if (phrase !== undefined && caller !== 'local')
        throw new VivimError('forbidden', 'Give the recovery phrase on the node itself.')
      await identities.keepThrough(account, () => deps.revokeDevice(account, device, phrase))
      return {}
    },
    'delta-chat.pair': ({ language = 'en' }, { account }) => links.forOwnPhone(account, language),
    'delta-chat.set-phone': ({ id, approved, notices }, { account }) =>
      changePhone(account, id, async (batch, peer, own) => {
        const isNew = approved && !own.approved
        // One chat cannot be both, for example after the user has tried an invite on their own phone.
        if (isNew && peer.isFriend) await endFriendship(batch, account, id)
        if (isNew) tell(deps, batch, account, id, { text: texts[peer.language].welcome })
        const changed = { ...own, approved: approved ?? own.approved, notices: notices ?? own.notices }
        batch.put(peers, id, { ...peer, isFriend: peer.isFriend && !isNew, own: changed })
      }),
    'delta-chat.revoke-phone': ({ id }, { account }) =>
      changePhone(account, id, async (batch, peer) => {
        batch.put(peers, id, { ...peer, own: undefined })
        const shown = (await batch.all(announcements)).filter(({ value }) => value.phone === id)
        withdraw(deps, batch, account, shown)
      }),
  }
}
