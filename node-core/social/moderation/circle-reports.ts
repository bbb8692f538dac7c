/**
 * Reports within a circle. They go only to the members who can remove the reported person, and are kept in a bounded cache, so that
 * nobody can grow a moderator's log.
 */
import { z } from 'zod'
import { createSharedCache } from '../../base/cache/index.ts'
import { count, did } from '../../contract/api/fields.ts'
import { circleReportId, type ModerationEntry } from '../../contract/api/social/circle-moderation.ts'
import { reportFields } from '../../contract/api/social/reports.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { circleId } from '../../contract/social/policy.ts'
import { postId, postKey } from '../../contract/social/post.ts'
import { postIdOf, scopedId } from '../../crypto/scoped-id.ts'
import { defineMessage, isDid } from '../../network/delivery/index.ts'
import { createLocks } from '../../util/lock.ts'
import { type Roster, removalKey } from '../circles/index.ts'
import type { ModerationDeps } from './deps.ts'

const MAX_STORED = 10_000
/** In one circle. A sender's oldest closed report makes room for a new one. */
export const MAX_PER_SENDER = 50

/** `writer` and `key` give the id of what is reported, and `post` is set for a reply. `version` tells whether it has changed since. */
const reportBody = z.object({
  circle: circleId,
  writer: did,
  key: postKey,
  post: postId.optional(),
  version: z.string().max(64),
  comment: reportFields.comment,
  epoch: count,
})
export type ReportBody = z.output<typeof reportBody>
const options = { stream: ({ circle }: { circle: string }) => `reports ${circle}` }
/** Reports a post or a reply to the members who outrank its writer. It holds no copy of the text. @since 0.11.0 */
export const circleReport = defineMessage('circle.report', 'group', reportBody, options)
/** From a moderator to the others who got a report: it needs no action. @since 0.11.0 */
export const reportDismissed = defineMessage(
  'circle.report-dismissed',
  'group',
  z.object({ circle: circleId, id: circleReportId, writer: did, epoch: count }),
  { ...options, optional: true },
)

export interface StoredReport extends ReportBody {
  id: string
  from: Did
  time: number
  /** The epoch in which the writer's membership began. Absent if it had ended. */
  since?: number | undefined
}
export type ReportState = Extract<ModerationEntry, { kind: 'report' }>['state']

export const reportIdOf = (from: string, { circle, writer, key, version, comment }: ReportBody): string =>
  scopedId('circle-report', from, circle, writer, key, version, comment)
/** A dismissal counts only for a report about the person whom its sender was found to outrank. */
const dismissalKey = ({ circle, id, writer }: Pick<StoredReport, 'circle' | 'id' | 'writer'>): string =>
  `${circle} ${id} ${writer}`

export function createCircleReports({ context, circles, delivery, notifications }: ModerationDeps) {
  const limits = () => ({ items: MAX_STORED, bytes: Infinity })
  const stored = createSharedCache<StoredReport>(context, {
    name: 'circles.report',
    source: 'none',
    subject: { circle: ({ circle }) => circle },
    keyOf: ({ id }) => id,
    time: ({ time }) => time,
    groups: ({ circle, from }) => [circle, `${circle} ${from}`],
    limits,
  })
  /** Dismissals are stored separately, because one can arrive before its report. */
  const dismissals = createSharedCache<Pick<StoredReport, 'circle' | 'id' | 'writer'>>(context, {
    name: 'circles.dismissal',
    source: 'none',
    subject: { circle: ({ circle }) => circle },
    keyOf: dismissalKey,
    time: () => context.clock.now(),
    limits,
  })
  const exclusive = createLocks()

  async function withStates(account: Did, roster: Roster, reports: readonly StoredReport[]) {
    const removals = await circles.removals(account)
    const dismissed = reports.length > 0 ? await dismissals.getMany(account, reports.map(dismissalKey)) : []
    return reports.map((report, n): StoredReport & { state: ReportState } => {
      const { writer, key, since } = report
      const removal = removals.get(removalKey(roster.id, postIdOf(writer, key)))
      if (removal && removal.state !== 'refused') return { ...report, state: 'post-removed' }
      if (dismissed[n]) return { ...report, state: 'dismissed' }
      // A member's posts leave with them, but their replies stay.
      const isGone = !report.post && since !== undefined && roster.members.get(writer)?.since !== since
      return { ...report, state: isGone ? 'member-removed' : 'open' }
    })
  }

  delivery.on(circleReport, async ({ account, from, time, body }) => {
    await circles.parkUntilKnown(account, body.circle, body.epoch)
    const roster = await circles.roster(account, body.circle)
    const isReader = roster && isDid(from) && (roster.members.has(from) || roster.invited.has(from))
    if (!isReader || !(await circles.moderatorsOver(account, body.circle, body.writer)).includes(account))
      throw new VivimError('forbidden')
    const since = roster.members.get(body.writer)?.since
    const report = { ...body, id: reportIdOf(from, body), from, time: Math.min(time, context.clock.now()), since }
    await exclusive(account, async () => {
      const { items } = await stored.list(account, { group: `${roster.id} ${from}`, limit: MAX_PER_SENDER })
      if (items.some(({ id }) => id === report.id)) return
      const [added, ...earlier] = await withStates(account, roster, [report, ...items])
      if (earlier.length >= MAX_PER_SENDER) {
        const closed = earlier.findLast(({ state }) => state !== 'open')
        if (!closed) throw new VivimError('too-many-requests', 'Too many of your reports are open.')
        await stored.delete(account, closed.id)
      }
      const about = { subject: roster.id, circle: { id: roster.id, name: roster.name }, key: report.id }
      if (added?.state === 'open')
        await notifications.notify(account, { kind: 'circle-report', from, ...about, text: body.comment })
      await stored.put(account, report.id, report)
    })
  })
  delivery.on(reportDismissed, async ({ account, from, body: { epoch, ...body } }) => {
    await circles.parkUntilKnown(account, body.circle, epoch)
    const moderators: string[] = await circles.moderatorsOver(account, body.circle, body.writer)
    if (moderators.includes(from) && moderators.includes(account)) await dismissals.put(account, dismissalKey(body), body)
  })

  return {
    /** Newest first, without those about people whom the account no longer outranks. */
    async list(account: Did, roster: Roster) {
      const { items } = await stored.list(account, { group: roster.id, limit: MAX_STORED })
      const outranked = new Set<string>()
      for (const writer of new Set(items.map((report) => report.writer)))
        if ((await circles.moderatorsOver(account, roster.id, writer)).includes(account)) outranked.add(writer)
      return await withStates(
        account,
        roster,
        items.filter(({ writer }) => outranked.has(writer)),
      )
    },
    async dismiss(account: Did, roster: Roster, { circle, id, writer }: StoredReport, others: readonly Did[]): Promise<void> {
      const dismissal = { circle, id, writer }
      if (others.length > 0)
        await context
          .records(account)
          .update((batch) =>
            delivery.send(batch, account, reportDismissed, { ...dismissal, epoch: roster.version }, others, { group: circle }),
          )
      await dismissals.put(account, dismissalKey(dismissal), dismissal)
    },
  }
}
