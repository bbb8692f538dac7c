/** `vivim hosting`: the operator's commands for invite codes and hosted accounts. */
import { did as didType } from '../../../contract/api/fields.ts'
import type { HostedAccount } from '../../../contract/api/hosting.ts'
import { attempt } from '../../../contract/attempt.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { type Command, command, type ExitCode } from '../../cli/arguments.ts'
import type { Context } from '../../cli/context.ts'
import { bytes, day, formatDateTime, oneLine } from '../../cli/format.ts'
import { collectPages } from '../../cli/pagination.ts'
import { findCircle } from '../../cli/social.ts'
import { duration } from '../../cli/values/durations.ts'
import { sizeOf } from '../../cli/values/sizes.ts'
import { validators } from '../../cli/values/validators.ts'

const quotaOf = (text: string): number | null => (text === 'none' ? null : sizeOf(text))
const limitText = (quota: number | null): string => (quota === null ? 'no limit' : bytes(quota))

function parseDid(text: string): Did {
  const { data } = didType.safeParse(text)
  if (!data) throw new VivimError('bad-request', 'Name the account by its DID. “vivim hosting accounts” lists them.')
  return data
}

const accountLine = ({ did, handle, role, state, used, unavailable, quota, created, note }: HostedAccount): string =>
  [
    did,
    handle === null ? '-' : `@${oneLine(handle)}`,
    role === 'operator' ? role : state,
    `${unavailable ? 'unavailable' : bytes(used)} / ${limitText(quota)}`,
    day(created),
    oneLine(note ?? ''),
  ]
    .join('  ')
    .trimEnd()

const invite = command({
  name: 'hosting invite',
  summary: 'creates an invite code and prints its sign-up link once',
  options: {
    note: { type: 'string', value: 'TEXT', takes: validators.name, summary: 'who it is for; shown beside the account' },
    quota: {
      type: 'string',
      value: 'SIZE',
      takes: { what: 'a size, like 500MB, or “none”', parse: (text: string) => attempt(() => quotaOf(text)) },
      summary: 'storage for each account (default: 1GB), or none',
    },
    uses: { type: 'string', value: 'N', takes: validators.amount, summary: 'how many accounts it creates (default: 1)' },
    expires: { type: 'string', value: 'DURATION', takes: duration, summary: 'how long it is valid (default: 7d)' },
    circle: {
      type: 'string',
      value: 'CIRCLE',
      takes: validators.name,
      summary: 'new users join this circle of yours, and get your earlier posts in it',
    },
  },
  examples: [
    ['hosting invite --note Family --uses 4 --quota 5GB', 'four accounts of 5 GB each'],
    ['hosting invite --circle Family --uses 3', 'three people who meet in your circle'],
  ],
  async run({ values: { note, quota, uses, expires, circle: name }, context: { terminal, signal, connect } }) {
    const input = {
      note,
      quota,
      uses,
      expires: expires === undefined ? undefined : Date.now() + expires,
    }
    await using node = await connect()
    const circle = name === undefined ? undefined : await findCircle(node, name, signal)
    const created = await node.call('hosting.create-invite', { ...input, circle }, signal)
    if (terminal.json) terminal.printJson(created)
    else {
      terminal.print(created.link)
      if (circle) terminal.say('Anyone who uses this link joins the circle as your friend, and gets your earlier posts in it.')
      if (created.link.startsWith('/')) terminal.say('This node has no public URL. Put its address in front of the link.')
    }
    return 0
  },
})

const invites = command({
  name: 'hosting invites',
  summary: 'lists the invite codes that can still be used',
  examples: [['hosting invites', 'shows the ids to revoke']],
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    const page = await node.call('hosting.invites', {}, signal)
    if (terminal.json) terminal.printJson(page)
    else
      for (const { id, used, uses, quota, expires, note } of page.items)
        terminal.print(
          `${id}  ${used} of ${uses} used  ${limitText(quota)}  until ${formatDateTime(expires)}  ${oneLine(note ?? '')}`,
        )
    return 0
  },
})

const revoke = command({
  name: 'hosting revoke',
  summary: 'revokes an invite code',
  words: 'ID',
  least: 1,
  examples: [['hosting revoke ID', 'accounts that it already created stay']],
  async run({ words: [id = ''], context: { terminal, signal, connect } }) {
    await using node = await connect()
    await node.call('hosting.revoke-invite', { id }, signal)
    terminal.report({ id }, 'Revoked.')
    return 0
  },
})

const accounts = command({
  name: 'hosting accounts',
  summary: 'lists accounts with their handle, state and storage use',
  options: {
    limit: { type: 'string', value: 'N', takes: validators.amount, summary: 'how many to list (default: all)' },
  },
  examples: [['hosting accounts', 'oldest first']],
  async run({ values, context: { terminal, signal, connect } }) {
    await using node = await connect()
    const page = await collectPages(values.limit ?? Infinity, (input) => node.call('hosting.accounts', input, signal))
    if (terminal.json) terminal.printJson(page)
    else for (const account of page.items) terminal.print(accountLine(account))
    return 0
  },
})

async function edit(
  { terminal, signal, connect }: Context,
  changes: { did: Did; quota?: number | null; suspended?: boolean },
): Promise<ExitCode> {
  await using node = await connect()
  const account = await node.call('hosting.edit', changes, signal)
  if (terminal.json) terminal.printJson(account)
  else terminal.print(accountLine(account))
  return 0
}

const quota = command({
  name: 'hosting quota',
  summary: 'sets an account’s storage quota',
  words: 'DID SIZE',
  least: 2,
  most: 2,
  examples: [['hosting quota DID 20GB', '“none” removes the limit']],
  run: async ({ words: [did = '', size = ''], context }) => await edit(context, { did: parseDid(did), quota: quotaOf(size) }),
})

const suspend = command({
  name: 'hosting suspend',
  summary: 'signs an account out, stops its tokens and hides its public pages',
  words: 'DID',
  least: 1,
  examples: [['hosting suspend DID', 'takes effect at once, and deletes nothing']],
  run: async ({ words: [did = ''], context }) => await edit(context, { did: parseDid(did), suspended: true }),
})

const reinstate = command({
  name: 'hosting reinstate',
  summary: 'ends an account’s suspension',
  words: 'DID',
  least: 1,
  examples: [['hosting reinstate DID', 'its devices and API tokens work again']],
  run: async ({ words: [did = ''], context }) => await edit(context, { did: parseDid(did), suspended: false }),
})

const remove = command({
  name: 'hosting delete',
  summary: 'permanently deletes an account with its data, files and keys',
  words: 'DID',
  least: 1,
  options: { yes: { type: 'boolean', summary: 'does not ask' } },
  examples: [['hosting delete DID', 'asks first']],
  async run({ values, words: [text = ''], context: { terminal, signal, connect } }) {
    const did = parseDid(text)
    if (!values.yes) {
      if (!terminal.interactive)
        throw new VivimError('bad-request', 'Deletion is permanent; use --yes to confirm without a terminal.')
      const answer = await terminal.ask(`Delete ${did} permanently? [y/N] `, signal)
      if (!/^y(es)?$/i.test(answer.trim())) throw new VivimError('cancelled', 'Nothing was deleted.')
    }
    await using node = await connect()
    const { deleted } = await node.call('hosting.delete', { did }, signal)
    terminal.report({ did, deleted }, deleted ? 'Deleted.' : 'The account is locked, but not yet deleted. The node keeps trying.')
    return 0
  },
})

export const hostingCommands: readonly Command[] = [invite, invites, revoke, accounts, quota, suspend, reinstate, remove]
