/** `vivim relay setup`: connects a node to the relay and the TURN server that run beside it. */
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { makeFolder, replaceFile } from '../../../adapters/durable-file.ts'
import { changeSettings } from '../../../config/change-settings.ts'
import { readConfig } from '../../../config/config.ts'
import { VivimError } from '../../../contract/errors.ts'
import { announceAddress, targetOf } from '../../../contract/multiaddr.ts'
import { peerIdOf } from '../../../crypto/peer-id.ts'
import { command } from '../../cli/arguments.ts'
import { parseArgument, textThat, validators } from '../../cli/values/validators.ts'
import { repeatable } from './serve-network.ts'

const relayAddress = textThat(
  'a multiaddr, like /dns/vivim.example.org/tcp/4748',
  (text) => announceAddress.safeParse(text).success,
)

export const relaySetupCommand = command({
  name: 'relay setup',
  summary: 'connects this node to the relay and the TURN server on the same machine',
  words: 'ADDRESS RELAY-DIR TURN-DIR',
  least: 3,
  most: 3,
  options: { 'relay-allow': repeatable('relayAllow', 'PEER', 'another peer id that the relay serves') },
  examples: [['relay setup /dns/vivim.example.org/tcp/4748 /srv/relay /srv/turn', 'as the Compose file’s “setup” service does']],
  more:
    'ADDRESS is the relay’s public address, and RELAY-DIR its data directory. The node starts to use the relay, and the relay ' +
    'serves only the node and the peers that you add. TURN-DIR gets the secret twice: “secret” for VIVIM_TURN_SECRET_FILE, and ' +
    '“turnserver.conf” for coturn. Running it again keeps the secret and the members.',
  async run({ words: [given = '', relayDirectory = '', turnDirectory = ''], values, context }) {
    const address = parseArgument('ADDRESS', relayAddress, given)
    const relayConfig = readConfig({ data: parseArgument('RELAY-DIR', validators.directory, relayDirectory) }, {})
    const turn = resolve(parseArgument('TURN-DIR', validators.directory, turnDirectory))
    const { databaseUrl, dataDirectory, relays } = context.config()
    if (databaseUrl !== undefined) throw new VivimError('bad-request', 'A cluster cannot use a relay.')
    await using node = await context.read()
    const { peerId } = await node.call('network.status', {}, context.signal)
    const { openRelayKey } = await import('../../../app/network/relay.ts')
    const relayId = peerIdOf((await openRelayKey(relayConfig)).did)

    const relay = `${address}/p2p/${relayId}`
    // Either the address or the key may have changed since the last time.
    const others = relays.filter((one) => targetOf(one).id !== relayId && !one.startsWith(`${address}/`))
    await changeSettings(dataDirectory, { network: 'internet', relays: [relay, ...others] })
    const members = [...new Set([...relayConfig.relayAllow, peerId, ...values['relay-allow']])]
    await changeSettings(relayConfig.dataDirectory, { relayAllow: members })
    await writeTurnSecret(turn)

    const lines = [`The relay at ${relay} serves only:`, ...members.map((id) => `  ${id}${id === peerId ? ' (this node)' : ''}`)]
    context.terminal.report({ relay, members }, [...lines, 'Start or restart the node, the relay and coturn.'].join('\n'))
    return 0
  },
})

/** coturn reads a secret only from its configuration file, or from its command line, which other users can read. */
async function writeTurnSecret(directory: string): Promise<void> {
  const file = join(directory, 'secret')
  await makeFolder(directory)
  if (!existsSync(file)) await replaceFile(file, Buffer.from(randomBytes(32).toString('hex')))
  const secret = (await readFile(file, 'utf8')).trim()
  await replaceFile(join(directory, 'turnserver.conf'), Buffer.from(`static-auth-secret=${secret}\n`))
}
