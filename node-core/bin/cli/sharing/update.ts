/** Previews and sends an update of a share, and describes following. */

import {
  type Following,
  isUpToDate,
  type PauseReason,
  type UpdateChoices,
  type UpdatePreview,
} from '../../../contract/api/social/share-updates.ts'
import type { Share } from '../../../contract/api/social/shares.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { ConversationId } from '../../../contract/ids.ts'
import type { NodeClient } from '../../client/client.ts'
import type { Context } from '../context.ts'
import { oneLine, pluralize, truncate } from '../format.ts'
import { parseTarget } from '../values/ids.ts'
import { agrees } from './confirm.ts'
import { warnOfNewLink } from './link.ts'
import { ifAny, type ShareValues } from './options.ts'
import { audienceOf, otherPostLines } from './other-posts.ts'
import { previewLines, warningLines } from './preview.ts'

export type UpdateValues = Pick<ShareValues, 'redact' | 'keep' | 'accept' | 'yes'> &
  Partial<Pick<ShareValues, 'hide-personal' | 'skip-name-model'>> & {
    replace?: boolean
    'no-new-messages'?: boolean
    add?: readonly string[]
    heading?: readonly string[]
  }

function partsOf({ add = [], heading = [] }: Pick<UpdateValues, 'add' | 'heading'>): UpdateChoices['add'] {
  if (heading.length > 0 && heading.length !== add.length)
    throw new VivimError('bad-request', 'Give one --heading for each --add.')
  return ifAny(add.map((id, at) => ({ items: [parseTarget(id)], text: heading[at] ?? '' })))
}

const choicesOf = ({ redact, keep, accept, ...values }: UpdateValues): UpdateChoices => ({
  add: partsOf(values),
  hidePersonal: values['hide-personal'] || undefined,
  nameModel: values['skip-name-model'] ? 'skip' : undefined,
  newMessages: values['no-new-messages'] ? false : undefined,
  redact: ifAny(redact),
  keep: ifAny(keep),
  accept: ifAny(accept),
})

export const nothingToSend = (values: UpdateValues): string =>
  values['no-new-messages'] ? 'There is no correction to send.' : 'The share is up to date.'

export function updateLines(preview: UpdatePreview): string[] {
  const { content, corrections, messages, turns } = preview
  const removed = preview.removed.filter((_, at) => !corrections.some((one) => one.removed === at))
  return [
    ...previewLines({ ...preview, omitted: 0, parts: { shared: 0, total: 0 } }),
    ...(preview.title ? ['Changes the title:', `- ${oneLine(preview.title.before)}`, `+ ${oneLine(preview.title.after)}`] : []),
    ...corrections.flatMap((one) => [
      'Corrects:',
      `- ${oneLine(preview.removed[one.removed]?.text ?? '')}`,
      `+ ${oneLine(content.units[one.added]?.text ?? '')}`,
    ]),
    ...(corrections.length > 0 ? ['Replies to the corrected text stay, without their quotation.'] : []),
    ...(turns > 0 ? [`Adds ${messages > 0 ? pluralize(messages, 'new message') : 'new steps'}.`] : []),
    ...(removed.length > 0 ? ['Removes text that was undone or changed:'] : []),
    ...removed.map(({ role, text }) => `  ${role}: ${truncate(oneLine(text), 100)}`),
  ]
}

/** Also warns if sending the update would end a hosted link or ask for consent again. */
export async function previewUpdate(
  context: Context,
  node: NodeClient,
  share: string,
  values: UpdateValues,
): Promise<UpdatePreview> {
  const { terminal, signal } = context
  const preview = await node.call('shares.preview-update', { share, ...choicesOf(values), refresh: true }, signal)
  if (isUpToDate(preview) || terminal.json) return preview
  await warnOfNewLink(context, node, share)
  if (preview.reasons.includes('consent')) {
    const { rule } = await node.call('shares.get', { share }, signal)
    terminal.say(`Consent is asked again.${rule === 'author' ? '' : ' Until it is given, nobody else can read the post.'}`)
  }
  return preview
}

/** Returns the share and the numbers of turns and messages that were added. */
export async function updateShare(
  context: Context,
  node: NodeClient,
  share: string,
  values: UpdateValues,
): Promise<Share & { added: number; addedMessages: number; removed: number; corrected: number }> {
  const { terminal, signal } = context
  if (!values.yes && !terminal.interactive)
    throw new VivimError('bad-request', 'Check the update with --preview, then confirm with --yes.')
  const input = { share, ...choicesOf(values) }
  const preview = await previewUpdate(context, node, share, values)
  if (values.yes && preview.removed.length > 0 && !values.replace)
    throw new VivimError(
      'conflict',
      'Some of the shared text was undone or changed. See --preview, and add --replace to replace it.',
    )
  if (values.yes) for (const line of warningLines(preview)) terminal.say(`Warning: ${line}`)
  if (!values.yes && !isUpToDate(preview)) {
    for (const line of updateLines(preview)) terminal.say(line)
    if (!(await agrees(context, 'Recipients can keep what they read. Update the share?')))
      throw new VivimError('cancelled', 'Nothing was changed.')
  }
  const updated = await node.call('shares.update', { ...input, digest: preview.digest, replace: true }, signal)
  if (preview.removed.length > 0) for (const line of await otherPostLines(context, node, share)) terminal.say(line)
  const corrected =
    preview.corrections.filter(({ unit }) => unit).length || Number(Boolean(preview.title || preview.corrections.length))
  const removed = preview.removed.length > preview.corrections.length ? preview.removedTurns : 0
  return { ...updated, added: preview.turns, addedMessages: preview.messages, removed, corrected }
}

/** Before a conversation is shared again: the earlier share that the user wants to update instead. Scripts only get a hint. */
export async function chooseEarlierShare(
  context: Context,
  conversation: ConversationId,
  asks: boolean,
): Promise<string | undefined> {
  const { terminal, signal, connect } = context
  if (terminal.json) return undefined
  await using node = await connect()
  const { items } = await node.call('shares.of-conversations', { conversations: [conversation] }, signal)
  if (items.length > 0 && (await node.call('conversations.get', { conversation }, signal)).private) return undefined
  for (const share of items.filter((one) => one.conversation && !one.picked).sort((a, b) => b.created - a.created)) {
    const [id, audience] = [share.id, audienceOf(share)]
    terminal.say(
      `This conversation is already shared with ${audience}. “vivim share update ${id}” adds new messages to that post.`,
    )
    if (asks && (await agrees(context, 'Update that post instead?'))) return id
  }
  return undefined
}

const reasons: Record<PauseReason, string> = {
  redaction: 'a new redaction',
  uncertain: 'a possible secret or personal detail',
  file: 'a file',
  changed: 'undone or changed text',
  consent: 'consent',
  audience: 'a public or link audience',
  'not-understood': 'records that were not understood',
}
const endings: Record<NonNullable<Following['ended']>, string> = {
  quiet: 'the conversation was quiet for a day',
  gone: 'the conversation or its session is gone',
  shrank: 'the session became shorter',
  full: 'the share is at its size limit',
}

export function describeFollowing({ id, automatic, waiting, ended }: Following): string {
  if (ended) return `Stopped following: ${endings[ended]}.`
  const state = automatic ? 'Following, and sending new messages automatically.' : 'Following. New messages wait for you.'
  if (!waiting) return state
  const why =
    automatic && waiting.reasons.length > 0 ? ` Paused for ${waiting.reasons.map((one) => reasons[one]).join(', ')}.` : ''
  const what = waiting.messages ? pluralize(waiting.messages, 'new message') : 'the change'
  return `${state}${waiting.namesUnread ? ` Paused. ${waiting.namesUnread}` : why} Review ${what} with “vivim share update ${id}”.`
}

export async function startFollowing(
  { terminal, signal }: Context,
  node: NodeClient,
  share: string,
  automatic: boolean,
): Promise<Following> {
  const following = await node.call('shares.follow', { share, automatic }, signal).catch((error: unknown) => {
    terminal.say(`The share ${share} stays as it is. Only following it has failed.`)
    throw error
  })
  if (terminal.json) return following
  if (!following.onDisk) terminal.say('New messages are noticed when the conversation is captured or imported again.')
  if (!node.remote) terminal.say('Following works while VIVIM runs: start the app, or “vivim serve”.')
  return following
}
