/**
 * Between two syncs with another node: it says at once what is new there, and is told at once what is new here. Whatever
 * does not fit in, from a large event to a connection that breaks, is left to the next sync.
 */
import { z } from 'zod'
import { type SyncAnswer, type SyncRequest, syncAnswer } from '../../contract/api/sync.ts'
import { VivimError } from '../../contract/errors.ts'
import type { FollowedChannel } from '../../ports/live.ts'
import type { LiveDoor } from '../../ports/peer-transport.ts'
import { merkleRoot } from './merkle.ts'
import { lacks, type OutboundDeps, type Pace, type PeerState, pace, type SyncReport, takeIn } from './outbound.ts'
import { clockOf, readHeld, readLacking } from './read.ts'
import { type Said, type SharedLink, shareLink } from './shared-link.ts'

export interface LiveDeps extends OutboundDeps {
  door: LiveDoor
  /** What else is said over the connection. */
  channels?: readonly FollowedChannel[]
}
type LivePace = Pick<Pace, 'changed' | 'wait' | 'onReport'> & {
  /** Told when the connection opens and when it is gone. */
  onLive?(live: boolean): void
}
const nobody: ReadonlySet<never> = new Set()

/**
 * For {@link followPeer}: what to do between two syncs. It resolves when the next one is due; the connection stays until it
 * breaks or `ends` aborts.
 */
export function liveMeanwhile(
  parts: LiveDeps,
  { changed, wait, onReport, onLive }: LivePace,
  ends: AbortSignal,
): NonNullable<Pace['meanwhile']> {
  let link: SharedLink | undefined
  const end = (): void => {
    link?.close()
    link = undefined
  }
  return async (state, report, signal) => {
    const news = () => changed(signal)
    // what was refused would come again at once, and be refused again; but where a fork was found meanwhile, and mended
    const stuck = report.refused.length > 0 && !(report.fork && report.equal)
    if (stuck || link?.gone.aborted) end()
    if (!stuck && !link) {
      const opened = await parts.door.connect(ends).catch(() => undefined)
      if (opened && !opened.gone.aborted) {
        onLive?.(true)
        opened.gone.addEventListener('abort', () => onLive?.(false), { once: true })
        link = shareLink(opened, parts.account.id, parts.channels ?? [])
      }
    }
    const open = link
    if (!open) {
      await Promise.race([news(), wait(pace.idle, signal)])
      return
    }
    const talk = createTalk(parts, state, open, onReport)
    let incoming = open.next()
    try {
      await talk.begin()
      const idle = wait(pace.idle, signal).then(() => 'idle' as const)
      let fresh = news().then(() => 'news' as const)
      // what came between the sync and here
      if (!(await talk.tell())) return
      for (;;) {
        const what = await Promise.race([incoming, fresh, idle])
        if (what === undefined || signal.aborted) {
          end()
          // a door that closes at once is not run against
          await Promise.race([fresh, wait(pace.first, signal)])
          return
        }
        if (what === 'idle') return
        if (what === 'news') {
          fresh = news().then(() => 'news' as const)
          if (!(await talk.tell())) return
          continue
        }
        const on = await talk.hear(what)
        if (!on) return
        incoming = open.next()
      }
    } catch (error) {
      end()
      throw error
    } finally {
      open.rest()
    }
  }
}

/** What is said over one connection. Each answers whether to go on. */
function createTalk(parts: LiveDeps, state: PeerState, link: SharedLink, onReport: ((report: SyncReport) => void) | undefined) {
  const { reader, account } = parts
  /** The question that is not answered yet; one at a time. */
  let open: number | undefined
  /** Until the first is answered, what is said belongs to what was said before, and may lack its beginning. */
  let isBegun = false
  let pushed = 0
  let again = false

  const ask = (request: SyncRequest): boolean => {
    const asked = link.ask(request)
    if (asked === undefined) return false
    open = asked
    pushed = request.changes.length
    return true
  }
  return {
    /** Says what is held here: from now on the node says what is new. */
    async begin(): Promise<void> {
      ask({ cursor: state.cursor, vectorClock: clockOf(await readHeld(reader, account.id)), changes: [] })
    },
    /** Gives the node what it lacks. */
    async tell(): Promise<boolean> {
      if (open !== undefined) {
        again = true
        return true
      }
      const held = await readHeld(reader, account.id)
      if (!state.clock || !lacks(held, state.clock, nobody)) return true
      const { events, more } = await readLacking(reader, account, held, state.clock, 0)
      again = more
      return ask({ cursor: state.cursor, vectorClock: clockOf(held), changes: events })
    },
    /** Takes what the node says. */
    async hear({ type, id, payload }: Said): Promise<boolean> {
      const isAnswer = id !== undefined && id === open
      if (type === 'error') return isAnswer ? refused(payload) : true
      if (!isBegun && !isAnswer) return true
      isBegun = true
      const answer = answerIn(payload)
      const report: SyncReport = { pulled: 0, pushed: 0, refused: [], equal: false, lacks: 0 }
      await takeIn(parts, answer.events, report)
      state.clock = answer.vectorClock
      state.cursor = report.refused.length > 0 ? null : answer.newCursor
      if (isAnswer) {
        open = undefined
        report.pushed = pushed - answer.rejected.length
      }
      report.lacks = answer.lacks ?? 0
      const held = await readHeld(reader, account.id)
      report.equal = Buffer.compare(merkleRoot(held.heads), answer.merkleRoot) === 0
      onReport?.(report)
      if (answer.more || answer.rejected.length > 0) return false
      // what the new events name is brought beside the next sync
      const moved = report.pulled + report.pushed > 0
      if (moved && (report.lacks > 0 || ((await parts.filling?.count()) ?? 0) > 0)) return false
      if (open !== undefined || !again) return true
      again = false
      return await this.tell()
    },
  }
}

/** What is too large for a message goes by a request. Anything else it says again, and later. */
function refused(payload: unknown): false {
  const { data: problem } = z.object({ code: z.string() }).safeParse(payload)
  if (problem?.code === 'too-large') return false
  throw new VivimError('unavailable', `The other node answered ${problem?.code ?? 'with a failure'}.`)
}

function answerIn(payload: unknown): SyncAnswer {
  const answer = syncAnswer.safeParse(payload)
  if (!answer.success) throw new VivimError('unavailable', 'The other node answers out of contract.', { cause: answer.error })
  return answer.data
}
