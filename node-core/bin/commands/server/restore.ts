/** `vivim restore`: restores a backup, and in a terminal sets this computer up again. */

import { join, resolve } from 'node:path'
import { storeParts } from '../../../account/backup/members.ts'
import { isFolder, pathExists } from '../../../adapters/optional-file.ts'
import type { Restored } from '../../../app/restore/restore.ts'
import { changeSettings } from '../../../config/change-settings.ts'
import { dataDirectoryOf } from '../../../config/config.ts'
import { BACKUP_FOLDER } from '../../../contract/api/backups.ts'
import { needsConfirmation } from '../../../contract/api/social/restored-links.ts'
import { ignoreErrors, VivimError } from '../../../contract/errors.ts'
import { command } from '../../cli/arguments.ts'
import type { Context } from '../../cli/context.ts'
import { bytes, formatDateTime, oneLine, pluralize } from '../../cli/format.ts'
import { agreesToMerge, mergeOption, waitForMerge } from '../../cli/merge.ts'
import { phraseOption, readRecoveryPhrase } from '../../cli/phrases.ts'
import { restoredLinkLines } from '../../cli/sharing/link.ts'
import { foregroundNode } from '../../client/connect.ts'
import { storeState } from '../../secrets/lost-store.ts'

export const restoreCommand = command({
  name: 'restore',
  summary: 'restores a backup, and sets this computer up again; asks for the recovery phrase',
  words: 'FILE|FOLDER',
  least: 1,
  options: {
    ...phraseOption,
    ...mergeOption,
    yes: { type: 'boolean', summary: 'also sets up agents, watched folders and backups, without asking' },
  },
  examples: [
    ['restore /media/usb', 'on a new computer, from the newest backup in a folder'],
    ['restore /media/usb --phrase-file sheet.txt --merge --yes', 'without questions'],
    ['restore vivim.backup --data ~/restored', 'into a separate data directory'],
  ],
  more: 'This node becomes a new device of the account: backups contain no device keys. Exit code 3: a step after the restore failed.',
  async run({ values, words: [file = ''], context }) {
    const { terminal, signal } = context
    const config = context.config()
    if (values.yes && terminal.json) throw new VivimError('bad-request', 'With --json, run “vivim setup --yes” afterwards.')
    if (await foregroundNode(config))
      throw new VivimError(
        'store-locked',
        'A node is running on that data directory. Stop it, or restore into another (--data DIR).',
      )
    const merges = await hasLibrary(config.dataDirectory)
    if (merges && !(await agreesToMerge(context, values.merge)))
      throw new VivimError(
        'store-exists',
        `${config.dataDirectory} already contains a library. Give --merge to keep its conversations, or restore into another directory (--data DIR).`,
      )
    const phrase = await readRecoveryPhrase(terminal, values['phrase-file'], signal)
    const isDefault = config.dataDirectory === dataDirectoryOf(undefined, process.env)
    // A copy in another directory should not take over the agents.
    const setsUp = values.yes || (terminal.interactive && !terminal.json && isDefault)
    const source = resolve(file)
    const started = Date.now()
    const { isAccountBackup, ...restored } = await restore(context, source, phrase, { merges, setsUp })
    if (!terminal.json) {
      const start = setsUp ? '' : ` “vivim serve”${isDefault ? '' : ' with the same --data'} starts it.`
      terminal.say(
        `Restored into ${config.dataDirectory}, as of ${formatDateTime(restored.created)} (${bytes(restored.bytes)}).${start}`,
      )
    }
    const { hasProfile, links, phones } = await lookAtRestored(context, started, merges || setsUp)
    const remaining = remainingSteps(restored.others, setsUp)
    const missing = missingNote(restored.created, merges)
    if (terminal.json) {
      terminal.printJson({
        ...restored,
        remaining,
        ...(links?.items[0] && { restoredLinks: links.items }),
        ...(phones[0] && { unconfirmedDevices: phones.map(({ did }) => did) }),
        missing,
      })
      return 0
    }
    terminal.say(missing)
    for (const note of hasProfile ? [...(isAccountBackup ? [NOT_HOME] : []), ...SOCIAL_NOTES] : []) terminal.say(note)
    for (const line of links && needsConfirmation(links) ? restoredLinkLines(links) : []) terminal.say(line)
    if (!links) terminal.say('Earlier shares get no new readers until you check them with “vivim share restored”.')
    if (phones.length > 0) terminal.say(PHONES_REFUSED)
    for (const { did, name } of phones) terminal.say(`  ${did}  ${oneLine(name)}`)
    terminal.say('If you made something private on another computer after this backup, do that again before agents read it.')
    const folder = await backupFolderAt(source)
    const code = setsUp ? await (await import('../../cli/setup/after-restore.ts')).afterRestore(context, folder, values.yes) : 0
    terminal.say('Left to do:')
    for (const step of remaining) terminal.say(`- ${step}`)
    return code
  },
})

/**
 * Reads whether the restored store has a profile, its restored links and the phones that it refuses. Without `mustOpen`, it asks for no passphrase, and
 * ignores a store that cannot be opened now.
 */
async function lookAtRestored(context: Context, started: number, mustOpen: boolean) {
  async function look() {
    await using node = await context.connect(mustOpen ? undefined : { unattended: true })
    if (mustOpen) await waitForMerge(context, node, started)
    return {
      hasProfile: !mustOpen || Boolean((await node.call('profile.get', {}, context.signal)).profile),
      links: await node.call('shares.restored-links', {}, context.signal),
      phones: (await node.call('devices.list', {}, context.signal)).items.filter(({ state }) => state === 'unconfirmed'),
    }
  }
  return (await (mustOpen ? look() : look().catch(ignoreErrors()))) ?? { hasProfile: true, links: undefined, phones: [] }
}

/** A store whose database is lost still has its files. */
async function hasLibrary(directory: string): Promise<boolean> {
  const state = await storeState(directory)
  if (state !== 'lost') return state === 'there'
  return (await Promise.all(storeParts.map((name) => pathExists(join(directory, name))))).includes(true)
}

/** Where later backups would go. Undefined if a single file was restored. */
async function backupFolderAt(path: string): Promise<string | undefined> {
  if (!(await isFolder(path))) return undefined
  const inner = join(path, BACKUP_FOLDER)
  return (await isFolder(inner)) ? inner : path
}

async function restore(
  context: Context,
  source: string,
  phrase: string,
  { merges, setsUp }: { merges: boolean; setsUp: boolean },
): Promise<Restored> {
  const { terminal, signal } = context
  const config = context.config()
  const isUnattended = setsUp || config.homeServer !== undefined
  // Recovering may set a key file aside, which the present library needs. A typed passphrase would keep agents out.
  const wishes = merges ? {} : { recovering: true, generate: isUnattended, unattended: isUnattended }
  const { keychain, remember } = await context.keychain(config, wishes)
  const { restoreBackup } = await import('../../../app/restore/restore.ts')
  const { stageRestore } = await import('../../../app/restore/restore-in-place.ts')
  const { systemClock: clock, systemRandom: random } = await import('../../../adapters/clock.ts')
  const progress = terminal.progress()
  const parts = {
    dataDirectory: config.dataDirectory,
    phrase,
    keychain,
    clock,
    random,
    device: { name: config.deviceName, kind: config.deviceKind },
    signal,
    onProgress: (done: number, total: number) => progress.show({ stage: 'Restoring', done, total, detail: bytes(done) }),
  }
  try {
    const restored = await (merges ? stageRestore(parts, source, true) : restoreBackup(source, parts))
    if (!restored) throw new VivimError('internal')
    await remember()
    // The link in a home server's Compose file was used by the server that made the backup.
    if (config.homeServer !== undefined) await changeSettings(config.dataDirectory, { join: config.join })
    return restored
  } finally {
    progress.end()
  }
}

function missingNote(created: number, merges: boolean): string {
  const lacks = `The backup lacks the blocks that you made and the words that you hid after ${formatDateTime(created)}.`
  return `${lacks} ${merges ? 'A merge repeats those that this computer had for the same account.' : 'Repeat them before you share.'}`
}

const PHONES_REFUSED =
  'This node refuses these devices, because you may have revoked them after the backup. Pair each again, or run “vivim device revoke DEVICE”:'
const NOT_HOME =
  'This node sends nothing and serves no share links until it is the home node. If your earlier home node is gone, run: vivim home set'
const SOCIAL_NOTES = [
  'Once it runs, contacts return later posts, replies, shares, revocations and member lists. Nothing is sent to a circle or group until its members confirm who is in it; “vivim delivery” lists those that wait.',
  'Library changes, link shares and your own chat messages from after the backup do not come back from contacts.',
  'A friend on Delta Chat whom you removed after the backup is back. Check your friends and circles before you share.',
]

function remainingSteps(locked: readonly string[], isSetUp: boolean): string[] {
  const steps = isSetUp
    ? ['If you had API tokens, phones or settings of your own, add them again. “vivim open” shows your library.']
    : [
        'A backup holds no settings. Before you start the node, set publicUrl, trustedProxies and any others again with “vivim config set”.',
        'If this node used “vivim connect”, run that again once it has started.',
        'Check that automatic backups are on, or run “vivim backups set FOLDER”.',
        'Create API tokens and pair phones again. “vivim setup” adds your agents and watched folders.',
      ]
  if (locked.length > 0)
    steps.push(
      `Unlock ${pluralize(locked.length, 'other account')}, which “vivim hosting accounts” lists as locked. Start the node, and ask each invited user to sign in with their recovery phrase. For an account of your own, run “vivim account recover”.`,
    )
  return steps
}
