/** `vivim share --invite`. */
import type { shareInvites } from '../../../contract/api/social/share-invites.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Input, Output } from '../../../contract/method.ts'
import type { NodeClient } from '../../client/client.ts'
import type { Context } from '../context.ts'
import { formatDateTime } from '../format.ts'
import { chooseEarlierPosts } from './earlier-posts.ts'
import { prepareFile, type SavedFile, savedLines } from './file.ts'
import type { ShareValues } from './options.ts'

type Method = (typeof shareInvites)['shares.invite']
type Invited = Output<Method> & (SavedFile | { file?: undefined })

export function checkInviteOptions(values: ShareValues, editing: boolean): void {
  const { invite, circle, link, public: isPublic } = values
  if (values['earlier-posts'] && !(invite && circle.length > 0))
    throw new VivimError('bad-request', '--earlier-posts needs --invite and --circle.')
  if (!invite) return
  if (editing) throw new VivimError('bad-request', '--invite makes a new share. Use “vivim share ID --invite”.')
  if (link || isPublic) throw new VivimError('bad-request', '--invite cannot be combined with --link or --public.')
  if (circle.length > 1) throw new VivimError('bad-request', 'An invite leads to one circle.')
}

/** The result's `link` is the invite. */
export async function shareWithInvite(
  { signal, terminal }: Context,
  node: NodeClient,
  values: ShareValues,
  input: Omit<Input<Method>, 'days'>,
): Promise<Invited> {
  const target = values.file === undefined ? undefined : await prepareFile(values)
  const circle = input.policy?.circles?.[0]
  const earlierPosts =
    circle && !values.yes
      ? await chooseEarlierPosts({ terminal, signal }, node, circle, values['earlier-posts'])
      : values['earlier-posts']
  const share = await node.call('shares.invite', { ...input, circle, earlierPosts }, signal)
  const { link, reachable } = share.invite
  if (!reachable) terminal.say('Warning: This invite does not work over the internet. Run “vivim connect”, then make a new one.')
  if (!target) return { ...share, link }
  try {
    const { html } = await node.call('shares.invite-file', { link, passphrase: target.passphrase }, signal)
    return { ...share, link, ...(await target.save(html)) }
  } catch (error) {
    terminal.say(`The share ${share.id} was made, but its file was not saved. You can send this link instead: ${link}`)
    throw error
  }
}

export const inviteLines = (share: Invited): string[] => [
  ...(share.file === undefined ? [] : savedLines(share)),
  `Send the ${share.file ? 'file or the link' : 'link'} to one person. Whoever has it first can use the invite, until ${formatDateTime(share.invite.expires)}.`,
]
