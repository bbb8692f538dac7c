/** Finds the sessions that wait to be shared. It only lists them: each leaves through `shares.create`, like any other share. */
import type { ContextWith } from '../../base/feature.ts'
import type { Share } from '../../contract/api/social/shares.ts'
import { MAX_OFFERS, type Offer, type team } from '../../contract/api/social/team.ts'
import { DAY, MINUTE } from '../../contract/durations.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { ConversationId } from '../../contract/ids.ts'
import type { Call, Handlers } from '../../contract/method.ts'
import { rolePermissions } from '../../contract/social/policy.ts'
import { matchingIdsQuery, rowsAt, type ScopedCall, scoped } from '../../library/conversations/index.ts'
import { isTrivial, type Sessions } from '../../library/sessions/index.ts'
import type { Circles } from '../circles/index.ts'
import { answeredOffers, type ProjectReads } from './links.ts'

export interface OfferDeps extends ProjectReads {
  circles: Pick<Circles, 'roster'>
  sessions: Pick<Sessions, 'factsOf'>
  /** The live shares of these conversations. */
  sharesOf(call: Call<(typeof team)['offers.list']>, conversations: ConversationId[]): Promise<Share[]>
}

const QUIET_MS = 30 * MINUTE
/** Without this limit, setting the rule would offer a project's whole history. */
const OFFERED_MS = 14 * DAY

export function offerHandlers(
  context: ContextWith<'accountOf' | 'clock' | 'reader' | 'records'>,
  { library, groups, circles, sessions, sharesOf }: OfferDeps,
): Pick<Handlers<typeof team>, 'offers.list' | 'offers.skip'> {
  async function quietSessions(call: ScopedCall): Promise<Offer[]> {
    const account = scoped(context.accountOf, call)
    const { did } = account
    const all = await groups(account.id)
    const now = context.clock.now()
    const found: Offer[] = []
    for (const { id, name, rule, circle, offersSummary } of all.projects.values()) {
      const roster = rule === 'offer' && circle ? await circles.roster(did, circle) : undefined
      const role = roster?.members.get(did)?.role
      if (!roster || !role || !rolePermissions[role].includes('share')) continue
      const filters = { project: [id], from: now - OFFERED_MS, archived: false }
      const { sql, parameters } = await matchingIdsQuery(library.facets, account, filters)
      const locals = (await context.reader.all<{ id: number }>(sql, parameters)).map((row) => row.id)
      for (const row of await rowsAt(context.reader, account.id, locals)) {
        const shown = now - row.updated >= QUIET_MS && !all.private.has(row.id) ? library.shownOf(account, row) : undefined
        // The source `vivim` holds snippets and other people's posts.
        if (!shown || shown.source === 'vivim') continue
        const { title } = (await library.labels.titled(shown)).head
        const about = { conversation: shown.id, title, source: shown.source, updated: row.updated }
        found.push({
          ...about,
          project: { id, name },
          circle: { id: roster.id, name: roster.name },
          ...(offersSummary && { summary: true }),
        })
      }
    }
    return found.sort((a, b) => b.updated - a.updated)
  }

  return {
    async 'offers.list'(_, call) {
      const quiet = await quietSessions(call)
      const ids = quiet.map(({ conversation }) => conversation)
      const answered = await context.records(call.account).getMany(answeredOffers, ids)
      const items: Offer[] = []
      for (const offer of quiet.filter((_, at) => !answered[at])) {
        if (items.length === MAX_OFFERS || call.signal.aborted) break
        const facts = await sessions.factsOf(call, offer.conversation).catch(ignoreErrors('not-found'))
        if (!facts || facts.isSubagent || isTrivial(facts)) continue
        // It may have been shared before the project had this circle.
        const shares = await sharesOf(call, [offer.conversation])
        if (!shares.some(({ policy }) => policy.circles.includes(offer.circle.id)))
          items.push({ ...offer, outcome: facts.outcome })
      }
      return { items, next: null }
    },
    async 'offers.skip'({ conversations }, call) {
      const existing = await library.existing(scoped(context.accountOf, call), conversations)
      if (existing.size === 0) throw new VivimError('not-found')
      await context.records(call.account).update((batch) => {
        for (const id of existing.keys()) batch.put(answeredOffers, id, true)
      })
      return {}
    },
  }
}
