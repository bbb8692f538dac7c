/** Actors, Notes and Create activities, the same whether delivered or fetched. */

import { actions } from '../../../contract/social/policy.ts'
import { isImage } from '../../../render/job.ts'
import type { ReplyBody } from '../../feed/index.ts'
import { postIdOf } from '../../sharing/index.ts'
import type { BridgeDeps } from '../deps.ts'
import { type Author, type OwnPost, postView, replyView, urlOfActor } from '../local.ts'
import { excerpt } from '../markup/html.ts'
import { namesIn } from '../markup/to-html.ts'
import { originsOf } from '../moves.ts'
import { cardPictureOf, hashtagUrl, portableHtml, textToHtml } from '../pages/content.ts'
import type { PostView } from '../pages/view.ts'
import { approvalOf, quotedObject } from '../quotes.ts'
import { actorUrl, keyUrl } from '../urls.ts'
import { ACTIVITY_STREAMS, type Document, isoTime, listOf, PUBLIC } from '../vocabulary.ts'

const reference = (id: string): Document => ({ '@id': id, '@type': '@id' })
const policyRules = { canLike: 'react', canReply: 'comment', canAnnounce: 'reshare', canQuote: 'quote' } as const
const policyTerms = [
  ...Object.keys(policyRules),
  'interactionPolicy',
  'automaticApproval',
  'always',
  'approvedBy',
  'interactingObject',
  'interactionTarget',
]
/** VIVIM's own terms are inline, so that no receiver has to fetch them. */
const jsonLdContext = [
  ACTIVITY_STREAMS,
  'https://w3id.org/security/v1',
  'https://w3id.org/security/data-integrity/v1',
  'https://w3id.org/security/multikey/v1',
  {
    '@version': 1.1,
    vivim: 'https://vivim.social/vocab#',
    AIChatUnit: 'vivim:AIChatUnit',
    aiChatUnit: { '@id': 'vivim:aiChatUnit', '@type': '@json' },
    contactCard: 'vivim:contactCard',
    Hashtag: 'as:Hashtag',
    sensitive: 'as:sensitive',
    quoteUrl: 'as:quoteUrl',
    manuallyApprovesFollowers: 'as:manuallyApprovesFollowers',
    alsoKnownAs: reference('as:alsoKnownAs'),
    movedTo: reference('as:movedTo'),
    assertionMethod: reference('https://w3id.org/security#assertionMethod'),
    toot: 'http://joinmastodon.org/ns#',
    discoverable: 'toot:discoverable',
    indexable: 'toot:indexable',
    gts: 'https://gotosocial.org/ns#',
    ...Object.fromEntries(policyTerms.map((term) => [term, reference(`gts:${term}`)])),
    quote: reference('https://w3id.org/fep/044f#quote'),
    quoteAuthorization: reference('https://w3id.org/fep/044f#quoteAuthorization'),
    QuoteRequest: 'https://w3id.org/fep/044f#QuoteRequest',
    QuoteAuthorization: 'https://w3id.org/fep/044f#QuoteAuthorization',
  },
]
/** Leaves room for the activity and its proof within Misskey's 64 KiB. */
const MAX_NOTE_BYTES = 48 * 1024

export const withContext = (document: Document): Document => ({ '@context': jsonLdContext, ...document })
export const toEveryone = (actor: string, ...others: string[]): Document => ({
  to: [PUBLIC],
  cc: [`${actor}/followers`, ...others],
})
/** A group passes on only what is addressed to it (FEP-1b12). */
export const inGroup = (document: Document, group: string | undefined): Document =>
  group ? { ...document, audience: group, cc: [...new Set([...listOf(document['cc']), group])] } : document
const deviceKey = ({ context }: BridgeDeps, { account }: Author): string =>
  context.accountOf(account).device.slice('did:key:'.length)

/** Adds the context, the contact card and a FEP-8b32 proof. */
export const proved = (deps: BridgeDeps, author: Author, document: Document): Promise<Document> =>
  deps.delivery.prove(author.account, withContext(document), `${author.view.actor}#${deviceKey(deps, author)}`)

export async function actorDocument(deps: BridgeDeps, author: Author): Promise<Document> {
  const { account, profile, view } = author
  const id = view.actor
  const current = actorUrl(deps.origin(), account)
  const key = deviceKey(deps, author)
  return {
    id,
    type: 'Person',
    preferredUsername: profile.handle,
    name: view.name,
    summary: textToHtml(view.bio).text,
    url: view.url,
    published: isoTime(profile.created),
    inbox: `${id}/inbox`,
    outbox: `${id}/outbox`,
    followers: `${id}/followers`,
    following: `${id}/following`,
    // A cluster routes by account, and a shared inbox names none.
    ...(!deps.context.config.databaseUrl && { endpoints: { sharedInbox: new URL('/inbox', id).href } }),
    manuallyApprovesFollowers: profile.approveFollowers,
    discoverable: profile.discoverable ?? false,
    indexable: profile.indexable ?? false,
    alsoKnownAs: (await originsOf(deps.context, account)).map((origin) => actorUrl(origin, account)).filter((url) => url !== id),
    ...(id !== current && { movedTo: current }),
    ...(profile.avatar && { icon: { type: 'Image', mediaType: profile.avatar.mediaType, url: view.avatar } }),
    publicKey: { id: keyUrl(id), owner: id, publicKeyPem: (await deps.store.key(account)).publicKeyPem },
    assertionMethod: [{ id: `${id}#${key}`, type: 'Multikey', controller: id, publicKeyMultibase: key }],
  }
}

async function note(
  deps: BridgeDeps,
  author: Author,
  post: PostView,
  mentioned: readonly string[],
  audience: 'public' | 'unlisted' | 'private',
): Promise<Document> {
  const names = namesIn(post.comment)
  const mentions: [name: string, href: string][] = []
  for (const id of new Set(mentioned)) {
    const href = id !== author.account && (await urlOfActor(deps, author.account, id))
    if (!href) continue
    const { handle } = await deps.people.person(author.account, id)
    const name = handle.includes('@') ? `@${handle}` : `@${handle}@${new URL(href).host}`
    mentions.push([names.find((typed) => typed.toLowerCase() === name.toLowerCase()) ?? name, href])
  }
  const addressed = mentions.map(([, href]) => href)
  const hashtags = names.filter((name) => name.startsWith('#')).slice(0, 20)
  return {
    id: post.id,
    type: 'Note',
    attributedTo: author.view.actor,
    url: post.url,
    published: isoTime(post.published),
    ...(post.updated !== undefined && { updated: isoTime(post.updated) }),
    ...{
      public: toEveryone(author.view.actor, ...addressed),
      unlisted: { to: [`${author.view.actor}/followers`], cc: [PUBLIC, ...addressed] },
      private: { to: addressed, cc: [] },
    }[audience],
    ...(post.inReplyTo && { inReplyTo: post.inReplyTo }),
    ...(post.quote && { quoteUrl: post.quote }),
    // Mastodon shows a summary as plain text, and GoToSocial reads it as HTML. An invisible joiner keeps `<T>` from being a tag.
    ...(post.warning && { summary: excerpt(post.warning, 480).replace(/<(?=[a-z/!?])/gi, '<\u2060') }),
    sensitive: post.warning !== '',
    content: portableHtml(post, new Map(mentions)),
    tag: [
      ...mentions.map(([name, href]) => ({ type: 'Mention', name, href })),
      ...hashtags.map((name) => ({ type: 'Hashtag', name, href: hashtagUrl(post, name) })),
    ],
  }
}

const policyUrl = (post: string): string => `${post}/policy`

/** The target of a unit's `sharingPolicy`: the actions that a public post allows, and its end. */
export const policyDocument = (url: string, author: Author, { permissions, expires }: OwnPost): Document => ({
  'id': policyUrl(url),
  'type': 'vivim:SharingPolicy',
  'attributedTo': author.view.actor,
  'context': url,
  'audience': PUBLIC,
  ...(expires !== undefined && { endTime: isoTime(expires) }),
  'vivim:allows': actions.filter((action) => permissions[action]),
})

export async function postNote(deps: BridgeDeps, author: Author, post: OwnPost): Promise<Document> {
  const view = await postView(deps, author, post)
  const rules = Object.entries(policyRules).map(([name, action]) => {
    const allowed = [post.permissions[action] ? PUBLIC : author.view.actor]
    // GoToSocial before 0.20 reads `always`.
    return [name, { automaticApproval: allowed, always: allowed }]
  })
  const decision = await approvalOf(deps, author.account, post)
  const approval = decision?.ended === undefined ? decision : undefined
  const quote = decision ? approval?.quoted : await quotedObject(deps, author.account, post)
  const replies = `${view.id}/replies`
  const base = {
    ...(await note(deps, author, view, post.mentions ?? [], 'public')),
    interactionPolicy: Object.fromEntries(rules),
    ...(quote && { quote }),
    ...(approval && { quoteAuthorization: approval.url }),
    // GoToSocial reads replies only from an embedded first page.
    replies: {
      id: replies,
      type: 'Collection',
      first: { type: 'CollectionPage', partOf: replies, next: `${replies}?page=1`, items: [] },
    },
  }
  let room = MAX_NOTE_BYTES
  const fits = (value: object): boolean => {
    room -= Buffer.byteLength(JSON.stringify(value)) + 1
    return room >= 0
  }
  const { title, model } = post.content
  const unit = {
    type: 'AIChatUnit',
    author: author.account,
    sharingPolicy: policyUrl(view.id),
    ...(title && { title: excerpt(title, 200) }),
    ...(model && { model }),
  }
  fits([base, unit])
  // Servers show the first picture largest.
  const picture = cardPictureOf(view)
  const attachment = view.files
    .toSorted((a, b) => Number(b === picture) - Number(a === picture))
    .map(({ url, mediaType, alt }) => ({
      type: isImage(mediaType) ? 'Image' : 'Document',
      mediaType,
      url,
      name: excerpt(alt, 1500),
    }))
    .filter(fits)
  const units = post.content.units.map(({ role, kind, text }) => ({ role, kind, text })).filter(fits)
  const truncated = post.truncated === true || units.length < post.content.units.length
  return { ...base, attachment, aiChatUnit: { ...unit, permissions: post.permissions, units, truncated } }
}

/** Servers notify only the people that a reply mentions, so it mentions the author that it answers. */
export async function replyNote(deps: BridgeDeps, author: Author, reply: ReplyBody): Promise<Document> {
  const mentioned = [(reply.parent ?? reply.post).author, ...(reply.public ? [reply.post.author, ...(reply.mentions ?? [])] : [])]
  const { approvedBy, group } = (await deps.feed.locate(author.account, postIdOf(author.account, reply.key))) ?? {}
  const document = await note(
    deps,
    author,
    await replyView(deps, author, reply),
    mentioned,
    !reply.public ? 'private' : reply.unlisted ? 'unlisted' : 'public',
  )
  return {
    ...inGroup(document, reply.public ? group : undefined),
    ...(approvedBy && { approvedBy }),
    ...(reply.edited && { updated: isoTime(reply.edited) }),
  }
}

export function createActivity(object: Document): Document {
  const { id, attributedTo: actor, published, to, cc, audience } = object
  return { id: `${id}/activity`, type: 'Create', actor, published, to, cc, ...(audience !== undefined && { audience }), object }
}
