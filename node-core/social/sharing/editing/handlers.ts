/** Handlers for the account's own shares. */

import { Readable } from 'node:stream'
import { withAllowance } from '../../../base/allowance.ts'
import { createOnce } from '../../../base/cache/index.ts'
import { readImage } from '../../../base/files/index.ts'
import { copiesOf } from '../../../base/sources/index.ts'
import type { shares as methods, Share } from '../../../contract/api/social/shares.ts'
import { MAX_PICTURE_BYTES } from '../../../contract/api/social/shares.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Handlers } from '../../../contract/method.ts'
import { closedPosts, requireOpenPosts } from '../../../contract/scope.ts'
import { partLines } from '../../../contract/social/card.ts'
import { type PostContent, textOf } from '../../../contract/social/post.ts'
import { isDid } from '../../../network/delivery/index.ts'
import { filteredPage } from '../../../util/filtered-page.ts'
import { describeParts } from '../content/describe-parts.ts'
import { notUnderstoodIn } from '../content/not-understood.ts'
import { previewOf, privateQuoteOf, wholeOf } from '../content/prepare.ts'
import type { AccountCall } from '../content/select.ts'
import { warmUp } from '../content/warm-up.ts'
import { clip } from '../rules/excerpt.ts'
import { chooseHighlight } from '../rules/highlight.ts'
import { unitedSource } from '../rules/merge-choices.ts'
import { decide, mapActions } from '../rules/policy.ts'
import type { Snapshot, StoredShare } from '../rules/share-record.ts'
import { typedChoices } from '../rules/titles-follow-text.ts'
import { deliveryOf, noRecipientsOf, notToldOf } from '../sending/delivery-state.ts'
import type { Publish } from '../sending/publisher.ts'
import { type Access, loadAccess, stateOf, viewerOf } from '../store/access.ts'
import { consentHistories, conversationOf, progresses, shares } from '../store/collections.ts'
import { answerOwnName, hidesPersonal, nameAnswersOf, setHidesPersonal, setWords, wordsOf } from '../store/hidden-words.ts'
import { findStakeholders } from './resolve-audience.ts'
import { editableShare, revokeShare, type ShareChange, saveShare } from './save-share.ts'
import { savedTextsIn } from './saved-copies.ts'
import type { EditingServices } from './services.ts'
import { prepareAgain } from './share-again.ts'
import { linkFacts, webAddressOf } from './web-address.ts'

function summaryOf({ content, highlight }: Snapshot): string {
  if (!highlight?.parts) return textOf({ ...content, title: undefined })
  return [content.comment, ...partLines(highlight.parts)].filter(Boolean).join('\n')
}

export function shareHandlers(
  deps: EditingServices,
  publish: Publish,
): {
  handlers: Omit<Handlers<typeof methods>, 'shares.file'>
  view(account: Did, id: string): Promise<Share>
} {
  const { people } = deps

  const once = createOnce(deps.context, 'shares.retry-key')

  const forOwner = { forOwner: true }
  async function find(account: Did, id: string, options?: typeof forOwner): Promise<Access> {
    const access = await loadAccess(deps, account, id, options)
    if (!access) throw new VivimError('not-found')
    return access
  }
  async function contentOf({ account, share: { id, snapshot } }: Access): Promise<PostContent | null> {
    if (!snapshot) return null
    return (await wholeOf(deps, account, id, snapshot)).content
  }

  async function viewOf(access: Access): Promise<Share> {
    const { account, share, facts, rosters, answers, progress } = access
    const { id, created, policy, rule, snapshot } = share
    const state = stateOf(access)
    const sent = state !== 'draft' && state !== 'revoked'
    const address =
      sent && (policy.link || policy.public) ? await webAddressOf(deps, account, policy.link ? 'links' : 'profile') : undefined
    const origin = address?.origin
    const pages = sent && policy.public && (await webAddressOf(deps, account, 'profile')).origin
    const delivery = await deliveryOf(deps, access)
    const view: Share = {
      id,
      created,
      policy,
      rule,
      views: facts.views,
      state: state === 'active' && facts.views >= (policy.maxViews ?? Infinity) ? 'expired' : state,
      waitsFor: access.withheld,
      ...(state === 'active' && access.awaitsMembers && { awaitsMembers: true }),
      delivery,
      noRecipients: delivery ? undefined : await noRecipientsOf(deps, access, address !== undefined && address.state !== 'none'),
      notTold: await notToldOf(deps, access),
      title: snapshot?.content.title ?? share.revokedTitle ?? null,
      summary: snapshot ? clip(summaryOf(snapshot), 200) : '',
      updated: snapshot && snapshot.time > (progress.published ?? Infinity) ? snapshot.time : null,
      conversation: snapshot && conversationOf(snapshot),
      picked: snapshot?.selection.end ? true : undefined,
      turns: snapshot?.extent?.turns,
      messages: snapshot?.extent?.messages,
      circles: rosters.map((roster) => ({ id: roster.id, name: roster.name })),
      people: await Promise.all([...new Set([...policy.people, ...policy.except])].map((who) => people.person(account, who))),
      link: sent && policy.link ? `${origin ?? ''}/s/${id}#${share.linkKey}` : null,
      ...(policy.link && { guestReplies: share.guestReplies === true, hasFiles: Boolean(snapshot?.content.attachments.length) }),
      url: pages ? `${pages}/acu/${id}` : null,
      ...(address && linkFacts(address, created)),
      stakeholders: await Promise.all(
        share.stakeholders.map(async (one, index) => ({
          person: await people.person(account, one.id),
          reason: one.reason,
          answer: answers[index] ?? null,
        })),
      ),
    }
    return await deps.announce.view(account, view)
  }

  async function alwaysRedacted(account: Did) {
    const names = await nameAnswersOf(deps, account)
    return {
      words: await wordsOf(deps, account),
      ...((await hidesPersonal(deps, account)) && { hidePersonal: true }),
      ...(names.length > 0 && { names }),
    }
  }

  async function save(
    call: AccountCall,
    change: ShareChange,
    existing?: StoredShare,
    made?: (id: string) => Promise<void>,
  ): Promise<Share> {
    const { id, published } = await saveShare(deps, call, change, existing)
    await made?.(id)
    if (published) return viewOf(published)
    await publish(call.account)
    return viewOf(await find(call.account, id))
  }

  const handlers: Omit<Handlers<typeof methods>, 'shares.file'> = {
    async 'shares.preview'({ share, from, ...given }, call) {
      if (share && from) throw new VivimError('bad-request', 'Give either `share` or `from`.')
      const old = share ? await editableShare(deps, call.account, share) : undefined
      const again = from && (await prepareAgain(deps, call, given, await editableShare(deps, call.account, from)))
      const { content, digest, files, omitted, parts, steps, source, ...found } = again
        ? { ...again, highlight: chooseHighlight(again, given, again.earlier) }
        : await previewOf(deps, call, given, old)
      const stakeholders = await findStakeholders(deps, call.account, source, content, { lookUp: !old?.draft })
      const privateQuote = content.quote && (await privateQuoteOf(deps, call.account, content.quote.id))
      const saved = await savedTextsIn(deps, call, source)
      const notUnderstood = await notUnderstoodIn(deps.library, call, source)
      const { redactions, uncertain, otherWords, documents, moreWords, otherLanguage, nameModel, marked } = found
      const finds = { redactions, uncertain, otherWords, documents, moreWords, otherLanguage, nameModel, marked }
      const { highlight, unitIds, messageIds, sources, versions, gainsResults, ownName, brokenCode } = found
      return {
        content,
        highlight,
        unitIds,
        messageIds,
        sources,
        versions,
        gainsResults,
        ownName,
        brokenCode,
        digest,
        ...finds,
        files,
        omitted,
        parts,
        steps,
        privateQuote,
        ...(saved.length > 0 && { saved }),
        stakeholders,
        notUnderstood,
      }
    },
    'shares.describe-parts': async ({ items }, call) => ({ items: await describeParts(deps.library, call, items), next: null }),
    async 'shares.prepare'({ conversation }, call) {
      await warmUp(deps, call, conversation)
      return {}
    },
    async 'shares.of-conversations'({ conversations }, { account, scope }) {
      const items: Share[] = []
      const closed = await closedPosts(scope)
      for (const id of await copiesOf(deps.context, account, shares, conversations)) {
        const access = !closed.has(id) && (await loadAccess(deps, account, id, forOwner))
        if (access) items.push(await viewOf(access))
      }
      return { items: items.filter(({ state }) => ['active', 'pending', 'scheduled'].includes(state)), next: null }
    },
    async 'shares.of-circle'({ circle }, { account, scope }) {
      if (!(await deps.circles.roster(account, circle))) throw new VivimError('not-found')
      const live = await deps.context
        .records(account)
        .derived(progresses, 'circles', ({ key, value: { isPublic, circles } }) =>
          isPublic || circles.length === 0 ? null : { key, circles },
        )
      const closed = await closedPosts(scope)
      return { count: live.filter(({ key, circles }) => !closed.has(key) && circles.includes(circle)).length }
    },
    async 'shares.web-address'({ use }, { account }) {
      const { state, origin } = await webAddressOf(deps, account, use)
      return { state, url: (state !== 'none' && origin) || null }
    },
    'shares.get-words': (_, { account }) => alwaysRedacted(account),
    async 'shares.set-words'({ words, hidePersonal, names }, { account }) {
      if (names) await answerOwnName(deps, account, names)
      if (words) await setWords(deps, account, words)
      if (hidePersonal !== undefined) await setHidesPersonal(deps, account, hidePersonal)
      return alwaysRedacted(account)
    },
    'shares.create': ({ draft = false, key, ...change }, call) =>
      once(call.account, key, {
        // A retry may have waited for the name model in another way, or have a newer preview.
        input: { ...change, draft, nameModel: undefined, digest: undefined },
        create: (made) => save(call, { ...change, draft }, undefined, made),
        async find(id) {
          await requireOpenPosts(call.scope, id)
          // The first call may have ended before the share was sent.
          await publish(call.account)
          const view = await viewOf(await find(call.account, id))
          return view.state === 'revoked' ? undefined : view
        },
      }),
    async 'shares.edit'({ share, ...change }, call) {
      const old = await editableShare(deps, call.account, share)
      const addsContent =
        change.items || change.leaf || change.include || change.toolOutput || change.attachments || change.pictures || old.draft
      return withAllowance(addsContent ? 'own' : 'protective', () => save(call, { ...change, draft: old.draft }, old))
    },
    'shares.confirm': async ({ share, ...change }, call) =>
      save(call, { ...change, draft: false }, await editableShare(deps, call.account, share)),
    async 'shares.add-picture'(_, { account, body }) {
      const image = await readImage(body.bytes, MAX_PICTURE_BYTES, 'A picture can be at most 7 MiB.')
      return { blob: (await deps.context.blobs.put(account, Readable.from([image.bytes]))).id }
    },
    async 'shares.revoke'({ share }, { account }) {
      await revokeShare(deps, account, share)
      await publish(account)
      await deps.invites.revokeFor(account, share)
      return {}
    },
    async 'shares.list'({ drafts, ...paging }, { account, scope }) {
      const closed = await closedPosts(scope)
      return await filteredPage(
        paging,
        (page) => deps.context.records(account).list(shares, { group: drafts ? 'draft' : undefined, ...page }),
        async ({ key }) => {
          const access = closed.has(key) ? undefined : await loadAccess(deps, account, key, forOwner)
          return access && (await viewOf(access))
        },
      )
    },
    async 'shares.get'({ share }, { account, scope }) {
      const access = await find(account, share, forOwner)
      await requireOpenPosts(scope, access.share.snapshot?.content.quote?.id)
      const { snapshot } = access.share
      const { digest = '', highlight } = snapshot ?? {}
      const own = snapshot ? typedChoices(snapshot) : {}
      // An edit that starts from these choices must not lift what another computer hid.
      const source = (access.share.unapplied ?? []).reduce(unitedSource, own)
      const histories = await Promise.all(
        (await deps.context.records(account).all(consentHistories, share)).map(async ({ value: { from, answers } }) => {
          const person = await people.person(account, from)
          return answers.map(({ answer, time, statement }) => ({
            person,
            answer,
            time,
            statement: Buffer.from(statement).toString('base64url'),
          }))
        }),
      )
      const history = histories.flat().sort((a, b) => a.time - b.time)
      return { ...(await viewOf(access)), source, digest, highlight, content: await contentOf(access), history }
    },
    async 'shares.view-as'({ share, who, link }, { account, scope }) {
      const access = await find(account, share)
      await requireOpenPosts(scope, access.share.snapshot?.content.quote?.id)
      const id = who === undefined || isDid(who) ? who : await people.resolve(account, who)
      const viewer = { ...(await viewerOf(deps, access, id)), hasLink: link }
      const decisions = mapActions((action) => decide(access.facts, viewer, action))
      return { decisions, content: decisions.view.allowed ? await contentOf(access) : null }
    },
  }
  return { handlers, view: async (account, id) => viewOf(await find(account, id, forOwner)) }
}
