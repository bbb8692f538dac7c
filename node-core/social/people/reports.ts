/** Reports of abuse. They are stored for the node's operator, who holds its first account. */

import { hash } from 'node:crypto'
import { createCache } from '../../base/cache/index.ts'
import type { people, Report } from '../../contract/api/social/people.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { createLocks } from '../../util/lock.ts'
import type { PeopleDeps } from './deps.ts'
import type { Directory } from './directory.ts'
import { reportMessage } from './messages.ts'
import { requireProfile } from './profile.ts'
import { hostOf } from './rules.ts'

const MAX_REPORTS = 1000
const MAX_PER_SOURCE = 50

const sourceOf = (from: string): string => hostOf(from) ?? from

export function reportHandlers(deps: PeopleDeps, directory: Directory) {
  const { records, clock } = deps.context
  const { delivery, notifications } = deps
  const reports = createCache<Report>(deps.context, {
    name: 'people.report',
    time: ({ time }) => time,
    groups: ({ from }) => [sourceOf(from.id)],
    limits: () => ({ items: MAX_REPORTS, bytes: Infinity }),
  })
  const exclusive = createLocks()

  const store = deps.context.host.task('people.report', ({ did: operator }, report: Report) =>
    exclusive(operator, async (): Promise<Report> => {
      const from = report.from.id
      // Refusing, rather than evicting, keeps a flood from erasing real reports.
      if (
        (await reports.count(operator)) >= MAX_REPORTS ||
        (await reports.count(operator, { group: sourceOf(from) })) >= MAX_PER_SOURCE
      )
        throw new VivimError('too-many-requests', 'Too many reports are open.')
      await reports.put(operator, report.id, report)
      await notifications.notify(operator, { kind: 'report', from, subject: report.id })
      notifications.refresh(operator, 'people')
      return report
    }),
  )
  async function file(account: Did, from: string, about: string, fields: Pick<Report, 'posts' | 'comment' | 'forwarded'>) {
    const id = hash('sha256', JSON.stringify([from, about, fields.posts, fields.comment])).slice(0, 20)
    const parties = { from: await directory.person(account, from), about: await directory.person(account, about) }
    return await store(deps.context.host.first, { id, ...parties, ...fields, time: clock.now() })
  }

  delivery.on(
    reportMessage,
    async ({ account, from, body }) => void (await file(account, from, account, { ...body, forwarded: true })),
  )

  return {
    async 'reports.create'({ who, forward, ...body }, { account }) {
      await requireProfile(records(account))
      const about = await directory.other(account, who)
      const report = await file(account, account, about, { ...body, forwarded: forward })
      if (forward) await records(account).update((batch) => delivery.send(batch, account, reportMessage, body, [about]))
      return report
    },
    'reports.list': (page, { account }) => reports.list(account, page),
    async 'reports.resolve'({ id }, { account }) {
      if (!(await reports.get(account, id))) throw new VivimError('not-found', 'There is no such report.')
      await reports.delete(account, id)
      await notifications.retractAll(account, id)
      return {}
    },
  } satisfies Partial<Handlers<typeof people>>
}
