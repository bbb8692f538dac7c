/** `vivim account`: manages accounts, recovery phrases and the key file's passphrase. */

import { resolve } from 'node:path'
import { commandOptions } from '../../../app/command-options.ts'
import { VivimError } from '../../../contract/errors.ts'
import { command } from '../../cli/arguments.ts'
import type { Context } from '../../cli/context.ts'
import { bytes, day, oneLine } from '../../cli/format.ts'
import { collectPages } from '../../cli/pagination.ts'
import { phraseOption, readRecoveryPhrase } from '../../cli/phrases.ts'
import { askAboutRevokedChanges, changesOption } from '../../cli/revoked-changes.ts'
import { sizeOf } from '../../cli/values/sizes.ts'
import { validators } from '../../cli/values/validators.ts'
import type { NodeClient } from '../../client/client.ts'
import { foregroundNode } from '../../client/connect.ts'
import { storeState } from '../../secrets/lost-store.ts'

/** Connects without creating an account, whose phrase the user would mistake for that of their library. Error: `not-found`. */
async function connectToExisting({ dataDirectory, connect }: Context): Promise<NodeClient> {
  if ((await storeState(dataDirectory)) === 'new')
    throw new VivimError(
      'not-found',
      `There is no account in ${dataDirectory}. Name your node’s directory with --data DIR, or create an account with “vivim serve”.`,
    )
  return await connect()
}

const list = command({
  name: 'account list',
  summary: 'lists the accounts of this node',
  examples: [['account list', 'shows the DIDs to use with --account']],
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    const { items } = await node.call('accounts.list', {}, signal)
    if (terminal.json) terminal.printJson({ items })
    else for (const { did, name, created } of items) terminal.print(`${did}  ${day(created)}${name ? `  ${oneLine(name)}` : ''}`)
    return 0
  },
})

const create = command({
  name: 'account new',
  summary: 'creates another, fully separate account',
  options: {
    'name': { type: 'string', value: 'NAME', takes: validators.name, summary: 'the account name' },
    'from-phrase': { type: 'boolean', summary: 'uses the recovery phrase of an existing account' },
    ...phraseOption,
  },
  examples: [
    ['account new --name Work', 'with a new recovery phrase'],
    ['account new --from-phrase', 'the same identity on another node'],
  ],
  async run({ values, context: { terminal, signal, connect, config } }) {
    const again = values['from-phrase'] || values['phrase-file'] !== undefined
    const phrase = again ? await readRecoveryPhrase(terminal, values['phrase-file'], signal) : undefined
    await using node = await connect()
    const made = await node.call('accounts.create', { name: values.name, phrase }, signal)
    if (terminal.json) terminal.printJson(made)
    else {
      terminal.print(made.did)
      if (!again) terminal.say(`Write down its recovery phrase: vivim account phrase${commandOptions(config(), made.did)}`)
    }
    return 0
  },
})

const phrase = command({
  name: 'account phrase',
  summary: 'shows the recovery phrase, until you confirm it',
  examples: [['account phrase', 'make sure nobody can see your screen']],
  async run({ context }) {
    const { terminal, signal } = context
    // Never write the phrase to a pipe or a file, where it could persist.
    if (!terminal.shown || !terminal.interactive || terminal.json)
      throw new VivimError('bad-request', 'The recovery phrase is shown in a terminal only.')
    await using node = await connectToExisting(context)
    const { did } = await node.call('account.get', {}, signal)
    const { phrase: text } = await node.call('account.phrase', {}, signal)
    const words = text.split(' ')
    terminal.say(`Recovery phrase of ${did}\nData directory: ${oneLine(context.dataDirectory)}\n`)
    terminal.say(
      'Write these words down on paper, in this order. Anyone who has them controls your account. Without them, losing your keychain means losing your data.\n',
    )
    for (let row = 0; row < words.length; row += 4) {
      terminal.print(
        words
          .slice(row, row + 4)
          .map((word, n) => `${String(row + n + 1).padStart(2)} ${terminal.bold(word.padEnd(10))}`)
          .join(' '),
      )
    }
    const options = commandOptions(context.config(), context.account)
    terminal.say(`\nRun “vivim account confirm${options}” to check your copy. The node then deletes the phrase.`)
    return 0
  },
})

const sheet = command({
  name: 'account sheet',
  summary: 'saves a recovery sheet: the phrase, where your backups are, and the steps',
  words: 'FILE',
  least: 1,
  examples: [['account sheet ~/sheet.txt', 'then print it, or move it off this computer']],
  more: 'It works only in a terminal. It confirms the phrase, so the node deletes its own copy.',
  async run({ words: [file = ''], context }) {
    // An agent that follows the advice of “vivim status” would leave the only copy where the user never sees it.
    if (!context.terminal.interactive || context.terminal.json)
      throw new VivimError('bad-request', 'The recovery sheet is saved from a terminal only.')
    const { saveSheet } = await import('../../cli/recovery-sheet.ts')
    await using node = await connectToExisting(context)
    if (!(await saveSheet(context, node, resolve(file)))) throw new VivimError('cancelled', 'Nothing was saved.')
    return 0
  },
})

const confirm = command({
  name: 'account confirm',
  summary: 'confirms the recovery phrase and deletes it from the node',
  options: phraseOption,
  examples: [['account confirm', 'after writing it down']],
  async run({ values, context }) {
    const { terminal, signal } = context
    const text = await readRecoveryPhrase(terminal, values['phrase-file'], signal)
    await using node = await connectToExisting(context)
    await node.call('account.confirm-phrase', { phrase: text }, signal)
    terminal.report({}, 'Recovery phrase confirmed. The node no longer stores it.')
    return 0
  },
})

const recover = command({
  name: 'account recover',
  summary: 'recovers lost keys, or the account on a new machine, from the recovery phrase',
  options: { ...changesOption, ...phraseOption },
  examples: [
    ['account recover', 'when the keychain lost the keys, or the passphrase is forgotten'],
    ['account recover --data ~/again', 'on a new machine; sync then restores the data'],
    ['account recover --passphrase-file FILE', 'stores the recovered keys in a key file'],
  ],
  async run({ values, context }) {
    const { terminal, signal } = context
    const config = context.config()
    await using running = await foregroundNode(config)
    if (running) return await unlock(context, running, values['phrase-file'], values.changes !== 'leave')
    const text = await readRecoveryPhrase(terminal, values['phrase-file'], signal)
    const { recoverKeys } = await import('../../secrets/recover.ts')
    const { did, isNew, keychain } = await recoverKeys(context, text, {
      keepUnsynced: values.changes !== 'leave',
      vouch: async (changes) => (await askAboutRevokedChanges(terminal, changes, values.changes, signal)) === 'bring',
    })
    if (terminal.json) terminal.printJson({ did, keychain, anew: isNew })
    else if (isNew)
      terminal.say(
        `${did} was recovered on this machine as a new device with an empty library (keys in: ${keychain}). To get your data, sync with another of your nodes, or restore a backup: vivim restore FILE\nWith networking on, contacts who reach this node return your profile, follows, circles and their posts. They cannot return your library, blocks, link shares or own chat messages.`,
      )
    else terminal.say(`The keys of ${did} were recovered to: ${keychain}. This node is a new device of the account.`)
    return 0
  },
})

/** A running node can recover only the accounts that it could not open. */
async function unlock(
  { terminal, signal }: Context,
  node: NodeClient,
  phraseFile: string | undefined,
  keepChanges: boolean,
): Promise<0> {
  const { items } = await collectPages(Infinity, (input) => node.call('hosting.accounts', input, signal))
  const locked = items.filter(({ state }) => state === 'locked').map(({ did }) => did)
  const isOpen = new VivimError('store-locked', 'A node is running and has its keys. Stop it before recovering.')
  if (locked.length === 0) throw isOpen
  const phrase = await readRecoveryPhrase(terminal, phraseFile, signal)
  const { did } = await node.call('accounts.unlock', { phrase, keepChanges }, signal)
  if (!locked.includes(did)) throw isOpen
  if (terminal.json) terminal.printJson({ did, anew: false })
  else terminal.say(`${did} is unlocked. This node is a new device of the account.`)
  return 0
}

const passphrase = command({
  name: 'account passphrase',
  summary: 'changes the key file’s passphrase',
  examples: [['account passphrase', 'prompts for the current and new passphrases']],
  async run({ context }) {
    const { terminal, signal } = context
    if (!terminal.interactive) throw new VivimError('bad-request', 'The passphrase can be changed in a terminal only.')
    const { askNewPassphrase } = await import('../../secrets/passphrase.ts')
    const { generatedPath, readGenerated, removeGenerated } = await import('../../secrets/generated.ts')
    const { passphraseBytes } = await import('../../../crypto/passphrase.ts')
    const { hasFileKeychain } = await import('../../../adapters/keychain-file/keychain.ts')
    const config = context.config()
    if (!(await hasFileKeychain(config.dataDirectory)))
      throw new VivimError(
        'keychain-unavailable',
        'The keys of this store are not in a key file, so there is no passphrase to change.',
      )
    const path = generatedPath(config.configDirectory, config.dataDirectory)
    const generated = await readGenerated(path)
    if (generated !== undefined) {
      terminal.say('A passphrase that you type is never stored, so agents can then no longer start VIVIM by themselves.')
      terminal.say('Their recall will need “vivim start” after each restart of the computer. Ctrl-C keeps things as they are.')
      terminal.say('Using the generated passphrase as the current one.')
    }
    const current = generated?.trim() ?? (await terminal.askHidden('Current passphrase: ', signal)).normalize('NFKC')
    // Reuse the passphrase to open the store if no node is running, avoiding a second prompt.
    await using node = await context.takeOver(generated === undefined ? { typed: passphraseBytes(current) } : {})
    const next = ((await askNewPassphrase(terminal, false, signal)) ?? '').normalize('NFKC')
    await node.call('keychain.change-passphrase', { current, next }, signal)
    // Remove the generated passphrase last, because the store needs it until the change succeeds.
    await removeGenerated(path)
    terminal.say('Changed. The node asks for the new one at its next start. Agents reach the library after “vivim start”.')
    return 0
  },
})

const quota = command({
  name: 'account quota',
  summary: 'sets an account’s storage quota',
  words: 'SIZE',
  least: 1,
  examples: [
    ['account quota 20GB', 'limits storage to 20 GB'],
    ['account quota none', 'no limit'],
  ],
  async run({ words: [text = ''], context: { terminal, signal, connect } }) {
    const size = text === 'none' ? null : sizeOf(text)
    await using node = await connect()
    await node.call('account.set-quota', { quota: size }, signal)
    terminal.report({ quota: size }, size === null ? 'No limit.' : `At most ${bytes(size)}.`)
    return 0
  },
})

const signOut = command({
  name: 'account sign-out',
  summary: 'ends all sessions and invalidates unused sign-in links',
  examples: [['account sign-out', 'a browser was left open somewhere, or a link went to the wrong person']],
  more:
    'Takes effect immediately, including for open tabs and streams. Browsers need a new link (“vivim link”); paired devices sign in again ' +
    'automatically until you revoke them (“vivim device revoke”).',
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    await node.call('sessions.end-all', {}, signal)
    terminal.report({}, 'All sessions were signed out. “vivim link” makes a new link.')
    return 0
  },
})

const publish = command({
  name: 'account publish',
  summary: 'publishes the account’s public keys and name to anyone who knows its DID',
  options: {
    name: { type: 'string', value: 'NAME', takes: validators.name, summary: 'your display name (default: none)' },
    off: { type: 'boolean', summary: 'stops publishing' },
  },
  examples: [['account publish --name Hanna', 'at /.well-known/vivim?did=…']],
  more: 'The signed record contains your devices’ public keys and this node’s device name (“vivim device list”).',
  async run({ values, context: { terminal, signal, connect } }) {
    await using node = await connect()
    const on = !values.off
    await node.call('account.publish', { on, ...(on && values.name !== undefined ? { name: values.name } : {}) }, signal)
    terminal.report({ on }, on ? 'Published, to those who can reach this node and know the account’s DID.' : 'Unpublished.')
    return 0
  },
})

export const accountCommands = [list, create, phrase, sheet, confirm, recover, signOut, publish, passphrase, quota]
