/** The content and policy options of `vivim share`. */

import {
  MAX_HEADING_LENGTH,
  MAX_HIGHLIGHT_INPUT,
  type PolicyInput,
  type Share,
  type ShareSource,
  shareSource,
} from '../../../contract/api/social/shares.ts'
import { actions, consentRule } from '../../../contract/social/policy.ts'
import type { NodeClient } from '../../client/client.ts'
import type { Values } from '../options.ts'
import { findCircle } from '../social.ts'
import { duration } from '../values/durations.ts'
import { oneOf, textUpTo, validators } from '../values/validators.ts'
import { earlierPostsOption } from './earlier-posts.ts'

const people = { type: 'string', multiple: true, value: 'WHO', takes: textUpTo(8192) } as const
const permission = { type: 'string', multiple: true, value: 'ACTION', takes: oneOf(actions) } as const

export const shareOptions = {
  'public': { type: 'boolean', summary: 'shares with everyone, including the Fediverse' },
  'circle': { type: 'string', multiple: true, value: 'CIRCLE', takes: validators.name, summary: 'shares with one circle' },
  'to': { ...people, summary: 'shares with a person' },
  'friends': { type: 'boolean', summary: 'shares with everyone who follows you and whom you follow now' },
  'invite': { type: 'boolean', summary: 'makes a one-time invite for someone new; with --circle, they join it' },
  ...earlierPostsOption,
  'link': { type: 'boolean', summary: 'creates a secret link that needs no account' },
  'link-host': {
    type: 'string',
    value: 'URL',
    takes: textUpTo(200),
    summary: 'uploads the link, encrypted, to this PrivateBin, so it opens while you are off',
  },
  'no-replies': { type: 'boolean', summary: 'people with the link cannot reply' },
  'file': { type: 'string', value: 'FILE', takes: textUpTo(4096), summary: 'saves one HTML file that opens without VIVIM' },
  'encrypt': { type: 'boolean', summary: 'protects the file with a generated passphrase' },
  'encrypt-with': { type: 'string', value: 'FILE', takes: textUpTo(4096), summary: 'protects it with the passphrase in FILE' },
  'with-name': { type: 'boolean', summary: 'adds your name to the file and signs it' },
  'phone': { type: 'boolean', summary: 'with --invite: also makes a link for a friend who uses Delta Chat' },
  'with-invite': { type: 'boolean', summary: 'adds your name and your invite link to the file' },
  'except': { ...people, summary: 'hides it from a person' },
  'starts': { type: 'string', value: 'DURATION', takes: duration, summary: 'publishes after this time' },
  'expires': { type: 'string', value: 'DURATION', takes: duration, summary: 'ends access after this time, like 7d' },
  'max-views': { type: 'string', value: 'N', takes: validators.amount, summary: 'ends access after this many views' },
  'allow': { ...permission, summary: `permits ${actions.join(', ')}` },
  'deny': { ...permission, summary: 'forbids one of those actions' },
  'ask': { ...people, summary: 'asks a person for consent' },
  'consent': { type: 'string', value: 'RULE', takes: oneOf(consentRule.options), summary: 'author, majority or unanimous' },
  'comment': { type: 'string', value: 'TEXT', takes: textUpTo(5000), summary: 'adds your own text' },
  'highlight': {
    type: 'string',
    value: 'TEXT',
    takes: textUpTo(MAX_HIGHLIGHT_INPUT),
    summary: 'the passage to show on the card; "" for the default',
  },
  'card': {
    type: 'string',
    value: 'ID',
    takes: validators.unit,
    summary: 'shows a picture or document from the preview on the card',
  },
  'with-version': {
    type: 'string',
    multiple: true,
    value: 'ID',
    takes: validators.unit,
    summary: 'shares these versions of a document instead of its last',
  },
  'summary': { type: 'boolean', summary: 'begins a session with its files, commits and fixes' },
  'heading': {
    type: 'string',
    multiple: true,
    value: 'TEXT',
    takes: textUpTo(MAX_HEADING_LENGTH),
    summary: 'makes each ID a numbered part; give one for each, or "" for only the number',
  },
  'suggest-headings': { type: 'boolean', summary: 'heads each ID with its question or its conversation’s title' },
  'title': { type: 'string', value: 'TEXT', takes: textUpTo(1000), summary: 'replaces the title' },
  'warning': { type: 'string', value: 'TEXT', takes: textUpTo(500), summary: 'adds a content warning' },
  'quote': { type: 'string', value: 'POST', takes: textUpTo(26), summary: 'quotes a post' },
  'include': {
    type: 'string',
    multiple: true,
    value: 'KIND',
    takes: oneOf(shareSource.shape.include.unwrap().element.options),
    summary: 'includes hidden, system, reasoning or tools',
  },
  'no-tool-output': { type: 'boolean', summary: 'with --include tools: shares the calls without their results' },
  'no-attachments': { type: 'boolean', summary: 'leaves out files' },
  'redact': { type: 'string', multiple: true, value: 'TEXT', takes: textUpTo(2000), summary: 'redacts more text' },
  'keep': { type: 'string', multiple: true, value: 'ID', takes: textUpTo(32), summary: 'undoes a redaction from the preview' },
  'accept': {
    type: 'string',
    multiple: true,
    value: 'ID',
    takes: textUpTo(32),
    summary: 'redacts a possible secret, personal detail or other word',
  },
  'hide-personal': { type: 'boolean', summary: 'redacts all names, employers, schools, health and money details' },
  'skip-name-model': { type: 'boolean', summary: 'does not wait for the name model, so names may be missed' },
  'follow': { type: 'boolean', summary: 'watches the conversation; new messages wait for “share update”' },
  'auto': { type: 'boolean', summary: 'follows, and sends new messages that need no review; never to the public' },
  'preview': { type: 'boolean', summary: 'shows what recipients would get, and sends nothing' },
  'yes': { type: 'boolean', summary: 'skips the confirmation prompt' },
} as const
export type ShareValues = Values<typeof shareOptions>

export const ifAny = <T>(items: readonly T[]): T[] | undefined => (items.length > 0 ? [...items] : undefined)
/** An invite is put inside a hosted link. */
const hasLink = (values: ShareValues): boolean => values.link || (values.invite && values['link-host'] !== undefined)
const namesReaders = (values: ShareValues): boolean =>
  values.public || values.friends || values.circle.length + values.to.length > 0
export const namesAudience = (values: ShareValues): boolean => namesReaders(values) || hasLink(values)

export function sourceOf(values: ShareValues): ShareSource {
  const { comment, highlight, title, warning, quote } = values
  return {
    comment,
    highlight,
    cardUnit: values.card,
    versions: ifAny(values['with-version']),
    summary: values.summary || undefined,
    title,
    warning,
    quote,
    include: ifAny(values.include),
    toolOutput: values['no-tool-output'] ? false : undefined,
    attachments: values['no-attachments'] ? false : undefined,
    redact: ifAny(values.redact),
    keep: ifAny(values.keep),
    accept: ifAny(values.accept),
    hidePersonal: values['hide-personal'] || undefined,
    anonymous: (values.file !== undefined && !values.invite && !values['with-name'] && !values['with-invite']) || undefined,
    nameModel: values['skip-name-model'] ? 'skip' : undefined,
    stakeholders: ifAny(values.ask),
  }
}

/** Any audience option replaces the whole audience. */
/** A link alone is added to an `edited` post that was sent privately, because readers who are dropped cannot be put back. */
export async function policyOf(node: NodeClient, values: ShareValues, signal: AbortSignal, edited?: Share): Promise<PolicyInput> {
  const keepsReaders = edited && edited.state !== 'draft' && !edited.policy.public && !namesReaders(values)
  const after = (wait: number | undefined): number | undefined => (wait === undefined ? undefined : Date.now() + wait)
  const circles = await Promise.all(values.circle.map((name) => findCircle(node, name, signal)))
  return {
    ...(namesAudience(values) && { link: hasLink(values) }),
    ...(namesAudience(values) && !keepsReaders && { public: values.public, circles, people: [...values.to] }),
    ...(values.friends && { friends: true }),
    except: ifAny(values.except),
    starts: after(values.starts),
    expires: after(values.expires),
    maxViews: values['max-views'],
    permissions: Object.fromEntries([...values.allow, ...values.deny].map((action) => [action, !values.deny.includes(action)])),
  }
}
