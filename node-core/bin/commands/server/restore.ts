/** `vivim restore`: restores a backup into an empty data directory. */
import { resolve } from 'node:path'
import { dataDirectoryOf } from '../../../config/config.ts'
import { VivimError } from '../../../contract/errors.ts'
import { command } from '../../cli/arguments.ts'
import { bytes, formatDateTime, pluralize } from '../../cli/format.ts'
import { phraseOption, readRecoveryPhrase } from '../../cli/phrases.ts'
import { foregroundNode } from '../../client/connect.ts'

export const restoreCommand = command({
  name: 'restore',
  summary: 'restores a backup into an empty data directory; asks for the recovery phrase',
  words: 'FILE|FOLDER',
  least: 1,
  options: phraseOption,
  examples: [
    ['restore /media/usb/vivim-2024-03-01.backup', 'on a new machine'],
    ['restore vivim.backup --data ~/restored', 'into a separate data directory'],
    ['restore /media/usb', 'the newest backup in a folder'],
  ],
  more: 'This node becomes a new device of the account: backups contain no device keys.',
  async run({ values, words: [file = ''], context }) {
    const { terminal, signal } = context
    const config = context.config()
    if (await foregroundNode(config))
      throw new VivimError('store-locked', 'A node is running on that data directory; restore into an empty one (--data DIR).')
    const phrase = await readRecoveryPhrase(terminal, values['phrase-file'], signal)
    const { keychain, remember } = await context.keychain(config, { recovering: true })
    const { restoreBackup } = await import('../../../app/restore/restore.ts')
    const { systemClock: clock, systemRandom: random } = await import('../../../adapters/clock.ts')
    const progress = terminal.progress()
    try {
      const { isAccountBackup, ...restored } = await restoreBackup(resolve(file), {
        dataDirectory: config.dataDirectory,
        phrase,
        keychain,
        clock,
        random,
        device: { name: config.deviceName, kind: config.deviceKind },
        signal,
        onProgress: (done, total) => progress.show({ stage: 'Restoring', done, total, detail: bytes(done) }),
      })
      await remember()
      progress.end()
      const remaining = remainingSteps(restored.others)
      if (terminal.json) terminal.printJson({ ...restored, remaining })
      else {
        const isDefault = config.dataDirectory === dataDirectoryOf(undefined, process.env)
        const start = `“vivim serve”${isDefault ? '' : ' with the same --data'} starts it.`
        terminal.say(
          `Restored into ${config.dataDirectory}, as of ${formatDateTime(restored.created)} (${bytes(restored.bytes)}). ${start}`,
        )
        if (isAccountBackup)
          terminal.say(
            'This node sends nothing and serves no share links until it is the home node. If your earlier home node is gone, run: vivim home set',
          )
        terminal.say(
          'Once it runs, contacts return later posts, replies, shares, revocations and member lists. Nothing is sent to a circle or group until its members confirm who is in it; “vivim delivery” lists those that wait.',
        )
        terminal.say(
          'Library changes, blocks, link shares and your own chat messages from after the backup do not come back from contacts.',
        )
        terminal.say(
          'A friend on Delta Chat whom you removed after the backup is back. Check your friends and circles before you share.',
        )
        terminal.say('Left to do:')
        for (const step of remaining) terminal.say(`- ${step}`)
      }
      return 0
    } finally {
      progress.end()
    }
  },
})

function remainingSteps(locked: readonly string[]): string[] {
  const steps = [
    'A backup holds no settings. Before you start the node, set publicUrl, trustedProxies and any others again with “vivim config set”.',
    'Networking is off. If this node used “vivim connect”, run that again once it has started.',
    'Automatic backups are off. Turn them on with “vivim backups set FOLDER”.',
    'Create API tokens, pair phones and add watched folders again.',
  ]
  if (locked.length > 0)
    steps.push(
      `Unlock ${pluralize(locked.length, 'other account')}, which “vivim hosting accounts” lists as locked. Start the node, and ask each invited user to sign in with their recovery phrase. For an account of your own, run “vivim account recover”.`,
    )
  return steps
}
