/** `vivim share --link-host`. */
import { needsConfirmation, type RestoredShares } from '../../../contract/api/social/restored-links.ts'
import type { Share } from '../../../contract/api/social/shares.ts'
import type { webLinks } from '../../../contract/api/social/web-links.ts'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import type { Output } from '../../../contract/method.ts'
import { parseHost } from '../../../contract/social/links/address.ts'
import type { GuestReply } from '../../../contract/social/links/guest-reply.ts'
import type { NodeClient } from '../../client/client.ts'
import type { Context } from '../context.ts'
import { formatDateTime, oneLine, pluralize } from '../format.ts'
import { indented } from '../social.ts'
import type { ShareValues } from './options.ts'

export function checkLinkOptions(values: ShareValues, editing: boolean): void {
  const host = values['link-host']
  if (host === undefined) return
  if (!parseHost(host)) throw new VivimError('bad-request', '--link-host takes the address of a PrivateBin, without a query.')
  if (!values.link && !values.invite && !editing) throw new VivimError('bad-request', '--link-host needs --link or --invite.')
  if (values['max-views'] || values.follow || values.auto) throw new VivimError('link-cannot-host')
}

/** Before a change: a host cannot edit an upload. */
export async function warnOfNewLink({ terminal, signal }: Context, node: NodeClient, share: string): Promise<void> {
  if (terminal.json || (await node.call('shares.get', { share }, signal)).hostedLink?.state !== 'live') return
  terminal.say(
    'A link host cannot edit. New content, an earlier end or turning replies or saving off deletes the upload, and ends its link.',
  )
}

const uploadCommand = (id: string, host: string): string => `vivim share upload ${id} --link-host ${parseHost(host)}`

/** Says why a share that waits for consent or its start time is not uploaded. */
export function sayNotUploaded({ terminal }: Pick<Context, 'terminal'>, { id, state }: Share, host: string): void {
  terminal.say(`Nothing was uploaded, because the share is ${state}. Once it is active, run: ${uploadCommand(id, host)}`)
}

export async function uploadShare(
  { terminal, signal }: Pick<Context, 'signal' | 'terminal'>,
  node: NodeClient,
  share: string,
  input: { host: string; invite?: string; files?: boolean },
): Promise<Share> {
  const uploaded = await node.call('web-links.upload', { share, ...input }, signal).catch((error: unknown) => {
    const again = uploadCommand(share, input.host)
    const advice = isVivimError(error, 'link-too-large')
      ? `To leave out its files: ${again} --no-attachments`
      : `To try again: ${again}`
    if (!isVivimError(error, 'not-found')) terminal.say(`The share ${share} is saved, but was not uploaded. ${advice}`)
    throw error
  })
  const { link, hostedLink } = uploaded
  if (link && hostedLink && !terminal.json) {
    const [host, viewer] = [new URL(hostedLink.host).host, new URL(link).host]
    terminal.say(`Whoever runs ${host} sees the upload’s size and its visitors’ IP addresses, and yours.`)
    terminal.say(`Whoever serves the page at ${viewer} could alter it to read the key.`)
  }
  return uploaded
}

export const awaitsDeletion = ({ hostedLink }: Share): boolean => Boolean(hostedLink?.deletingFrom.length)

export function hostedLines({ id, hostedLink, guestReplies, state }: Share): string[] {
  if (!hostedLink) return []
  const { host, expires, replies, deletingFrom } = hostedLink
  const noReplies = guestReplies && !replies ? ' This host takes no replies.' : ''
  const again = state === 'active' ? ` For a new link: vivim share upload ${id} --link-host ${host}` : ''
  const states = {
    live: `${host} keeps it ${expires === null ? 'until you revoke it' : `until ${formatDateTime(expires)}`}.${noReplies}`,
    lost: `${host} no longer has the upload.${again}`,
    expired: `The upload has expired.${again}`,
    ended: again && `The link has ended.${again}`,
  }
  const awaited = deletingFrom.map(
    (one) => `${one} has not confirmed the deletion, so the link may still open. VIVIM keeps trying while it runs.`,
  )
  return [states[hostedLink.state], ...awaited].filter(Boolean).map((line) => `  ${line}`)
}

export const guestReplyLines = ({ by, name, time, quote, text }: GuestReply): string[] => [
  `${formatDateTime(time)}  ${by === 'author' ? 'you' : `guest “${oneLine(name)}”`}`,
  ...(quote ? [`  > ${oneLine(quote)}`] : []),
  ...indented(text),
]

export function unreadableLines({ unreadable }: Output<(typeof webLinks)['web-links.replies']>): string[] {
  if (!unreadable) return []
  const where = unreadable.hostPage ? ` Try the host’s page: ${unreadable.hostPage}` : ''
  return [`VIVIM could not read ${pluralize(unreadable.count, 'comment')}.${where}`]
}

export function restoredLinkLines(restored: RestoredShares): string[] {
  const { items, replies = 0, messages = 0, profile } = restored
  if (!needsConfirmation(restored)) return ['No restored share waits for a check.']
  return [
    'The backup does not know what you revoked or corrected later, so these get no new readers, and their links and pages stay closed:',
    ...items.map(({ id, title }) => `  ${id}  ${oneLine(title ?? 'Untitled')}`),
    ...(replies > 0 ? [`  Your public replies: ${replies}`] : []),
    ...(messages > 0 ? [`  Posts and messages that were still queued: ${messages}`] : []),
    ...(profile ? ['  The name, bio and picture of your profile'] : []),
    'Close one with “vivim share revoke ID”. Then confirm the others with “vivim share restored --keep”.',
  ]
}
