/** Decides whether what another member wrote to a circle can be opened now, is parked, or is refused. */
import type { ContextWith } from '../../base/feature.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { isDid, Parked } from '../../network/delivery/index.ts'
import type { AskForKey } from './catch-up.ts'
import type { Joining } from './joining.ts'
import type { PassingOnDeps } from './passing-on.ts'
import { circleScope, formerCircles, isFromBackup } from './store.ts'
import type { Circles } from './types.ts'

interface IncomingDeps
  extends Pick<PassingOnDeps, 'membership' | 'offers' | 'people'>,
    Pick<Circles, 'epochKey' | 'roster' | 'rosters'> {
  joining: Joining
  askForKey: AskForKey
}

export function checkIncoming(
  { records }: ContextWith<'records'>,
  deps: IncomingDeps,
): Pick<Circles, 'keyForPost' | 'parkWhileJoining'> {
  /** For a circle that the account does not have. `joining`: only its key is missing. */
  async function standingIn(account: Did, id: string, from: string): Promise<'joining' | 'expected' | 'former' | 'stranger'> {
    const offer = await deps.offers.get(account, id)
    if (offer) return offer.accepted ? 'joining' : 'expected'
    // A restored node may have joined after its backup.
    if (isFromBackup(deps.membership, account, id)) return 'joining'
    // The author's member list may still name this account, if the owner is away.
    if (await records(account).get(formerCircles, id)) return 'former'
    // The post may have overtaken the invitation.
    return (await deps.people.isTrusted(account, from)) ? 'expected' : 'stranger'
  }

  return {
    async keyForPost({ account, from, wasParked, body: { circle: id, epoch, epochNumber } }) {
      let roster = await deps.roster(account, id)
      const standing = !roster && (await standingIn(account, id, from))
      // The circle may have arrived meanwhile.
      roster ??= await deps.roster(account, id)
      if (!roster && standing !== 'joining') {
        if (standing === 'former' || (wasParked && standing === 'stranger')) throw new VivimError('not-a-member')
        // A stranger has to send it again.
        throw new Parked(circleScope(id), standing === 'expected' && 'if-room')
      }
      if (epochNumber < (roster?.members.get(account)?.since ?? 0) || !isDid(from)) throw new VivimError('not-found')
      const key = roster && epochNumber <= roster.version ? await deps.epochKey(account, id, epoch) : undefined
      if (key && roster && !roster.unconfirmed.has(from)) return { key, roster }
      if (!key) await deps.askForKey(account, id, epoch, from)
      throw new Parked(circleScope(id), key ? 'if-room' : true)
    },
    async parkWhileJoining(account, from, wasParked) {
      await deps.joining.parkIfInvitedWith(account, from)
      // Just after joining, the parked posts may not have been opened yet. Parking a member's message once puts it behind them.
      for (const { id, members, unconfirmed } of await deps.rosters(account))
        if (unconfirmed.has(from) || (members.has(from) && !wasParked)) throw new Parked(circleScope(id), 'if-room')
    },
  }
}
