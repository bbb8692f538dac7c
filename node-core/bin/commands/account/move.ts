/** `vivim account move-to`, `move-here` and `backup`: takes one account to another node or to a file. */
import { resolve } from 'node:path'
import { VivimError } from '../../../contract/errors.ts'
import { command, type ExitCode } from '../../cli/arguments.ts'
import type { Context } from '../../cli/context.ts'
import { bytes, pluralize } from '../../cli/format.ts'
import { refuseExisting } from '../../cli/new-file.ts'
import { phraseOption, readRecoveryPhrase } from '../../cli/phrases.ts'
import { validators } from '../../cli/values/validators.ts'
import { runningNode } from '../../client/connect.ts'
import { confirmedAuthority, parseHostAddress, signInToHost } from '../../client/hosted.ts'
import { type Move, moveAccount } from '../../client/move.ts'
import { toFile } from '../library/export.ts'

interface MoveOptions {
  address: string
  direction: Move['direction']
  phraseFile: string | undefined
  deleteFromHost?: boolean
  authority?: string | undefined
}

async function move(
  context: Context,
  { address, direction, phraseFile, deleteFromHost = false, authority }: MoveOptions,
): Promise<ExitCode> {
  const { terminal, signal } = context
  const target = parseHostAddress(address)
  await using local = await runningNode(context.config(), context.account)
  if (!local) throw new VivimError('unavailable', 'Start this node first, with the desktop app or “vivim serve”.')
  const phrase = await readRecoveryPhrase(terminal, phraseFile, signal)
  const { did } = await local.call('account.get', {}, signal)
  const { phraseKeys } = await import('../../../account/identity/roots.ts')
  const secondRoot = phraseKeys(phrase, did).root(1).did
  // A host creates its device under the first root key, which a rotation has invalidated.
  if (target.code && (await local.call('sync.heads', { device: secondRoot }, signal)).heads.length > 0)
    throw new VivimError('conflict', 'An account whose root key was rotated cannot be moved to a new host.')

  const host = await signInToHost(target, phrase, signal, await confirmedAuthority(target.origin, authority, signal))
  const progress = terminal.progress()
  const onProgress = (remaining: number): void =>
    progress.show({
      stage: 'Copying',
      done: 0,
      total: null,
      detail: remaining ? `${pluralize(remaining, 'event')} left` : 'files',
    })
  const { node, merkleRoot, events } = await moveAccount({ local, host, direction, signal, onProgress }).finally(() =>
    progress.end(),
  )
  if (deleteFromHost) {
    const { device } = await host.call('account.get', {})
    await host.call('hosting.leave', { phrase })
    await local.call('nodes.remove', { node }, signal)
    await local.call('account.revoke-device', { device: device.did, phrase }, signal)
  } else await host.call('auth.end', {})

  if (terminal.json) terminal.printJson({ did, host: host.origin, merkleRoot, events, deleted: deleteFromHost })
  else {
    terminal.say(`Moved ${pluralize(events, 'event')}. Both nodes reported the Merkle root ${merkleRoot}.`)
    terminal.say(deleteFromHost ? `The account was deleted from ${host.origin}.` : 'Both nodes keep a copy, and stay in sync.')
  }
  return 0
}

const moveTo = command({
  name: 'account move-to',
  summary: 'copies the account to a host, and makes that its home node',
  words: 'INVITE-LINK',
  least: 1,
  options: phraseOption,
  examples: [['account move-to "https://vivim.example.org/#join=CODE"', 'run it again to resume']],
  more: 'This sends your recovery phrase to the host. Its operator can then read the account and act as you.',
  run: ({ values, words: [address = ''], context }) =>
    move(context, { address, direction: 'to-host', phraseFile: values['phrase-file'] }),
})

const moveHere = command({
  name: 'account move-here',
  summary: 'copies the account from a host, and makes this node its home node',
  words: 'URL',
  least: 1,
  options: {
    delete: { type: 'boolean', summary: 'deletes the account from the host once the copy is verified' },
    authority: {
      type: 'string',
      value: 'SHA256',
      takes: validators.fingerprint,
      summary: 'the fingerprint of a home server’s own certificate authority',
    },
    ...phraseOption,
  },
  examples: [['account move-here https://vivim.example.org --delete', 'leaves the host']],
  more: 'On a new machine, first run “vivim account recover” and start the node.',
  run: ({ values, words: [address = ''], context }) =>
    move(context, {
      address,
      direction: 'from-host',
      phraseFile: values['phrase-file'],
      deleteFromHost: values.delete,
      authority: values.authority,
    }),
})

const backup = command({
  name: 'account backup',
  summary: 'writes an encrypted backup of one account',
  words: 'FILE',
  least: 1,
  examples: [['account backup account.backup', 'add --account to choose one; works in a cluster too']],
  more: 'Only that account’s recovery phrase opens it. “vivim restore” restores it.',
  async run({ words: [file = ''], context: { terminal, signal, connect } }) {
    const path = resolve(file)
    await refuseExisting(path)
    await using node = await connect()
    const size = await toFile((await node.download('backups.get', { accountOnly: true }, signal)).bytes, path)
    terminal.report(
      { path, bytes: size },
      `Written: ${path} (${bytes(size)}). Restoring it requires the account’s recovery phrase.`,
    )
    return 0
  },
})

export const moveCommands = [backup, moveTo, moveHere]
