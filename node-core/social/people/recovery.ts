/**
 * Contacts keep an account's signed statements about its follows and profile, and return them after it has lost its data.
 * The signatures keep a stranger from claiming to be followed.
 */
import { z } from 'zod'
import { defineCollection, lastWriter, type RecordBatch, type RecordReader } from '../../base/records/index.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { handle } from '../../contract/social/person.ts'
import { isDid } from '../../network/delivery/index.ts'
import { blocked, followers, following, ownProfile, SELF } from './collections.ts'
import type { PeopleDeps } from './deps.ts'
import type { Directory } from './directory.ts'
import { createHandles } from './handles.ts'
import { keptRelations, relationStatement } from './messages.ts'

const FOLLOWERS_ASKED = 100

type Kept = z.output<typeof keptRelations>
type Statement = z.output<typeof relationStatement.schema>

/** Contacts' signed statements by relation and signer, kept to return after they lose their data. */
const keptStatements = defineCollection({
  name: 'people.statement',
  source: 'none',
  subject: 'none',
  schema: z.custom<Uint8Array>((value) => value instanceof Uint8Array),
  merge: lastWriter,
  repeated: 'grant',
})

export function keepStatement(
  batch: RecordBatch,
  relation: Statement['relation'],
  signer: string,
  proof: Uint8Array | undefined,
): void {
  if (proof) batch.put(keptStatements, `${relation} ${signer}`, proof)
}
export const keptStatement = (
  records: RecordReader,
  relation: Statement['relation'],
  signer: string,
): Promise<Uint8Array | undefined> => records.get(keptStatements, `${relation} ${signer}`)
/** Signs a statement for a contact to keep. Undefined for a Fediverse account, which cannot return it. */
export const signRelation = async (
  { delivery }: PeopleDeps,
  account: Did,
  statement: Statement,
): Promise<Uint8Array | undefined> =>
  isDid(statement.who) ? await delivery.sign(account, relationStatement, statement) : undefined

export function recoverRelations(deps: PeopleDeps, directory: Directory): void {
  const { delivery, reconcile } = deps
  const { records } = deps.context
  const accountByHandle = createHandles(deps.context)

  async function keptFor(account: Did, from: string): Promise<Kept> {
    const { get } = records(account)
    const [theirs, ours] = [await get(followers, from), await get(following, from)]
    const held = { following: theirs, follower: ours?.state === 'accepted' ? ours : undefined, profile: theirs ?? ours }
    const found = []
    for (const [relation, current] of Object.entries(held)) {
      const proof = current && (await get(keptStatements, `${relation} ${from}`))
      if (current && proof) found.push({ proof, follow: current.follow })
    }
    return found
  }

  async function restoreRelation(
    account: Did,
    peer: Did,
    { relation, profile }: Statement,
    follow: string,
    time: number,
  ): Promise<void> {
    const isFree = handle.safeParse(profile.handle).success && ((await accountByHandle(profile.handle)) ?? account) === account
    await records(account).update(async (batch) => {
      const own = await batch.get(ownProfile, SELF)
      if (isFree && (own?.updated ?? 0) < profile.updated) {
        // The lost profile may have required approval for followers, so the recovered one does.
        const { name, bio, updated } = profile
        // The picture may have been removed or replaced since the backup.
        const avatar = own?.avatar?.blob === profile.avatar ? own?.avatar : undefined
        batch.put(ownProfile, SELF, {
          approveFollowers: true,
          created: time,
          ...own,
          handle: profile.handle,
          name,
          bio,
          avatar,
          updated,
        })
      }
      if (relation === 'profile' || (await batch.get(blocked, peer))) return
      if (relation === 'following') batch.put(following, peer, { state: 'accepted', follow })
      else batch.put(followers, peer, { follow })
      await directory.keep(batch, account, peer)
    })
  }

  /** Statements are accepted once after each restore, so that a contact cannot undo a later unfollow. */
  const areWanted = (account: Did, peer: Did): boolean => reconcile.needsRecovery(account, `relations ${peer}`)

  async function restore(account: Did, peer: Did, returned: Kept): Promise<void> {
    const backup = reconcile.restoredFrom(account)
    if (backup === undefined || !areWanted(account, peer) || returned.length === 0) return
    for (const { proof, follow } of returned) {
      const { from, time, body } = await delivery.verify(account, relationStatement, proof)
      if (from !== account || (body.relation !== 'profile' && body.who !== peer)) throw new VivimError('proof-invalid')
      // A statement from after the restore was never lost, and the user may have taken it back since.
      if (time <= backup || time > (reconcile.startedAt(account) ?? time)) continue
      await restoreRelation(account, peer, body, follow, time)
      // Lost chats are asked only of people whom the account trusts.
      if (body.relation === 'following') reconcile.request(account, peer)
    }
    await reconcile.markRecovered(account, `relations ${peer}`)
  }

  reconcile.addTopic({
    name: 'people',
    holdings: z.object({ wantsRelations: z.boolean() }),
    part: keptRelations,
    nothing: { wantsRelations: true },
    authors: async (account) => (await records(account).all(following)).map(({ key }) => key),
    peers(account) {
      // Followers pull on their own schedule, unless they have lost their data. A restored node asks all of them.
      const limit = reconcile.restoredFrom(account) === undefined ? FOLLOWERS_ASKED : 2 ** 30
      return records(account).cached([following, followers], `peers ${limit}`, async () => {
        const { items } = await records(account).list(followers, { limit })
        return [...(await records(account).all(following)), ...items].map(({ key }) => key)
      })
    },
    holds: async ({ account, peer }) => ({ wantsRelations: areWanted(account, peer) }),
    async *supply({ account, peer }, { wantsRelations }) {
      if (wantsRelations) yield await keptFor(account, peer)
    },
    take: ({ account, peer }, returned) => restore(account, peer, returned),
  })
}
