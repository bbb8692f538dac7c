/** `vivim device`: lists, revokes and renames devices. */
import type { devices } from '../../../contract/api/devices.ts'
import { ignoreErrors, isVivimError, VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Output } from '../../../contract/method.ts'
import { askAboutAdded, settleAdded } from '../../cli/added-devices.ts'
import { command } from '../../cli/arguments.ts'
import type { Context } from '../../cli/context.ts'
import { askWhichToKeep, changeLines, keepFirst, MAIL_UNREAD, offerChanges } from '../../cli/device-changes.ts'
import { formatDateTime, oneLine } from '../../cli/format.ts'
import { phraseOption, readRecoveryPhrase } from '../../cli/phrases.ts'
import { agrees } from '../../cli/questions.ts'
import { validators } from '../../cli/values/validators.ts'
import { offerToAuthorize, serverCommands, warnOfHousehold } from './servers.ts'

type Device = Output<(typeof devices)['devices.list']>['items'][number]

/** Finds a device by DID or name. Errors: `not-found`, `bad-request` if the name is ambiguous. */
export function findDevice(items: readonly Device[], text: string): Device {
  const found = items.filter(({ did, name }) => did === text || name === text)
  const [device, ...others] = found
  if (!device) throw new VivimError('not-found', '“vivim device list” shows the devices.')
  if (others.length > 0) throw new VivimError('bad-request', 'Several devices have that name: give the DID.')
  return device
}

/** Finds the device to revoke. Prefers another unrevoked device, because a replacement often has the lost machine's name. */
function findDeviceToRevoke(items: readonly Device[], text: string): Device {
  const others = items.filter(({ name, state, current }) => name === text && !current && state !== 'revoked')
  return others.length === 1 && others[0] ? others[0] : findDevice(items, text)
}

const list = command({
  name: 'device list',
  summary: 'lists the devices of the account, revoked ones too',
  examples: [['device list', 'shows when each was last seen']],
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    const { items } = await node.call('devices.list', {}, signal)
    if (terminal.json) terminal.printJson({ items })
    else
      for (const { did, name, state, lastSeen, lastSynced, current, needsUpdate, needsAuthorization } of items) {
        const seen = lastSeen === null ? 'never seen' : `seen ${formatDateTime(lastSeen)}`
        const synced = lastSynced === null ? '' : `  synced ${formatDateTime(lastSynced)}`
        terminal.print(
          `${did}  ${state.padEnd(11)}  ${seen}${synced}  ${oneLine(name)}${current ? '  (this node)' : ''}${needsUpdate ? '  (needs an update to read newer changes)' : ''}${needsAuthorization ? '  (added by a revoked device: authorize or revoke it)' : ''}`,
        )
      }
    return 0
  },
})

/** Runs calls that may need the root key. If the keychain lacks it, the recovery phrase is asked for once. */
function withPhrase({ terminal, signal }: Pick<Context, 'terminal' | 'signal'>, file: string | undefined) {
  let phrase: string | undefined
  return {
    given: () => phrase,
    async run(work: (phrase: string | undefined) => Promise<unknown>): Promise<void> {
      try {
        await work(phrase)
      } catch (error) {
        if (phrase || !isVivimError(error, 'keys-missing')) throw error
        if (!terminal.interactive && file === undefined)
          throw new VivimError('keys-missing', `${error.detail ?? ''} Give it with --phrase-file FILE.`.trim())
        phrase = await readRecoveryPhrase(terminal, file, signal)
        await work(phrase)
      }
    },
  }
}

const revoke = command({
  name: 'device revoke',
  summary: 'permanently revokes a device, such as a lost phone',
  words: 'DEVICE',
  least: 1,
  options: {
    'yes': { type: 'boolean', summary: 'skips the confirmation prompt' },
    'not-lost': {
      type: 'boolean',
      summary: 'keeps all its changes without asking, and your chats in Delta Chat, whose key it knows',
    },
    ...phraseOption,
  },
  examples: [
    ['device revoke "Old phone"', 'by name, with confirmation'],
    ['device revoke did:key:z6Mk… --yes', 'by its DID, for scripts'],
  ],
  more: 'Its changes that had not reached this node wait for you to keep or discard them: see “vivim device changes”. Revoking a device that this node did not authorize needs the root key. If it is not in the keychain, you are asked for the recovery phrase.',
  async run({ values, words: [text = ''], context: { terminal, signal, connect } }) {
    if (!values.yes && !terminal.interactive)
      throw new VivimError('bad-request', 'This cannot be undone; use --yes to confirm without a terminal.')
    await using node = await connect()
    const { items } = await node.call('devices.list', {}, signal)
    const { did, name } = findDeviceToRevoke(items, text)
    const prompting = { terminal, signal }
    await warnOfHousehold(terminal, node, did, signal)
    const fates = await askAboutAdded(prompting, items, did, !values.yes)
    if (!values.yes && !(await agrees(prompting, `Revoke “${oneLine(name)}” (${did}) permanently?`)))
      throw new VivimError('cancelled', 'Nothing was revoked.')
    // Nothing about Delta Chat may prevent a revocation.
    const { friends = [], phones = [] } = (await node.call('delta-chat.status', {}, signal).catch(ignoreErrors())) ?? {}
    const hasChats = [...friends, ...phones].some(({ needsInvite }) => !needsInvite)
    async function saysNotLost(): Promise<boolean> {
      const question = 'It knows the key of your chats in Delta Chat, so they end if it was lost or stolen. Was it? [Y/n] '
      return /^no?$/i.test((await terminal.ask(question, signal)).trim())
    }
    const keepsChats = values['not-lost'] || (hasChats && !values.yes && (await saysNotLost()))
    const root = withPhrase(prompting, values['phrase-file'])
    const revokeOne = (device: Did, isRetired = false): Promise<void> =>
      root.run((phrase) => {
        if (isRetired) return node.call('delta-chat.revoke-device', { device, phrase }, signal)
        return phrase
          ? node.call('account.revoke-device', { device, phrase }, signal)
          : node.call('devices.revoke', { device }, signal)
      })
    await revokeOne(did, keepsChats)
    terminal.report({ did }, 'Revoked. Its sessions have ended; anything it signs from now on is rejected.')
    if (hasChats && !keepsChats)
      terminal.say('Your chats in Delta Chat have ended. “vivim delta-chat” lists who needs a new invite.')
    await settleAdded(prompting, fates, {
      authorize: (device) => root.run((phrase) => node.call('devices.authorize', { device, phrase }, signal)),
      revoke: revokeOne,
    })
    await offerToAuthorize({ ...terminal, interactive: terminal.interactive && !values.yes }, node, root.given(), signal)
    if (!keepsChats) await offerChanges(prompting, node, !values.yes)
    return 0
  },
})

const changes = command({
  name: 'device changes',
  summary: 'lists a revoked device’s changes that have no effect yet, and keeps or discards them',
  words: '[DEVICE]',
  most: 1,
  options: {
    'keep': { type: 'boolean', summary: 'keeps them' },
    'up-to': {
      type: 'string',
      value: 'N',
      takes: validators.amount,
      summary: 'with --keep: keeps the first N, and discards the rest',
    },
    'discard': { type: 'boolean', summary: 'discards them, and those that arrive later' },
    'yes': { type: 'boolean', summary: 'skips the confirmation prompt' },
  },
  examples: [
    ['device changes', 'lists them, and asks which to keep'],
    ['device changes Laptop --keep --up-to 3 --yes', 'for scripts'],
  ],
  more: 'Keeping cannot be undone. Devices that it added and its home role are never kept. With DEVICE, discarded changes are listed too, and can still be kept.',
  async run({ values: { keep, discard, yes, 'up-to': upTo }, words: [text], context: { terminal, signal, connect } }) {
    if ((keep && discard) || (upTo !== undefined && !keep))
      throw new VivimError('bad-request', 'Give --keep, --keep --up-to N or --discard.')
    if ((keep || discard) && !yes && !terminal.interactive)
      throw new VivimError('bad-request', 'Use --yes to confirm without a terminal.')
    await using node = await connect()
    const all = text === undefined ? [] : (await node.call('devices.list', {}, signal)).items
    const revoked = all.filter(({ state }) => state === 'revoked')
    const device =
      text === undefined ? undefined : findDevice(revoked.some(({ name }) => name === text) ? revoked : all, text).did
    const listed = await node.call('devices.changes', { device }, signal)
    if (upTo !== undefined && listed.items.length > 1)
      throw new VivimError('bad-request', 'Several devices have changes: name one.')
    for (const item of listed.items) {
      if (!terminal.json) for (const line of changeLines(item)) terminal.print(line)
      if (keep || discard) {
        if (!yes && !(await agrees({ terminal, signal }, keep ? 'Keep them?' : 'Discard them?')))
          throw new VivimError('cancelled', 'They still wait.')
        terminal.say(await keepFirst(node, item, discard ? 0 : (upTo ?? item.changes.length), signal))
      } else if (terminal.interactive && !terminal.json) await askWhichToKeep({ terminal, signal }, node, item)
      else if (!terminal.json) terminal.say('To decide, add --keep or --discard, and --yes.')
    }
    if (terminal.json) terminal.printJson(listed)
    else if (listed.awaitsMail) terminal.say(MAIL_UNREAD)
    else if (listed.items.length === 0) terminal.say('No changes wait.')
    return 0
  },
})

const authorize = command({
  name: 'device authorize',
  summary: 'authorizes a device again after you revoked the computer that added it',
  words: 'DEVICE',
  least: 1,
  options: phraseOption,
  examples: [['device authorize Phone', 'by its name or its DID']],
  more: 'This needs the root key. If it is not in the keychain, you are asked for the recovery phrase.',
  async run({ values, words: [text = ''], context: { terminal, signal, connect } }) {
    await using node = await connect()
    const { did } = findDevice((await node.call('devices.list', {}, signal)).items, text)
    const root = withPhrase({ terminal, signal }, values['phrase-file'])
    await root.run((phrase) => node.call('devices.authorize', { device: did, phrase }, signal))
    terminal.report({ did }, 'Authorized.')
    return 0
  },
})

const confirm = command({
  name: 'device confirm',
  summary: 'accepts a device again that a restore brought back',
  words: 'DEVICE',
  least: 1,
  examples: [['device confirm Phone', 'if you have not revoked it since the backup']],
  more: 'A restored node has a new key, so a browser that was paired with this computer must also be paired again. That confirms it too.',
  async run({ words: [text = ''], context: { terminal, signal, connect } }) {
    await using node = await connect()
    const { did } = findDevice((await node.call('devices.list', {}, signal)).items, text)
    await node.call('devices.confirm', { device: did }, signal)
    terminal.report({ did }, 'Confirmed.')
    return 0
  },
})

const rename = command({
  name: 'device rename',
  summary: 'renames a device',
  words: 'DEVICE',
  least: 1,
  options: { to: { type: 'string', value: 'NAME', takes: validators.name, summary: 'the new name' } },
  examples: [['device rename test --to "Laptop"', 'by its name or its DID']],
  async run({ values, words: [text = ''], context: { terminal, signal, connect } }) {
    const name = values.to
    if (name === undefined) throw new VivimError('bad-request', 'Specify the new name with --to.')
    await using node = await connect()
    const { items } = await node.call('devices.list', {}, signal)
    const { did } = findDevice(items, text)
    await node.call('devices.rename', { device: did, name }, signal)
    terminal.report({ did, name }, 'Renamed.')
    return 0
  },
})

export const deviceCommands = [list, revoke, changes, authorize, confirm, rename, ...serverCommands]
