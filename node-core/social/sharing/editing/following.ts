/** Watches the conversations of followed shares. Only the node on which following began does so, since it has the session. */

import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { withAllowance } from '../../../base/allowance.ts'
import type { FeatureHooks } from '../../../base/feature.ts'
import { defineCollection } from '../../../base/records/index.ts'
import { whyUnread } from '../../../contract/api/models.ts'
import { type Following, followingState } from '../../../contract/api/social/share-updates.ts'
import { DAY } from '../../../contract/durations.ts'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import type { ConversationId, Did } from '../../../contract/ids.ts'
import { decoded } from '../../../contract/method.ts'
import { everything } from '../../../contract/owner-scope.ts'
import type { SessionSource, SessionState } from '../../../library/sessions/index.ts'
import { createLocks } from '../../../util/lock.ts'
import { type AccountCall, requireShareable } from '../content/select.ts'
import { versionOfText } from '../content/source-version.ts'
import type { StoredShare } from '../rules/share-record.ts'
import { loadAccess, stateOf } from '../store/access.ts'
import { conversationOf, shares, titleOf } from '../store/collections.ts'
import type { EditingServices } from './services.ts'
import { prepareUpdate, type Update, updatable } from './update.ts'

const QUIET_MS = DAY
/** A session is read once it has been the same at two looks this far apart. */
const POLL_MS = 1000
const IDLE_POLL_MS = 60_000
const MAX_FOLLOWED = 20

const followed = followingState.extend({
  node: z.string(),
  onDisk: z.boolean(),
  /** Automatic updates stopped because the conversation became private. */
  isPrivate: z.boolean().optional(),
})
type Followed = z.output<typeof followed>
const followedShares = defineCollection({
  name: 'sharing.following',
  source: 'none',
  subject: { post: 'key', shares: 'any', account: ({ isPrivate }: Followed) => isPrivate !== undefined },
  schema: followed,
  // A device that withdrew the permission to send automatically must not lose to the watching node's bookkeeping.
  merge: (older, newer) => ({ ...newer, automatic: older.automatic && newer.automatic }),
  deletionWins: true,
  repeated: 'combined',
})

/** What this node has seen of one share's source. It is found again after a restart. */
interface Watch {
  session?: SessionSource | undefined
  seen?: SessionState
  read?: SessionState
  /** The versions of the conversation and of the share that were last compared. */
  conversation?: string | undefined
  share?: string
}

export interface Follower {
  hooks: FeatureHooks
  start(call: AccountCall, share: StoredShare, automatic: boolean): Promise<Following>
  stop(account: Did, id: string): Promise<void>
  list(account: Did): Promise<Following[]>
  /** The agent's session of a conversation, if it is on this computer and the caller may import it. */
  sessionOf(call: AccountCall, conversation: ConversationId): Promise<SessionSource | undefined>
  /** Runs the user's own update of a share, apart from any automatic one. */
  exclusive<T>(account: Did, id: string, work: () => Promise<T>): Promise<T>
}

export function createFollower(deps: EditingServices, send: (account: Did, update: Update) => Promise<void>): Follower {
  const { context, library } = deps
  const { clock, records } = context
  const tasks = context.scheduler.scope('following a conversation')
  const locks = createLocks()
  const exclusive: Follower['exclusive'] = (account, id, work) => locks(`${account} ${id}`, work)
  /** Has only the accounts that follow something on this node. */
  const watches = new Map<Did, Map<string, Watch>>()
  let isStarted = false

  const callFor = (account: Did): AccountCall => ({
    account,
    caller: 'local',
    scope: everything,
    capabilities: ['read', 'write'],
    signal: tasks.signal,
  })
  const sessionOf: Follower['sessionOf'] = async (call, conversation) =>
    call.capabilities.includes('write')
      ? deps.findSession(call.account, decoded(await library['conversations.get']({ conversation }, call)))
      : undefined

  /** Writes only the node's findings, and nothing if following was stopped meanwhile. */
  async function note(account: Did, id: string, change: Partial<Followed> | 'delete'): Promise<void> {
    await withAllowance('protective', () =>
      records(account).update(async (batch) => {
        const stored = await batch.get(followedShares, id)
        if (stored && change === 'delete') batch.delete(followedShares, id)
        else if (stored && change !== 'delete' && !isDeepStrictEqual(stored, { ...stored, ...change }))
          batch.put(followedShares, id, { ...stored, ...change })
      }),
    )
  }

  /** Imports a session that has changed and settled. Returns why following must end, if it must. */
  async function readSession(watch: Watch): Promise<Followed['ended']> {
    const state = await watch.session?.state()
    if (!state) return 'gone'
    const { seen = state } = watch
    if (state.size < seen.size) return 'shrank'
    watch.seen = state
    if (!isDeepStrictEqual(state, seen) || isDeepStrictEqual(state, watch.read)) return null
    // A session that cannot be read is tried again only once it has changed.
    watch.read = state
    await watch.session?.read(tasks.signal)
    return null
  }

  async function compare(account: Did, id: string, watch: Watch): Promise<void> {
    const call = callFor(account)
    const state = await records(account).get(followedShares, id)
    const access = await loadAccess(deps, account, id)
    const snapshot = access && stateOf(access) !== 'expired' ? access.share.snapshot : undefined
    const conversation = snapshot && conversationOf(snapshot)
    if (!state || !access || !snapshot || !conversation) return await note(account, id, 'delete')
    await requireShareable(library, call, [conversation])
    const version = await versionOfText(deps, call, conversation)
    const shareVersion = JSON.stringify([snapshot.time, state.automatic, access.share.policy])
    if (watch.conversation === version && watch.share === shareVersion) return
    const update = await prepareUpdate(deps, call, access.share)
    const { turns, messages, removedTurns, reasons, digest, nameModel } = update.preview
    const namesUnread = whyUnread(nameModel)
    // Preparing takes a while, and the user may have stopped meanwhile.
    const isAllowed = (await records(account).get(followedShares, id))?.automatic
    const isSent = !update.isEmpty && isAllowed && reasons.length === 0
    if (isSent) await send(account, update)
    const waiting =
      update.isEmpty || isSent ? null : { turns, messages, removedTurns, reasons, digest, ...(namesUnread && { namesUnread }) }
    const hasChanged = isSent || (watch.conversation !== undefined && watch.conversation !== version)
    Object.assign(watch, { conversation: version, share: shareVersion })
    if (isSent)
      watch.share = JSON.stringify([(await loadAccess(deps, account, id))?.share.snapshot?.time, true, access.share.policy])
    await note(account, id, {
      waiting,
      ...(state.isPrivate && { isPrivate: false }),
      ...(hasChanged && { changed: clock.now() }),
    })
  }

  async function check(account: Did, id: string, { onDisk, automatic, isPrivate }: Followed, watch: Watch): Promise<void> {
    try {
      const snapshot = onDisk && !watch.session ? (await loadAccess(deps, account, id))?.share.snapshot : undefined
      const conversation = snapshot && conversationOf(snapshot)
      if (conversation) watch.session = await sessionOf(callFor(account), conversation)
      const ended = watch.session || conversation ? await readSession(watch) : null
      if (ended) return await note(account, id, { ended })
      await exclusive(account, id, () => compare(account, id, watch))
    } catch (error) {
      if (isVivimError(error, 'too-large')) await note(account, id, { ended: 'full', waiting: null })
      // Stop automatic updates, so that turns from the private period are not sent when Private is turned off.
      else if (isVivimError(error, 'private-conversation'))
        await note(account, id, automatic || isPrivate ? { automatic: false, isPrivate: true, waiting: null } : 'delete')
      else if (isVivimError(error, 'not-found')) await note(account, id, { ended: 'gone', waiting: null })
      // After a conflict with the user's own edit, that edit's commit starts the next comparison.
      else if (!isVivimError(error, 'conflict') && !isVivimError(error, 'unavailable') && !tasks.signal.aborted)
        context.failed('following a conversation')(error)
    }
  }

  async function run(account: Did): Promise<void> {
    if (!context.accounts().some(({ did }) => did === account)) return
    const active = new Map<string, Watch>()
    const due: [string, Followed, Watch][] = []
    for (const { key: id, value } of await records(account).all(followedShares)) {
      const quietFor = clock.now() - value.changed
      if (quietFor >= 2 * QUIET_MS) await note(account, id, 'delete')
      if (value.ended || quietFor >= QUIET_MS || value.node !== context.instance.did) continue
      const watch = watches.get(account)?.get(id) ?? {}
      active.set(id, watch)
      due.push([id, value, watch])
    }
    if (active.size === 0) return void watches.delete(account)
    watches.set(account, active)
    for (const [id, value, watch] of due) await check(account, id, value, watch)
    tasks.later(account, due.some(([, { onDisk }]) => onDisk) ? POLL_MS : IDLE_POLL_MS, () => run(account))
  }
  function wake({ did }: { did: Did }): void {
    if (isStarted) tasks.run(did, () => run(did))
  }
  context.onCommit((id) => {
    const account = watches.size > 0 ? context.accounts().find((one) => one.id === id) : undefined
    if (account && watches.has(account.did)) wake(account)
  })

  async function list(account: Did): Promise<Following[]> {
    const items: Following[] = []
    for (const { key: id, value } of await records(account).all(followedShares)) {
      const access = await loadAccess(deps, account, id, { forOwner: true })
      const { node: _node, isPrivate, ...state } = value
      const ended = state.ended ?? (clock.now() - state.changed >= QUIET_MS ? 'quiet' : null)
      if (!isPrivate && access?.share.snapshot && stateOf(access) !== 'expired')
        items.push({ ...state, id, ended, title: access.share.snapshot.content.title ?? null })
    }
    return items
  }

  context.problems.derive(async (account) => {
    const stopped = (await records(account).all(followedShares)).flatMap(({ key, value }) => (value.isPrivate ? key : []))
    return (await records(account).getMany(shares, stopped)).flatMap((share) =>
      share?.snapshot ? { kind: 'updates-private' as const, subject: titleOf(share) ?? share.id } : [],
    )
  })

  return {
    list,
    sessionOf,
    exclusive,
    stop: (account, id) => note(account, id, 'delete'),
    async start(call, share, automatic) {
      const { account } = call
      const snapshot = updatable(share)
      const conversation = conversationOf(snapshot)
      if (!conversation) throw new VivimError('conflict', 'Only a share of one conversation can follow it.')
      await requireShareable(library, call, [conversation])
      if (automatic && (share.policy.public || share.policy.link))
        throw new VivimError('conflict', 'Additions go automatically only to circles and people, never to the public or a link.')
      // Otherwise the token's holder could write to the share's readers.
      if (automatic && decoded(await library['conversations.get']({ conversation }, call)).uploadedBy)
        throw new VivimError('conflict', 'Additions to an uploaded conversation never go automatically.')
      if ((await list(account)).filter(({ id, ended }) => !ended && id !== share.id).length >= MAX_FOLLOWED)
        throw new VivimError('conflict', `${MAX_FOLLOWED} shares are being followed. Stop one first.`)
      const onDisk = (await sessionOf(call, conversation)) !== undefined
      const state = { automatic, onDisk, changed: clock.now(), waiting: null, ended: null }
      await records(account).update((batch) => batch.put(followedShares, share.id, { ...state, node: context.instance.did }))
      watches.get(account)?.delete(share.id)
      wake({ did: account })
      return { ...state, id: share.id, title: snapshot.content.title ?? null }
    },
    hooks: {
      openAccount: wake,
      closeAccount({ did }) {
        tasks.cancel(did)
        watches.delete(did)
      },
      start() {
        isStarted = true
        context.accounts().forEach(wake)
      },
      stop: tasks.stop,
    },
  }
}
