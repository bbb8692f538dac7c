/** `vivim tls`: enables LAN access over TLS with a local certificate authority. */

import { VivimError } from '../../../contract/errors.ts'
import { command } from '../../cli/arguments.ts'
import type { Terminal } from '../../cli/terminal.ts'
import type { NodeClient } from '../../client/client.ts'
import { runningNode } from '../../client/connect.ts'
import { closeToNetwork, openToNetwork, refuseCustomCertificate, refuseOverriddenSettings } from '../../lan-access.ts'

const setup = command({
  name: 'tls setup',
  summary: 'enables encrypted access from phones on your local network',
  options: { yes: { type: 'boolean', summary: 'skips the confirmation prompt' } },
  examples: [['tls setup', 'guides you through the setup']],
  more:
    'The node creates a local certificate authority: a root certificate whose key stays in the keychain, and which is valid for ' +
    'private addresses and .local names only. Each phone installs it once, from a page that the node serves.',
  async run({ values, context }) {
    const { terminal, signal } = context
    refuseCustomCertificate(context.config())
    refuseOverriddenSettings(context.place.environment, context.config())
    if (!values.yes) {
      if (!terminal.interactive) throw new VivimError('bad-request', 'Use --yes to confirm without a terminal.')
      terminal.say('Your node will listen on all network interfaces and require TLS from other machines.')
      terminal.say('It makes a certificate authority for private addresses; a phone installs its root once.')
      const answer = await terminal.ask('Continue? [y/N] ', signal)
      if (!/^y(es)?$/i.test(answer.trim())) throw new VivimError('cancelled', 'Nothing was changed.')
    }
    await openToNetwork(context.config())
    await using node = await runningNode(context.config(), context.account)
    const found = node && (await fetchTlsStatus(node, signal))
    if (found?.certificate) return show(terminal, found)
    terminal.report(
      { addresses: [], certificate: null },
      `Saved. ${node ? 'Restart the node' : 'Start the node'}, then run “vivim tls status” for the address to open on your phone.`,
    )
    return 0
  },
})

const status = command({
  name: 'tls status',
  summary: 'shows the node’s addresses and the fingerprint of its root certificate',
  examples: [['tls status', 'to compare with what a phone shows']],
  async run({ context }) {
    const { terminal, signal } = context
    await using node = await runningNode(context.config(), context.account)
    if (!node) throw new VivimError('unavailable', 'No node is running. “vivim serve” starts one.')
    return show(terminal, await fetchTlsStatus(node, signal))
  },
})

const off = command({
  name: 'tls off',
  summary: 'disables local network access from the next start',
  examples: [['tls off', 'allows access from this machine only']],
  async run({ context: { terminal, dataDirectory } }) {
    await closeToNetwork(dataDirectory)
    terminal.report(
      {},
      'Saved. The change takes effect at the node’s next start. Phones keep the root certificate until you remove it there.',
    )
    return 0
  },
})

interface TlsStatus {
  readonly addresses: readonly string[]
  readonly certificate: { readonly page: string; readonly fingerprint: string } | null
}
async function fetchTlsStatus(node: NodeClient, signal: AbortSignal): Promise<TlsStatus> {
  const { addresses, certificate } = await node.call('pairings.list', {}, signal)
  return { addresses, certificate }
}

function show(terminal: Terminal, { addresses, certificate }: TlsStatus): 0 {
  if (terminal.json) {
    terminal.printJson({ addresses, certificate })
    return 0
  }
  for (const address of addresses) terminal.print(address)
  if (certificate) {
    terminal.say(`\n1. On the phone open ${certificate.page} and install the certificate. Its SHA-256 must be`)
    terminal.print(certificate.fingerprint)
    terminal.say('2. Run “vivim pair” to pair the phone.')
  } else terminal.say('The node has no local certificate authority; “vivim tls setup” makes one.')
  return 0
}

export const tlsCommands = [setup, status, off]
