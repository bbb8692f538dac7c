/** `vivim device`: lists, revokes and renames devices. */
import type { devices } from '../../../contract/api/devices.ts'
import { ignoreErrors, isVivimError, VivimError } from '../../../contract/errors.ts'
import { isBehindServer } from '../../../contract/home-server.ts'
import type { Output } from '../../../contract/method.ts'
import { command } from '../../cli/arguments.ts'
import { formatDateTime, oneLine } from '../../cli/format.ts'
import { phraseOption, readRecoveryPhrase } from '../../cli/phrases.ts'
import { validators } from '../../cli/values/validators.ts'
import { offerToAuthorize, serverCommands } from './servers.ts'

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
      for (const { did, name, state, lastSeen, lastSynced, current, needsUpdate } of items) {
        const seen = lastSeen === null ? 'never seen' : `seen ${formatDateTime(lastSeen)}`
        const synced = lastSynced === null ? '' : `  synced ${formatDateTime(lastSynced)}`
        terminal.print(
          `${did}  ${state.padEnd(8)}  ${seen}${synced}  ${oneLine(name)}${current ? '  (this node)' : ''}${needsUpdate ? '  (needs an update to sync)' : ''}`,
        )
      }
    return 0
  },
})

const revoke = command({
  name: 'device revoke',
  summary: 'permanently revokes a device, such as a lost phone',
  words: 'DEVICE',
  least: 1,
  options: {
    'yes': { type: 'boolean', summary: 'skips the confirmation prompt' },
    'not-lost': { type: 'boolean', summary: 'keeps your chats in Delta Chat, whose key the device knows' },
    ...phraseOption,
  },
  examples: [
    ['device revoke "Old phone"', 'by name, with confirmation'],
    ['device revoke did:key:z6Mk… --yes', 'by its DID, for scripts'],
  ],
  more: 'Revoking a device that this node did not authorize needs the root key. If it is not in the keychain, you are asked for the recovery phrase.',
  async run({ values, words: [text = ''], context: { terminal, signal, connect } }) {
    if (!values.yes && !terminal.interactive)
      throw new VivimError('bad-request', 'This cannot be undone; use --yes to confirm without a terminal.')
    await using node = await connect()
    const { items } = await node.call('devices.list', {}, signal)
    const { did, name } = findDeviceToRevoke(items, text)
    if (!values.yes) {
      const servers = await node.call('servers.list', {}, signal).catch(ignoreErrors())
      if (isBehindServer(servers?.items ?? [], items))
        terminal.say(
          'This computer has not synced with your home server yet. Revoking now drops the device’s changes that only the server has. Wait for a sync, unless the server is lost.',
        )
      const answer = await terminal.ask(`Revoke “${oneLine(name)}” (${did}) permanently? [y/N] `, signal)
      if (!/^y(es)?$/i.test(answer.trim())) throw new VivimError('cancelled', 'Nothing was revoked.')
    }
    // Nothing about Delta Chat may prevent a revocation.
    const { friends = [], phones = [] } = (await node.call('delta-chat.status', {}, signal).catch(ignoreErrors())) ?? {}
    const hasChats = [...friends, ...phones].some(({ needsInvite }) => !needsInvite)
    async function saysNotLost(): Promise<boolean> {
      const question = 'It knows the key of your chats in Delta Chat, so they end if it was lost or stolen. Was it? [Y/n] '
      return /^no?$/i.test((await terminal.ask(question, signal)).trim())
    }
    const keepsChats = values['not-lost'] || (hasChats && !values.yes && (await saysNotLost()))
    let phrase: string | undefined
    try {
      await node.call(keepsChats ? 'delta-chat.revoke-device' : 'devices.revoke', { device: did }, signal)
    } catch (error) {
      const asks = terminal.interactive || values['phrase-file'] !== undefined
      if (!asks || !isVivimError(error, 'keys-missing')) throw error
      phrase = await readRecoveryPhrase(terminal, values['phrase-file'], signal)
      await node.call(keepsChats ? 'delta-chat.revoke-device' : 'account.revoke-device', { device: did, phrase }, signal)
    }
    terminal.report({ did }, 'Revoked. Its sessions have ended; anything it signs from now on is rejected.')
    if (hasChats && !keepsChats)
      terminal.say('Your chats in Delta Chat have ended. “vivim delta-chat” lists who needs a new invite.')
    await offerToAuthorize({ ...terminal, interactive: terminal.interactive && !values.yes }, node, phrase, signal)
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

export const deviceCommands = [list, revoke, rename, ...serverCommands]
