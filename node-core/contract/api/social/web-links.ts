/** Links on a link host, guests' replies, and opening someone's link. Tokens and assistants can call none of these. */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { MAX_PASTED_LENGTH } from '../../social/invite-text.ts'
import { MAX_HOST_LENGTH } from '../../social/links/address.ts'
import { guestDraft, guestReply } from '../../social/links/guest-reply.ts'
import { pageParts } from '../../social/page-parts.ts'
import { postId } from '../../social/post.ts'
import { fileLanguages } from '../../social/share-file.ts'
import { manifest } from '../../social/share-package.ts'
import { count, pageOf, retryKey } from '../fields.ts'
import { share, shares } from './shares.ts'

const access = { kind: 'json', callers: 'session', capability: 'share', reads: 'everything' } as const
const hostErrors = ['link-host-unreachable', 'link-host-busy', 'link-host-invalid', 'link-host-refused'] as const
const hostUrl = z.string().trim().min(1).max(MAX_HOST_LENGTH).describe('The address of a PrivateBin.')
const pasted = z.string().max(MAX_PASTED_LENGTH).describe('Text that holds the link.')

const hostFacts = z.object({
  url: z.string(),
  replies: z.boolean().describe('Whether it had discussions when it was chosen.'),
  lifetime: count.nullable().describe('The longest that it offered to keep an upload, in milliseconds. Null: without limit.'),
  lifetimes: z.array(count).optional().describe('The limited ones, shortest first. Absent for a host that 0.9.0 chose.'),
  plainText: z.boolean().optional().describe('True if its page formats nothing.'),
  viewer: z.string().describe('The server whose page opens the links, and which could alter that page to read their keys.'),
})
export type LinkHost = z.output<typeof hostFacts>
const linkHost = z.object({ host: hostFacts.nullable() })

export const webLinks = defineMethods({
  'web-links.get-host': {
    ...access,
    http: 'GET /api/v1/link-host',
    shows: ['account'],
    summary: 'Returns the link host that the user has chosen.',
    input: z.strictObject({}),
    output: linkHost,
    errors: [],
  },
  'web-links.set-host': {
    ...access,
    http: 'POST /api/v1/link-host',
    summary: 'Reads a PrivateBin’s front page, and chooses it for new links. Null forgets the choice. Uploads nothing.',
    input: z.strictObject({ url: hostUrl.nullable() }),
    output: linkHost,
    errors: [...hostErrors],
  },
  'web-links.find-hosts': {
    ...access,
    http: 'POST /api/v1/link-host/directory',
    summary: 'Fetches hosts from PrivateBin’s directory, in which anyone can list one.',
    input: z.strictObject({}),
    output: pageOf(z.object({ url: z.string(), country: z.string().optional().describe('An ISO 3166 code.') })).extend({
      skipped: count.describe('How many of its entries could not be read.'),
    }),
    errors: ['link-directory-failed'],
  },
  'web-links.suggest-host': {
    ...access,
    http: 'POST /api/v1/link-host/suggestion',
    summary: 'Asks the directory’s hosts in random order, until one answers and allows replies. Chooses and uploads nothing.',
    input: z.strictObject({ except: z.array(hostUrl).max(100).default([]).describe('Hosts not to ask.') }),
    output: hostFacts,
    errors: ['link-directory-failed'],
  },
  'web-links.preview': {
    ...access,
    http: 'POST /api/v1/shares/preview/page',
    summary:
      'Draws a preview as a link host would show it, and counts what readers without VIVIM get differently. Contacts no host.',
    input: shares['shares.preview'].input,
    output: pageParts,
    errors: shares['shares.preview'].errors,
  },
  'web-links.upload': {
    ...access,
    http: 'POST /api/v1/shares/{share}/hosted-link',
    summary: 'Uploads an active link share, encrypted, to a link host. `link` then opens while this node is off.',
    input: z.strictObject({
      share: postId,
      host: hostUrl.optional().describe('Default: the chosen host.'),
      invite: pasted.optional().describe('The link from `shares.invite`, to put inside.'),
      files: z.boolean().default(true).describe('False leaves the files out of the upload.'),
      language: z.enum(fileLanguages).default('en').describe('Of the page’s own text.'),
    }),
    output: share,
    errors: ['not-found', 'link-not-ready', 'link-cannot-host', 'link-too-large', 'link-host-expiry', ...hostErrors],
  },
  'web-links.check': {
    ...access,
    http: 'POST /api/v1/shares/{share}/hosted-link/check',
    protective: true,
    summary: 'Asks the link host for replies now, and repeats a deletion that it has not confirmed.',
    input: z.strictObject({ share: postId }),
    output: share,
    errors: ['not-found', ...hostErrors],
  },
  'web-links.deleting': {
    ...access,
    capability: 'read',
    http: 'GET /api/v1/link-host/deletions',
    shows: ['shares', 'named post'],
    summary: 'Lists the shares whose ended links may still open, because a host has not confirmed the deletion.',
    input: z.strictObject({}),
    output: pageOf(z.object({ id: postId, conversations: z.array(z.string()), hosts: z.array(z.string()) })),
    errors: [],
  },
  'web-links.replies': {
    ...access,
    capability: 'read',
    http: 'GET /api/v1/shares/{share}/guest-replies',
    shows: ['named post'],
    summary: 'Lists the replies that have come through a share’s links, and your answers, oldest first. Contacts no host.',
    input: z.strictObject({ share: postId }),
    output: pageOf(guestReply).extend({
      mayAnswer: z.boolean(),
      unreadable: z
        .object({ count, hostPage: z.string().nullable().describe('The host’s own page, while it still has some of them.') })
        .optional()
        .describe('Present if a link host had comments that this release cannot read, or more than the limit.'),
    }),
    errors: ['not-found'],
  },
  'web-links.answer': {
    ...access,
    http: 'POST /api/v1/shares/{share}/guest-replies',
    summary: 'Answers a share’s guests. Everyone with the link can read the answer.',
    input: z.strictObject({ share: postId, text: guestDraft.shape.text, key: retryKey }),
    output: guestReply,
    errors: ['not-found', 'already-there', 'link-not-ready', 'link-thread-full', ...hostErrors],
  },
  'web-links.open': {
    ...access,
    http: 'POST /api/v1/opened-links',
    summary: 'Downloads and decrypts someone’s link. Stores nothing. Nothing proves the author’s name.',
    input: z.strictObject({ link: pasted }),
    output: manifest.extend({
      files: z.array(z.string().nullable()).describe('Base64; null for a file that was left out.'),
      invite: z.string().optional(),
      maySave: z.boolean().optional().describe('True if the author allows saving it.'),
      replies: z.array(guestReply).optional().describe('Absent if the link takes no replies.'),
      unreadable: count.optional().describe('How many more comments its host has, which could not be read.'),
    }),
    errors: ['not-found', 'package-invalid', 'peer-unreachable', ...hostErrors],
  },
  'web-links.reply': {
    ...access,
    http: 'POST /api/v1/opened-links/replies',
    summary: 'Replies to someone’s link as a guest.',
    input: z.strictObject({ link: pasted, ...guestDraft.shape }),
    output: z.object({ id: z.string() }),
    errors: ['not-found', 'link-thread-full', 'peer-unreachable', ...hostErrors],
  },
})
