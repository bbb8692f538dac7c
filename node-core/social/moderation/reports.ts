/** Reports of abuse for the node's operator, who holds its first account. The reported person never gets one. */

import { hash } from 'node:crypto'
import { createCache } from '../../base/cache/index.ts'
import type { Feature } from '../../base/feature.ts'
import { createHomeTask } from '../../base/home-task.ts'
import type { reports as methods, Report } from '../../contract/api/social/reports.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { requireOpenPosts } from '../../contract/scope.ts'
import { isFediverse } from '../../contract/social/actor-kind.ts'
import { createLocks } from '../../util/lock.ts'
import { hostOf, reportMessage } from '../people/index.ts'
import type { ModerationDeps } from './deps.ts'
import { type Complaint, evidenceOf, postIdIn } from './evidence.ts'
import { createTakedowns, notOnWeb } from './takedown.ts'

const MAX_REPORTS = 1000
const MAX_PER_SOURCE = 50

const sourceOf = (from: string): string => hostOf(from) ?? from

export function createReports(deps: ModerationDeps): Feature<typeof methods> {
  const { records, clock, host } = deps.context
  const { delivery, notifications, people } = deps
  const takedowns = createTakedowns(deps)
  const reports = createCache<Report>(deps.context, {
    name: 'people.report',
    source: 'post',
    subject: 'requests',
    time: ({ time }) => time,
    groups: ({ from }) => [sourceOf(from.id)],
    limits: () => ({ items: MAX_REPORTS, bytes: Infinity }),
  })
  const exclusive = createLocks()

  const store = host.task('people.report', ({ did: operator }, report: Report) =>
    exclusive(operator, async (): Promise<Report> => {
      const from = report.from.id
      // Refusing, rather than evicting, keeps a flood from erasing real reports.
      if (
        (await reports.count(operator)) >= MAX_REPORTS ||
        (await reports.count(operator, { group: sourceOf(from) })) >= MAX_PER_SOURCE
      )
        throw new VivimError('too-many-requests', 'Too many reports are open.')
      // A repeated report keeps the first copy of each post, which may have been edited or revoked since.
      const kept = (await reports.get(operator, report.id))?.reported?.filter(({ text }) => text !== undefined) ?? []
      const added = report.reported?.filter(({ id }) => !kept.some((one) => one.id === id)) ?? []
      await reports.put(operator, report.id, { ...report, reported: [...kept, ...added] })
      await notifications.notify(operator, { kind: 'report', from, subject: report.id })
      return report
    }),
  )
  async function file(account: Did, complaint: Complaint & Pick<Report, 'comment' | 'forwarded'>): Promise<Report> {
    const { from, about, posts, comment, forwarded } = complaint
    const id = hash('sha256', JSON.stringify([from, about, posts, comment])).slice(0, 20)
    const parties = { from: await people.person(account, from), about: await people.person(account, about) }
    const report = { id, ...parties, posts, comment, forwarded, time: clock.now() }
    if (about !== host.first) await store(host.first, { ...report, reported: await evidenceOf(deps, account, complaint) })
    return report
  }

  /** Marks what is still on the web. A link counts even if the reporter's account never had its post. */
  async function withTakedowns(report: Report): Promise<Report> {
    const origin = delivery.profileUrl()
    const reported: Report['reported'] = []
    for (const id of new Set(report.posts.flatMap((given) => postIdIn(given) ?? []))) {
      const copy = report.reported?.find((one) => one.id === id)
      const kind = await takedowns.kindOf(report.about.id, id)
      const page = kind === 'share' && copy?.public && origin && { url: `${origin}/acu/${id}` }
      if (copy || kind) reported.push({ id, public: false, ...copy, ...page, removable: kind !== undefined })
    }
    return { ...report, reported }
  }

  delivery.on(
    reportMessage,
    async ({ account, from, body }) => void (await file(account, { ...body, from, about: account, forwarded: true })),
  )

  /** Releases up to 0.10.0 stored reports about the operator. */
  let isCleared = false
  const clearing = createHomeTask(deps.context, {
    name: 'deleting reports about the operator',
    isHome: async (account) => !isCleared && account === host.first,
    async run(operator) {
      for (const { id, about } of (await reports.list(operator, { limit: MAX_REPORTS })).items)
        if (about.id === operator) await close(operator, id)
      isCleared = true
      return Infinity
    },
  })
  async function close(operator: Did, id: string): Promise<void> {
    await notifications.retractAll(operator, id)
    await reports.delete(operator, id)
  }

  const handlers: Feature<typeof methods>['handlers'] = {
    async 'reports.create'({ who, forward: mayForward, ...body }, { account, scope }) {
      await people.requireProfile(account)
      const about = await deps.findOther(account, who)
      if (about === host.first)
        throw new VivimError('forbidden', 'That person runs this node, so nobody here can take the report. You can block them.')
      // A VIVIM account usually runs its own node, and a node of release 0.10.0 would show it the report.
      const forward = mayForward && isFediverse(about)
      if (body.include) await requireOpenPosts(scope, ...body.posts.map(postIdIn))
      const report = await file(account, { ...body, from: account, about, forwarded: forward })
      if (forward) await records(account).update((batch) => delivery.send(batch, account, reportMessage, body, [about]))
      return report
    },
    async 'reports.list'(page, { account }) {
      const { items, next } = await reports.list(account, page)
      const aboutOthers = items.filter(({ about }) => about.id !== account)
      return { items: await Array.fromAsync(aboutOthers, withTakedowns), next }
    },
    async 'reports.take-down'({ post, author, reason }, { account }) {
      if (account !== host.first) throw new VivimError('forbidden', 'Only the operator can take a post down.')
      const id = postIdIn(post)
      if (!id) throw notOnWeb()
      await takedowns.takeDown(id, author, reason)
      deps.context.changes.announce(account, [{ kind: 'requests' }, { kind: 'post', id }])
      return { id }
    },
    async 'reports.resolve'({ id }, { account }) {
      if (!(await reports.get(account, id))) throw new VivimError('not-found', 'There is no such report.')
      await close(account, id)
      return {}
    },
  }
  return { handlers, tasks: [clearing] }
}
