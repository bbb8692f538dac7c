/** Invites that lead to a share. */

import type { shareInvites } from '../../../contract/api/social/share-invites.ts'
import type { Share } from '../../../contract/api/social/shares.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Handlers } from '../../../contract/method.ts'
import { revokeShare, saveShare } from '../editing/save-share.ts'
import type { Receiver } from '../receiving/receive.ts'
import { requireOneAudience } from '../rules/one-audience.ts'
import { canonicalPolicy, isWithin } from '../rules/policy.ts'
import { markDue, type Publish } from '../sending/publisher.ts'
import { shares } from '../store/collections.ts'
import type { OutsideServices } from './services.ts'

interface Parts {
  publish: Publish
  receiver: Receiver
  view(account: Did, id: string): Promise<Share>
}

export function shareInviteHandlers(deps: OutsideServices, { publish, receiver, view }: Parts): Handlers<typeof shareInvites> {
  const { records } = deps.context
  const { invites } = deps

  invites.onShare({
    isRevoked: async (account, id) => !(await records(account).get(shares, id))?.snapshot,
    async titleOf(account, id) {
      const content = (await records(account).get(shares, id))?.snapshot?.content
      return content?.title || content?.comment || ''
    },
    async admit(account, id, who, options) {
      await records(account).update(async (batch) => {
        const share = await batch.get(shares, id)
        if (!share?.snapshot) return
        markDue(deps, batch, id)
        if (options?.asMember) return batch.put(shares, id, { ...share, lateMembers: [...new Set(share.lateMembers).add(who)] })
        const policy = canonicalPolicy({ ...share.policy, people: [...share.policy.people, who] })
        // As with any wider audience, stakeholders are asked again.
        batch.put(shares, id, { ...share, policy, askedPolicy: isWithin(policy, share.askedPolicy) ? share.askedPolicy : policy })
      })
      await publish(account)
    },
    async isAdmitted(account, id, who) {
      const share = await records(account).get(shares, id)
      return [...(share?.policy.people ?? []), ...(share?.lateMembers ?? [])].includes(who)
    },
    withdraw: (account, author, id) => deps.announce.withdrawal(account, { id, author, revision: 0 }),
  })

  return {
    async 'shares.invite'({ circle, days, earlierPosts, phone, language, policy = {}, ...change }, call) {
      const { account } = call
      if (policy.public)
        throw new VivimError('bad-request', 'A public share needs no invite. Invite the person as a friend instead.')
      const circles = [...new Set([...(policy.circles ?? []), ...(circle ? [circle] : [])])]
      requireOneAudience({ public: false, circles, people: [] }, !circle)
      // The share is a draft until the invite exists, because a new member gets only what was shared after their invite.
      const { id } = await saveShare(deps, call, { ...change, policy: { ...policy, circles }, draft: true })
      await using undo = new AsyncDisposableStack()
      undo.defer(() => revokeShare(deps, account, id))
      const invite = await invites.create(account, { circle, days, earlierPosts, phone, language, share: id })
      undo.defer(() => invites.revokeFor(account, id))
      await saveShare(deps, call, { draft: false, hasInvite: true }, await records(account).get(shares, id))
      undo.move()
      await publish(account)
      return { ...(await view(account, id)), invite }
    },
    'shares.invite-file': async (input, { account }) => (await import('./file-invite.ts')).writeInviteFile(deps, account, input),
    'shares.accept-file': async ({ ask }, { account, body }) =>
      (await import('./file-invite.ts')).acceptInviteFile(deps, receiver, account, body.bytes, ask),
  }
}
