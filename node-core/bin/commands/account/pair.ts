/** `vivim pair`: shows a pairing code, then asks the user to approve the new device. */
import { setTimeout as pause } from 'node:timers/promises'
import { encodeQR } from 'qr'
import type { Pairing } from '../../../contract/api/pairings.ts'
import { ignoreErrors, VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { canHaveFullAccess, hasFinishedPairing, showCode } from '../../../contract/pairing.ts'
import { command } from '../../cli/arguments.ts'
import { formatDateTime, oneLine } from '../../cli/format.ts'
import type { Terminal } from '../../cli/terminal.ts'
import type { NodeClient } from '../../client/client.ts'
import { runningNode } from '../../client/connect.ts'

/** Poll interval while waiting for a device to claim the pairing, in milliseconds. */
const pollIntervalMs = 500

/** How long to wait for mailboxes that are connecting, and for an approved device. */
const waitMs = { mailboxes: 15_000, phone: 5000, computer: 120_000 }

const forComputers =
  'On a new computer, on any network, choose “I already use VIVIM” or run “vivim device add-node” with this link:'
const notForComputers = 'A link for a computer on another network needs a home node with working mailboxes: see “vivim connect”.'
const onlyKnown =
  'This node can pair only existing devices. To authorize new ones, run “vivim account root --warm” with your recovery phrase.'

export const pairCommand = command({
  name: 'pair',
  summary: 'pairs a phone, a browser or another computer with your account',
  options: { server: { type: 'boolean', summary: 'pairs the device with your home server instead of this computer' } },
  examples: [
    ['pair', 'shows a QR code and a pairing code, then asks you to approve the device'],
    ['pair --json', 'starts pairing from a script; confirm it in the app'],
  ],
  more: 'The device shows a fingerprint of its keys. Approve it only if the same fingerprint appears here.',
  async run({ values, context }) {
    const { terminal, signal } = context
    const config = context.config()
    await using node = await runningNode(config, context.account)
    if (!node)
      throw new VivimError(
        'unavailable',
        `No node is running on ${config.dataDirectory}, so no phone can reach it: “vivim serve”.`,
      )
    const via = values.server ? (await node.call('servers.list', {}, signal)).items.find(({ here }) => !here)?.id : undefined
    if (values.server && !via) throw new VivimError('not-found', 'There is no home server. Add one under Settings → Devices.')
    await waitForMailboxes(node, signal)
    const opened = await node.call('pairings.create', { via }, signal)
    const { addresses, certificate } = await node.call('pairings.list', { via }, signal)
    const { computerLink } = opened
    const [address = ''] = addresses
    const link = `${address}${opened.link ?? ''}`
    const { peerUrl } = await node.call('network.status', {}, signal)
    const peerLink = !via && peerUrl && peerUrl + link.slice(link.indexOf('#'))
    if (terminal.json) {
      terminal.printJson({
        pairing: opened.pairing,
        link,
        ...(peerLink ? { peerLink } : {}),
        ...(computerLink ? { computerLink } : {}),
        code: opened.code,
        expiresAt: opened.expiresAt,
        addresses,
      })
      return 0
    }
    const { items } = await node.call('devices.list', {}, signal)
    const mayAdd = items.some(({ current, capabilities }) => current && capabilities.includes('grant'))
    if (!mayAdd) terminal.say(onlyKnown)
    const needsCertificate = certificate && new URL(certificate.page).host === URL.parse(address)?.host
    show({ ...terminal, shown: terminal.shown && mayAdd }, opened, link, needsCertificate ? certificate.page : address)
    if (needsCertificate)
      terminal.say(`A new phone first installs the certificate with this fingerprint: ${certificate.fingerprint}`)
    if (peerLink) terminal.say(`On a computer that can reach this one: vivim device add-node "${peerLink}"`)
    terminal.say(computerLink ? forComputers : notForComputers)
    if (computerLink) terminal.print(computerLink)
    if (!terminal.interactive) {
      terminal.say('Confirm the device in the app, under Settings → Devices.')
      return 0
    }
    let claimed: Pairing
    try {
      claimed = await waitForClaim(node, via, opened.pairing, signal)
    } catch (error) {
      // Invalidate the abandoned pairing code.
      await node.call('pairings.cancel', { pairing: opened.pairing, via }).catch(() => {})
      throw error
    }
    return await decide(terminal, node, via, claimed, signal)
  },
})

function show(terminal: Terminal, { code, expiresAt, link: path }: Pairing, link: string, address: string): void {
  if (terminal.shown) terminal.print(encodeQR(address + (path ?? ''), 'ascii', { ecc: 'low', border: 2 }))
  terminal.print(link)
  if (code) terminal.say(`Without a camera: open ${address} there, choose “Pair this browser”, and type ${showCode(code)}`)
  terminal.say(`Works once, until ${formatDateTime(expiresAt)}.`)
  if (/^https?:\/\/(localhost|127\.|\[::1\])/.test(address))
    terminal.say('The node can be reached from this machine only. “vivim tls setup” opens it to your network.')
}

async function waitForMailboxes(node: NodeClient, signal: AbortSignal): Promise<void> {
  const deadline = AbortSignal.timeout(waitMs.mailboxes)
  while (!deadline.aborted && (await node.call('mail.status', {}, signal)).state === 'connecting') await pause(pollIntervalMs)
}

async function waitForDevice(node: NodeClient, device: { did: string; kind: string }, signal: AbortSignal): Promise<boolean> {
  const limit = canHaveFullAccess(device.kind) ? waitMs.computer : waitMs.phone
  for (const deadline = AbortSignal.timeout(limit); !deadline.aborted; await pause(pollIntervalMs)) {
    const found = (await node.call('devices.list', {}, signal)).items.find(({ did }) => did === device.did)
    if (found?.state === 'revoked') break
    if (found && hasFinishedPairing(found)) return true
  }
  return false
}

async function waitForClaim(node: NodeClient, via: Did | undefined, id: string, signal: AbortSignal): Promise<Pairing> {
  for (;;) {
    const { items } = await node.call('pairings.list', { via }, signal)
    const found = items.find(({ pairing }) => pairing === id)
    if (!found) throw new VivimError('pairing-invalid', 'The pairing expired, or was cancelled or confirmed elsewhere.')
    if (found.device) return found
    await pause(pollIntervalMs, undefined, { signal }).catch(() => {
      throw new VivimError('cancelled')
    })
  }
}

async function decide(
  terminal: Terminal,
  node: NodeClient,
  via: Did | undefined,
  { pairing, device }: Pairing,
  signal: AbortSignal,
): Promise<0 | 1> {
  if (!device) throw new VivimError('internal')
  terminal.say(`\n“${oneLine(device.name)}” wants to pair. It must show this fingerprint: ${terminal.bold(device.fingerprint)}`)
  if (canHaveFullAccess(device.kind)) terminal.say('It gets your whole library, including what is private.')
  const answer = await terminal.ask('Does the fingerprint match? [y/N] ', signal)
  if (!/^y(es)?$/i.test(answer.trim())) {
    await node.call('pairings.cancel', { pairing, via }, signal).catch(ignoreErrors('not-found'))
    terminal.say('Rejected. No device was paired.')
    return 1
  }
  let full = false
  if (canHaveFullAccess(device.kind)) {
    terminal.say('This device is a node: it stores and edits the library. It can also authorize and revoke devices,')
    terminal.say('so that phones can pair with it. Allow this only if it is as secure as this machine.')
    full = /^y(es)?$/i.test((await terminal.ask('Allow it to authorize devices? [y/N] ', signal)).trim())
  }
  const { device: made } = await node.call('pairings.confirm', { pairing, fingerprint: device.fingerprint, full, via }, signal)
  const name = `“${oneLine(made.name)}”`
  terminal.say(`Approved. Waiting for ${name} to finish …`)
  const hasFinished = await waitForDevice(node, made, signal)
  terminal.say(hasFinished ? `${name} is one of your devices now.` : `${name} has not finished yet. See “vivim device list”.`)
  return 0
}
