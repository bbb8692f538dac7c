/** Previews, confirms and sends a share, and describes the result. */

import type { SharePreview } from '../../../contract/api/social/share-preview.ts'
import type { Following } from '../../../contract/api/social/share-updates.ts'
import type { Share, ShareSource } from '../../../contract/api/social/shares.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { NodeClient } from '../../client/client.ts'
import type { Context } from '../context.ts'
import { formatDateTime, oneLine, truncate } from '../format.ts'
import { nameOf, printResult } from '../social.ts'
import { confirmContent } from './confirm.ts'
import { checkFileOptions, saveAsFile } from './file.ts'
import { headingsOf } from './headings.ts'
import { checkInviteOptions, inviteLines, shareWithInvite } from './invite.ts'
import { checkLinkOptions, hostedLines, sayNotUploaded, uploadShare, warnOfNewLink } from './link.ts'
import { ifAny, namesAudience, policyOf, type ShareValues } from './options.ts'
import { otherPostLines } from './other-posts.ts'
import { previewLines } from './preview.ts'
import { describeFollowing, startFollowing } from './update.ts'

const noRecipientsTexts: Record<NonNullable<Share['noRecipients']>, string> = {
  'empty-circle': 'Nobody gets this, because the circle is empty. Run “vivim invite --once --circle NAME --earlier-posts”.',
  'invited': 'Nobody has this yet. It is sent once your invite has been accepted.',
  'invite-ended': 'Nobody gets this, because its invite expired or was cancelled. Share it again with --invite.',
  'no-followers': 'Nobody gets this yet, because you have no followers. Run “vivim invite --once”.',
  'withdrawn': 'Nobody has this, because it has left its circle, the circle is gone, or you are a viewer or no longer a member.',
  'excluded': 'Nobody gets this. “vivim share view-as ID WHO” tells why a person is left out.',
}

const shareLines = ({
  id,
  state,
  title,
  summary,
  created,
  link,
  url,
  stakeholders,
  noRecipients,
  awaitsMembers,
  hostedLink,
}: Share): string[] => [
  `${id}  ${state === 'revoked' && hostedLink?.deletingFrom.length ? 'revoking' : state}  ${truncate(oneLine(title || summary || `Untitled share, ${formatDateTime(created)}`), 80)}`,
  ...[link, url].flatMap((address) => (address ? `  ${address}` : [])),
  ...(noRecipients ? [`  ${noRecipientsTexts[noRecipients]}`] : []),
  ...(awaitsMembers ? ['  Not sent to the circle yet. VIVIM first reads its mail, which may change who is in the circle.'] : []),
  ...stakeholders.map(({ person, answer }) => `  ${nameOf(person)}: ${answer ?? 'no answer yet'}`),
]

/** A share is active once it is stored, but only a running home node sends it. */
async function sayWhatWaits({ terminal, signal }: Context, node: NodeClient): Promise<void> {
  const { state, name } = await node.call('computers.home', {}, signal)
  if (!node.remote && state !== 'online') terminal.say('Nothing is sent until VIVIM runs: start the app, or run “vivim start”.')
  else if (state === 'away')
    terminal.say(`It waits for your computer “${oneLine(name ?? '')}”. To send from this one: vivim home set`)
}

export type Followed = Share & { following?: Following | undefined }
export const followedLines = (share: Followed): string[] => [
  ...shareLines(share),
  ...hostedLines(share),
  ...(share.following ? [`  ${describeFollowing(share.following)}`] : []),
]
export const withFollowing = async <T extends Share>(
  context: Context,
  node: NodeClient,
  share: T,
  values: Partial<ShareValues>,
): Promise<T & Followed> =>
  values.follow || values.auto ? { ...share, following: await startFollowing(context, node, share.id, !!values.auto) } : share

/** Previews, confirms and sends. With `share`, it edits that share, and sends it if it is a draft. With `from`, it shares that one again. */
export function send(
  context: Context,
  values: ShareValues,
  source: ShareSource,
  { share, from }: { share?: string | undefined; from?: string | undefined } = {},
): Promise<0> {
  const { terminal, signal } = context
  /** Lists add to those of an existing share, so that an edit never lifts a redaction, an exception or a veto. */
  async function withEarlier(
    node: NodeClient,
  ): Promise<{ content: ShareSource; except: string[] | undefined; old: Share | undefined }> {
    const earlier = share ?? from
    const old = earlier ? await node.call('shares.get', { share: earlier }, signal) : undefined
    const add = (earlier: readonly string[] = [], more: string[] | undefined) => more && [...new Set([...earlier, ...more])]
    const lists = (['redact', 'keep', 'accept', 'stakeholders'] as const).map((name) => [
      name,
      add(old?.source[name], source[name]),
    ])
    const headings = await headingsOf(node, values, old?.source ?? source, signal)
    return {
      content: { ...source, headings, ...Object.fromEntries(lists) },
      except: add(old?.policy.except, ifAny(values.except)),
      old,
    }
  }
  const preview = async (node: NodeClient, more: ShareSource = {}): Promise<SharePreview> =>
    node.call('shares.preview', { ...(await withEarlier(node)).content, ...more, share, from }, signal)
  const question = 'Recipients can keep what they read. Share this?'
  const confirm = (node: NodeClient) => confirmContent(context, (more) => preview(node, more), { yes: values.yes, question })
  if (values.preview) return printResult(context, (node) => preview(node), previewLines)
  const follows = values.follow || values.auto
  if (values.auto && (values.public || values.link))
    throw new VivimError('bad-request', '--auto works only with --circle and --to.')
  const isOnlyFile = values.file !== undefined && !values.invite
  if (follows && (isOnlyFile || (!share && !from && new Set(source.items?.map((id) => id.slice(0, 26))).size !== 1)))
    throw new VivimError('bad-request', 'Only a post of one conversation can follow it.')
  checkLinkOptions(values, share !== undefined)
  checkInviteOptions(values, share !== undefined)
  checkFileOptions(values, share !== undefined)
  if (isOnlyFile && from)
    throw new VivimError('bad-request', 'To save a file, use “vivim share ID --file” with the conversation.')
  // Saving a file sends nothing, so a script needs no --yes.
  if (isOnlyFile) return saveAsFile(context, values, source, confirm)
  if (!share && !namesAudience(values) && !values.invite)
    throw new VivimError('bad-request', 'Choose --public, --circle, --to, --friends, --invite, --link or --file.')
  // An invite alone sends nothing either, until the user passes it on.
  if (!values.yes && !terminal.interactive && (!values.invite || namesAudience(values) || values.ask.length > 0))
    throw new VivimError('bad-request', 'Check the share with --preview, then confirm with --yes.')

  async function confirmedInput(node: NodeClient) {
    const { content, except, old } = await withEarlier(node)
    const policy = { ...(await policyOf(node, values, signal, share ? old : undefined)), except }
    if (share) await warnOfNewLink(context, node, share)
    const { digest, ...chosen } = await confirm(node)
    const guestReplies = values['no-replies'] ? false : undefined
    return { ...content, ...chosen, policy, digest, guestReplies, rule: values.consent, ...(from && { from }) }
  }
  if (values.invite)
    return printResult(
      context,
      async (node) =>
        withFollowing(context, node, await shareWithInvite(context, node, values, await confirmedInput(node)), values),
      (invited) => [...followedLines(invited), ...inviteLines(invited)],
    )

  async function save(node: NodeClient): Promise<Share> {
    const input = await confirmedInput(node)
    const { digest } = input
    if (!share) return node.call('shares.create', input, signal)
    const edited = await node.call('shares.edit', { share, ...input }, signal)
    const hides = source.redact ?? source.accept ?? source.hidePersonal ?? source.attachments
    if (hides !== undefined) for (const line of await otherPostLines(context, node, share)) terminal.say(line)
    return edited.state === 'draft' && namesAudience(values) ? node.call('shares.confirm', { share, digest }, signal) : edited
  }
  async function saveAndWarn(node: NodeClient): Promise<Share> {
    const saved = await save(node)
    const host = values['link-host']
    if (host !== undefined) {
      if (saved.state === 'active') return await uploadShare(context, node, saved.id, { host })
      sayNotUploaded(context, saved, host)
      return { ...saved, link: null }
    }
    if (saved.linkWarning && !terminal.json) terminal.say(`Warning: ${saved.linkWarning}`)
    if (saved.state !== 'draft' && !terminal.json) await sayWhatWaits(context, node)
    return saved
  }
  return printResult(context, async (node) => withFollowing(context, node, await saveAndWarn(node), values), followedLines)
}
