/** Consent: a stakeholder's requests and answers, and the author's record of them. */

import { markProtective } from '../../../base/allowance.ts'
import type { ConsentRequest, consents } from '../../../contract/api/social/consents.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Handlers } from '../../../contract/method.ts'
import { closedPosts, requireOpenPosts } from '../../../contract/scope.ts'
import { textOf } from '../../../contract/social/post.ts'
import { withoutFileUrls } from '../../../contract/social/share-package.ts'
import { isDid } from '../../../network/delivery/index.ts'
import { createLocks } from '../../../util/lock.ts'
import { type Offers, pageThrough } from '../../circles/index.ts'
import { clip } from '../rules/excerpt.ts'
import { consentAsk, consentCancel, consentReply, consentStatement, postIdOf } from '../rules/messages.ts'
import { markDue, type Publish } from '../sending/publisher.ts'
import { consentHistories, consentRequests, type ReceivedRequest, shares } from '../store/collections.ts'
import type { ReceivingServices } from './services.ts'

/** This many answers fit in one record, even if every signed statement has the maximum size. */
const ANSWERS_KEPT = 12
const noticeKinds = { granted: 'consent-given', objected: 'consent-objected', withdrawn: 'consent-withdrawn' } as const

export function receiveAnswers(deps: Pick<ReceivingServices, 'context' | 'delivery' | 'notifications'>, publish: Publish): void {
  deps.delivery.on(consentReply, async ({ account, from: sender, time, body: { statement } }) => {
    const { from, body } = await deps.delivery.verify(account, consentStatement, statement)
    if (from !== sender) throw new VivimError('proof-invalid')
    const { share: id, terms, answer } = body
    const isNew = await deps.context.records(account).update(async (batch) => {
      const share = await batch.get(shares, id)
      if (!share?.stakeholders.some((stakeholder) => stakeholder.id === from)) throw new VivimError('not-found')
      const known = (await batch.get(consentHistories, `${id}/${from}`))?.answers ?? []
      if (known.some((one) => one.time === time && one.answer === answer)) return false
      const last = known.at(-1)
      if (answer !== 'granted' && (!last || (last.answer === 'granted' && last.time <= time))) markProtective()
      const answers = [...known, { answer, terms, time, statement }].sort((a, b) => a.time - b.time).slice(-ANSWERS_KEPT)
      batch.put(consentHistories, `${id}/${from}`, { share: id, from, answers })
      markDue(deps, batch, id)
      return true
    })
    await publish(account)
    if (isNew) await deps.notifications.notify(account, { kind: noticeKinds[answer], from, subject: id, key: String(time) })
  })
}

export function consentHandlers(deps: ReceivingServices, requests: Offers<ReceivedRequest>): Handlers<typeof consents> {
  const { delivery, people, notifications } = deps
  const exclusive = createLocks()

  delivery.on(consentAsk, ({ account, from, time, body }) =>
    exclusive(account, async () => {
      if (!isDid(from) || (await people.isBlocked(account, from))) return
      const id = postIdOf(from, body.key)
      if (await requests.isWithdrawn(account, id, { version: body.revision, time })) return
      const known = await requests.get(account, id)
      if (known && known.revision >= body.revision) return
      const answer = !known || (known.answer === 'granted' && known.terms !== body.terms) ? null : known.answer
      await requests.put(account, {
        ...body,
        content: withoutFileUrls(body.content),
        id,
        from,
        answer,
        time: deps.context.clock.now(),
      })
      if (known?.terms === body.terms) return
      const notice = { kind: 'consent-request', from, subject: id } as const
      await notifications.retract(account, notice)
      // The feed has announced a quote that is published without waiting for an answer.
      if (body.reason === 'quoted' && body.rule === 'author' && (await deps.posts.find(account, id))) return
      await notifications.notify(account, { ...notice, text: clip(body.content.warning ?? textOf(body.content), 140) })
    }),
  )
  delivery.on(consentCancel, ({ account, from, time, body }) =>
    exclusive(account, async () => {
      const id = postIdOf(from, body.key)
      await requests.noteWithdrawal(account, id, { version: body.revision, time })
      const known = await requests.get(account, id)
      if (!known || known.revision > body.revision) return
      await notifications.retract(account, { kind: 'consent-request', from, subject: id })
      await requests.delete(account, id)
    }),
  )

  async function viewOf(account: Did, request: ReceivedRequest): Promise<ConsentRequest> {
    const { id, time, reason, rule, terms, audience, content, highlight, truncated, answer } = request
    return {
      id,
      author: await people.person(account, request.from),
      time,
      reason,
      rule,
      terms,
      audience,
      content,
      highlight,
      truncated,
      answer,
    }
  }

  return {
    async 'consents.list'({ cursor, limit }, { account, scope }) {
      const closed = await closedPosts(scope)
      // A quote repeats the text of its post, so the request is closed with it.
      const open = (await requests.all(account)).filter(
        ({ id, content }) => !closed.has(id) && !closed.has(content.quote?.id ?? ''),
      )
      const { items, next } = pageThrough(open, cursor, limit)
      return { items: await Promise.all(items.map((request) => viewOf(account, request))), next }
    },
    'consents.answer': ({ share, answer, terms }, { account, scope }) =>
      exclusive(account, async () => {
        const request = await requests.get(account, share)
        if (!request) throw new VivimError('not-found')
        await requireOpenPosts(scope, request.content.quote?.id)
        if (answer === 'granted' && terms && terms !== request.terms)
          throw new VivimError('conflict', 'The request has changed. Review it again.')
        const statement = await delivery.sign(account, consentStatement, { share, terms: request.terms, answer })
        await deps.context.records(account).update((batch) => {
          batch.put(consentRequests, share, { ...request, answer })
          delivery.send(batch, account, consentReply, { statement }, [request.from], { stream: share })
        })
        return viewOf(account, { ...request, answer })
      }),
  }
}
