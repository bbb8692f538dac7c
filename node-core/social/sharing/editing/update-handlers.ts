/** Handlers for updating and following the account's own shares. */

import type { FeatureHooks } from '../../../base/feature.ts'
import type { shareUpdates } from '../../../contract/api/social/share-updates.ts'
import type { Share } from '../../../contract/api/social/shares.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Handlers } from '../../../contract/method.ts'
import { closedPosts } from '../../../contract/scope.ts'
import { scopedId } from '../../../crypto/scoped-id.ts'
import { requireOpenSources } from '../content/prepare.ts'
import { type AccountCall, conversationOf } from '../content/select.ts'
import { versionOfSource } from '../content/source-version.ts'
import type { StoredShare } from '../rules/share-record.ts'
import type { Publish } from '../sending/publisher.ts'
import { shares } from '../store/collections.ts'
import { createFollower } from './following.ts'
import { findStakeholders } from './resolve-audience.ts'
import type { EditingServices } from './services.ts'
import { isPlainComparison, prepareUpdate, previewIfUnchanged, type Update, updatable } from './update.ts'

export function createUpdates(
  deps: EditingServices,
  publish: Publish,
  view: (account: Did, id: string) => Promise<Share>,
): { handlers: Handlers<typeof shareUpdates>; tasks: FeatureHooks[] } {
  const { records } = deps.context
  const follower = createFollower(deps, send)

  async function find(account: Did, id: string): Promise<StoredShare> {
    await deps.applyRestrictions(account, id)
    const share = await records(account).get(shares, id)
    if (!share) throw new VivimError('not-found')
    return share
  }
  async function send(account: Did, update: Update): Promise<void> {
    await update.save()
    await publish(account)
  }
  async function refreshSource(call: AccountCall, id: string): Promise<void> {
    const share = await find(call.account, id)
    await requireOpenSources(deps, call.account, share)
    for (const conversation of new Set(updatable(share).source.items?.map(conversationOf)))
      await (await follower.sessionOf(call, conversation))?.read(call.signal)
  }

  return {
    tasks: [follower.hooks],
    handlers: {
      async 'shares.preview-update'({ share: id, refresh, ...choices }, call) {
        if (refresh) await refreshSource(call, id)
        const share = await find(call.account, id)
        const unchanged = isPlainComparison(choices) ? await previewIfUnchanged(deps, call, share) : undefined
        const preview = unchanged ?? (await prepareUpdate(deps, call, share, choices)).preview
        const stakeholders = share.stakeholders.map(async ({ id: who, reason }) => {
          const person = await deps.people.person(call.account, who)
          return { who: person.handle, reason, person, reachable: true }
        })
        const mentioned = (await findStakeholders(deps, call.account, {}, preview.content)).filter(
          ({ person }) => !share.stakeholders.some((one) => one.id === person?.id),
        )
        return { ...preview, stakeholders: [...(await Promise.all(stakeholders)), ...mentioned] }
      },
      async 'shares.source-version'({ share: id }, call) {
        const share = await find(call.account, id)
        const { digest, source } = updatable(share)
        await requireOpenSources(deps, call.account, share)
        return { version: scopedId('share', digest, JSON.stringify(source), (await versionOfSource(deps, call, source)) ?? '') }
      },
      async 'shares.update'({ share: id, refresh, digest, replace, ...choices }, call) {
        const { account } = call
        if (refresh) await refreshSource(call, id)
        await follower.exclusive(account, id, async () => {
          const update = await prepareUpdate(deps, call, await find(account, id), choices)
          if (digest && digest !== update.preview.digest)
            throw new VivimError('conflict', 'The content differs from the preview. Preview it again.')
          if (update.preview.removed.length > 0 && !replace)
            throw new VivimError('conflict', 'Some of the shared text was undone or changed. Confirm its removal from the share.')
          if (!update.isEmpty) await send(account, update)
        })
        return await view(account, id)
      },
      'shares.follow': async ({ share, automatic }, call) => follower.start(call, await find(call.account, share), automatic),
      async 'shares.unfollow'({ share }, { account }) {
        await follower.stop(account, (await find(account, share)).id)
        return {}
      },
      async 'shares.following'(_, { account, scope }) {
        const closed = await closedPosts(scope)
        return { items: (await follower.list(account)).filter(({ id }) => !closed.has(id)), next: null }
      },
    },
  }
}
