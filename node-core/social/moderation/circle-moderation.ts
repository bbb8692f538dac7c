/** Handlers for `contract/api/social/circle-moderation.ts`. */
import type { ModerationEntry, circleModeration as methods } from '../../contract/api/social/circle-moderation.ts'
import { DAY } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { closedPosts } from '../../contract/scope.ts'
import { rolePermissions } from '../../contract/social/policy.ts'
import { postIdOf } from '../../crypto/scoped-id.ts'
import type { ScopedCall } from '../../library/conversations/index.ts'
import { isDid } from '../../network/delivery/index.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import { pageThrough, type Removal, type Roster, removalKey } from '../circles/index.ts'
import { isClosed, type Written } from '../feed/index.ts'
import { circleReport, createCircleReports, type ReportState, reportIdOf, type StoredReport } from './circle-reports.ts'
import type { ModerationDeps } from './deps.ts'

const REPORTS_PER_CIRCLE_AND_DAY = 20
const SHOWN_CHARACTERS = 500

type Report = StoredReport & { state: ReportState }
const noSuchPost = (): VivimError => new VivimError('not-found', 'This circle has no such post or reply.')

export function circleModerationHandlers(deps: ModerationDeps): Handlers<typeof methods> {
  const { context, circles, delivery, feed, people } = deps
  const reports = createCircleReports(deps)
  const mayReport = createRateLimiter(context.clock, REPORTS_PER_CIRCLE_AND_DAY, DAY)
  const persons = async (account: Did, ids: readonly string[]) => ids.map(await people.persons(account, ids))

  async function rosterOf(account: Did, circle: string): Promise<Roster> {
    const roster = await circles.roster(account, circle)
    if (!roster) throw new VivimError('not-found', 'You are in no such circle.')
    return roster
  }

  /** A card with the sequence 0 says nothing, because another of the account's computers signed it. */
  async function isOutdated(account: Did, who: string): Promise<boolean> {
    const card = isDid(who) && who !== account ? await delivery.contact(account, who) : undefined
    return card !== undefined && card.sequence > 0 && !card.supports?.includes('moderation')
  }

  async function recipientsFor(account: Did, circle: string, writer: string): Promise<{ reached: Did[]; unreached: Did[] }> {
    const found = { reached: [] as Did[], unreached: [] as Did[] }
    for (const who of await circles.moderatorsOver(account, circle, writer))
      if (who !== account) found[(await isOutdated(account, who)) ? 'unreached' : 'reached'].push(who)
    return found
  }

  async function readable({ account, scope }: ScopedCall, id: string): Promise<Written | undefined> {
    const written = await feed.written(account, id)
    return written && !isClosed(written.post, await closedPosts(scope)) ? written : undefined
  }

  /** Names a post or reply of this circle in a message. */
  async function referenceTo(call: ScopedCall, circle: string, id: string) {
    const { writer, key, post, version, circles: ids } = (await readable(call, id)) ?? {}
    if (!post || !ids?.includes(circle) || !writer || !isDid(writer) || !key || !version) return undefined
    return { circle, writer, key, version, ...(post.id !== id && { post: post.id }) }
  }

  async function reportView(call: ScopedCall, roster: Roster, report: Report): Promise<ModerationEntry> {
    const { id, from, writer, key, post, comment, state, time, version } = report
    const target = postIdOf(writer, key)
    const copy = await readable(call, target)
    const under = copy?.post.id ?? post ?? target
    return {
      kind: 'report',
      id,
      from: await people.person(call.account, from),
      about: await people.person(call.account, writer),
      post: under,
      ...(under !== target && { reply: target }),
      comment,
      state,
      time,
      isMember: roster.members.has(writer),
      ...(copy && { text: copy.text.slice(0, SHOWN_CHARACTERS).toWellFormed(), changed: copy.version !== version }),
    }
  }

  async function removalView(
    account: Did,
    { id, by, state, time, request }: Removal,
    own?: { post: string; text: string | undefined },
  ) {
    const writer = own ? account : request?.writer
    const post = own?.post ?? (request ? (request.post ?? id) : null)
    return {
      kind: 'removal' as const,
      id,
      from: await people.person(account, by),
      about: writer ? await people.person(account, writer) : null,
      post,
      ...(post !== null && post !== id && { reply: id }),
      reason: request?.reason ?? '',
      state,
      time,
      text: own?.text,
    }
  }

  return {
    async 'circle-moderation.list'({ circle, cursor, limit }, call) {
      const { account } = call
      const roster = await rosterOf(account, circle)
      const isModerator = rolePermissions[roster.members.get(account)?.role ?? 'viewer'].includes('remove')
      const [own, closed] = [await feed.ownRemovals(account, circle), await closedPosts(call.scope)]
      const removals = [...(await circles.removals(account)).values()].filter(
        ({ circle: of, id, request }) =>
          of === circle && (isModerator || own.has(id)) && !closed.has(own.get(id)?.post ?? request?.post ?? id),
      )
      const reported = isModerator ? await reports.list(account, roster) : []
      const all = [...reported.filter(({ writer, key, post }) => !closed.has(post ?? postIdOf(writer, key))), ...removals]
      const open = all.filter(({ state }) => state === 'open')
      const rest = all.filter(({ state }) => state !== 'open').sort((a, b) => b.time - a.time)
      const { items, next } = pageThrough([...open, ...rest], cursor, limit)
      const views = await Array.fromAsync(items, (one) =>
        'by' in one ? removalView(account, one, own.get(one.id)) : reportView(call, roster, one),
      )
      return { items: views, next, open: open.length }
    },
    async 'circle-moderation.options'({ circle, person }, { account }) {
      const roster = await rosterOf(account, circle)
      const { reached, unreached } = await recipientsFor(account, circle, person)
      const outdated = []
      for (const who of roster.members.keys()) if (await isOutdated(account, who)) outdated.push(who)
      return {
        mayRemove: (await circles.moderatorsOver(account, circle, person)).includes(account),
        recipients: await persons(account, reached),
        unreached: await persons(account, unreached),
        outdated: await persons(account, outdated),
      }
    },
    async 'circle-moderation.remove'({ circle, id, reason }, call) {
      const { account } = call
      const roster = await rosterOf(account, circle)
      const current = async () => (await circles.removals(account)).get(removalKey(circle, id))
      const known = await current()
      const isRepeat = known && known.state !== 'refused'
      // A report is enough for a post that its writer has kept from the moderators.
      const { writer, key, post } =
        (isRepeat ? known.request : await referenceTo(call, circle, id)) ??
        (await reports.list(account, roster)).find((report) => postIdOf(report.writer, report.key) === id) ??
        {}
      if (!writer || !key || (await closedPosts(call.scope)).has(post ?? id)) throw noSuchPost()
      if (!(await circles.moderatorsOver(account, circle, writer)).includes(account))
        throw new VivimError('forbidden', 'Your role in this circle does not allow that.')
      if (!isRepeat)
        await circles.removePost(account, { circle, writer, key, ...(post && { post }), reason: reason.toWellFormed() })
      const removal = await current()
      if (!removal) throw noSuchPost()
      return await removalView(account, removal)
    },
    async 'circle-moderation.report'({ circle, id, comment }, call) {
      const { account } = call
      const roster = await rosterOf(account, circle)
      const reference = await referenceTo(call, circle, id)
      if (!reference) throw noSuchPost()
      if (reference.writer === account) throw new VivimError('bad-request', 'You wrote this yourself.')
      const { reached } = await recipientsFor(account, circle, reference.writer)
      if (reached.length === 0)
        throw new VivimError(
          'conflict',
          'Nobody in this circle can take a report about that person. You can block them, or leave.',
        )
      if (!mayReport(account, circle))
        throw new VivimError('too-many-requests', `You can send ${REPORTS_PER_CIRCLE_AND_DAY} reports a day in one circle.`)
      const body = { ...reference, comment: comment.toWellFormed(), epoch: roster.version }
      await context
        .records(account)
        .update((batch) => delivery.send(batch, account, circleReport, body, reached, { group: circle }))
      return { id: reportIdOf(account, body), recipients: await persons(account, reached) }
    },
    async 'circle-moderation.dismiss'({ circle, report: id }, { account }) {
      const roster = await rosterOf(account, circle)
      const report = (await reports.list(account, roster)).find((one) => one.id === id)
      if (!report) throw new VivimError('not-found', 'There is no such report.')
      const { reached } = await recipientsFor(account, circle, report.writer)
      if (report.state === 'open')
        await reports.dismiss(
          account,
          roster,
          report,
          reached.filter((who) => who !== report.from),
        )
      return {}
    },
  }
}
