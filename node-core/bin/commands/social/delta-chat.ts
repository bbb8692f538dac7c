/** `vivim delta-chat`: friends and the user's own phones on Delta Chat. */

import { did } from '../../../contract/api/fields.ts'
import { type DeltaChatStatus, phoneNotices } from '../../../contract/api/social/delta-chat.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { command } from '../../cli/arguments.ts'
import { formatDateTime } from '../../cli/format.ts'
import { phoneWarnings } from '../../cli/sharing/invite.ts'
import { nameOf, printResult } from '../../cli/social.ts'
import { oneOf, textUpTo } from '../../cli/values/validators.ts'

function idIn(word = ''): Did {
  const id = did.safeParse(word).data
  if (!id) throw new VivimError('bad-request', 'Give an id from “vivim delta-chat”.')
  return id
}

const statusLines = ({ available, addresses, connected, unfinished, friends, phones, refused }: DeltaChatStatus): string[] => [
  ...(!available
    ? ['Delta Chat needs mailboxes. Run “vivim connect”.']
    : addresses.length === 0
      ? ['No address yet. Run “vivim invite --once --phone”.']
      : addresses.map(({ address, problem }) => `${address}: ${problem ?? (connected ? 'connected' : 'not connected')}`)),
  ...unfinished.map(({ id }) => `${id}  has not finished joining. Ask your friend to tap the link again.`),
  ...friends.map(({ person, needsInvite }) => `${person.id}  ${nameOf(person)}${needsInvite ? '  needs a new invite' : ''}`),
  ...phones.map(({ id, approved, code, notices, needsInvite }) => {
    const state = needsInvite
      ? 'must be paired again'
      : approved
        ? `notifications: ${notices}`
        : `waits for approval, code ${code}`
    return `${id}  your phone, ${state}`
  }),
  ...refused.map(({ reason, count, last }) => `Refused mail: ${reason}, ${count}, last at ${formatDateTime(last)}`),
]

type Printing = Parameters<typeof printResult<{ link: string }>>
const printLink = (context: Printing[0], make: Printing[1]) =>
  printResult(
    context,
    async (node, signal) => {
      const made = await make(node, signal)
      for (const line of phoneWarnings({ phoneLink: made.link })) context.terminal.say(line)
      return made
    },
    ({ link }) => link,
  )

const status = command({
  name: 'delta-chat',
  summary: 'lists your friends and phones on Delta Chat, and refused mail',
  examples: [['delta-chat', 'with the ids for the other commands']],
  run: ({ context }) => printResult(context, (node, signal) => node.call('delta-chat.status', {}, signal), statusLines),
})

const friend = command({
  name: 'delta-chat friend',
  summary: 'renames, removes or invites again a friend on Delta Chat',
  words: 'ID',
  least: 1,
  options: {
    name: { type: 'string', value: 'NAME', takes: textUpTo(100), summary: 'the name under which you see them' },
    remove: { type: 'boolean', summary: 'sends them nothing more, and refuses their mail' },
    invite: { type: 'boolean', summary: 'prints a link for their new profile, which you then accept as a request' },
  },
  examples: [['delta-chat friend ID --name Grandma', 'only you see this name']],
  run({ words: [word], values: { name, remove, invite }, context }) {
    if (invite && (name || remove)) throw new VivimError('bad-request', 'Give --invite alone.')
    if (invite)
      return printLink(context, async (node, signal) => {
        const made = await node.call('delta-chat.reinvite', { id: idIn(word) }, signal)
        context.terminal.say(
          'A new profile that uses this link waits under “vivim requests”. Accept it only if it is your friend’s.',
        )
        return made
      })
    return printResult(
      context,
      async (node, signal) => {
        if (!name && !remove) throw new VivimError('bad-request', 'Give --name, --remove or --invite.')
        if (name) await node.call('delta-chat.rename', { id: idIn(word), name }, signal)
        if (remove) await node.call('delta-chat.remove', { id: idIn(word) }, signal)
        return await node.call('delta-chat.status', {}, signal)
      },
      statusLines,
    )
  },
})

const pair = command({
  name: 'delta-chat pair',
  summary: 'prints a link for your own phone, which works once, for ten minutes',
  examples: [['delta-chat pair', 'then approve the phone with “vivim delta-chat phone ID --approve”']],
  run: ({ context }) => printLink(context, (node, signal) => node.call('delta-chat.pair', {}, signal)),
})

const phone = command({
  name: 'delta-chat phone',
  summary: 'approves or revokes your own phone, or chooses its notifications',
  words: 'ID',
  least: 1,
  options: {
    approve: { type: 'boolean', summary: 'only if the phone shows the code that “vivim delta-chat” lists' },
    notify: {
      type: 'string',
      value: 'off|plain|content',
      takes: oneOf(phoneNotices.options),
      summary: 'nothing, that something arrived, or also its sender and text',
    },
    revoke: { type: 'boolean', summary: 'ends its access, and deletes its notifications' },
  },
  examples: [['delta-chat phone ID --approve --notify content', 'with names and text']],
  run: ({ words: [word], values: { approve, notify, revoke }, context }) =>
    printResult(
      context,
      async (node, signal) => {
        if (!approve && !notify && !revoke) throw new VivimError('bad-request', 'Give --approve, --notify or --revoke.')
        const change = { id: idIn(word), approved: approve || undefined, notices: phoneNotices.safeParse(notify).data }
        if (revoke) await node.call('delta-chat.revoke-phone', { id: change.id }, signal)
        else await node.call('delta-chat.set-phone', change, signal)
        return await node.call('delta-chat.status', {}, signal)
      },
      statusLines,
    ),
})

export const deltaChatCommands = [status, friend, pair, phone]
