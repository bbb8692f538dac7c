/** `vivim device servers` and `vivim device authorize-server`. */
import type { HomeServer } from '../../../contract/api/servers.ts'
import { ignoreErrors, toProblem, VivimError } from '../../../contract/errors.ts'
import { command } from '../../cli/arguments.ts'
import { formatDateTime, oneLine } from '../../cli/format.ts'
import type { Terminal } from '../../cli/terminal.ts'
import type { NodeClient } from '../../client/client.ts'
import { runningNode } from '../../client/connect.ts'

const refusal = ({ name, address }: HomeServer): string =>
  `Friends refuse your home server “${oneLine(name)}” at ${address}, because the computer that added it is revoked.`
const namesOn = ({ people }: HomeServer): string => people.map(({ id, name }) => oneLine(name ?? id)).join(', ')
const remedy = ({ id }: HomeServer): string => `If it is yours, run “vivim device authorize-server ${id}” while VIVIM runs.`
const outcome = (former: string, isRevoked: boolean): string =>
  `The server is authorized, with a new key.${isRevoked ? '' : ` Remove its former key with “vivim device revoke ${former} --not-lost”.`}`

/** Call it before revoking a device, which may be a home server. */
export async function warnOfHousehold(terminal: Terminal, node: NodeClient, device: string, signal: AbortSignal): Promise<void> {
  const { items = [] } = (await node.call('servers.list', {}, signal).catch(ignoreErrors())) ?? {}
  const server = items.find(({ id, people }) => id === device && people.length > 0)
  if (server)
    terminal.say(
      `This server also holds the accounts of ${namesOn(server)}, and may be their only copy. Before you delete its data, let each person move to a computer of their own.`,
    )
}

/** Follows a revocation, which has succeeded whatever happens here. */
export async function offerToAuthorize(
  terminal: Terminal,
  node: NodeClient,
  phrase: string | undefined,
  signal: AbortSignal,
): Promise<void> {
  const { items = [] } = (await node.call('servers.list', {}, signal).catch(ignoreErrors())) ?? {}
  for (const server of items.filter(({ needsAuthorization, here }) => needsAuthorization && !here)) {
    terminal.say(refusal(server))
    const mayAsk = terminal.interactive && node.remote
    if (!mayAsk || !/^y(es)?$/i.test((await terminal.ask('Is it yours? Authorize it again? [y/N] ', signal)).trim())) {
      terminal.say(remedy(server))
      continue
    }
    try {
      const { formerRevoked } = await node.call('servers.authorize', { device: server.id }, signal)
      if (!formerRevoked && phrase) await node.call('delta-chat.revoke-device', { device: server.id, phrase }, signal)
      terminal.say(outcome(server.id, formerRevoked || phrase !== undefined))
    } catch (error) {
      const { title, detail } = toProblem(error)
      terminal.say(`${detail ?? title} ${remedy(server)}`)
    }
  }
}

const list = command({
  name: 'device servers',
  summary: 'shows your home servers and their problems',
  examples: [['device servers', 'with the version, last sync and last backup of each']],
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    const { items, next } = await node.call('servers.list', {}, signal)
    const when = (time: number | null): string => (time === null ? 'never' : formatDateTime(time))
    if (terminal.json) terminal.printJson({ items, next })
    else if (items.length === 0) terminal.say('There is no home server. Add one under Settings → Devices.')
    else
      for (const server of items) {
        const { name, address, version, lastSynced, lastBackup } = server
        terminal.print(
          `${oneLine(name)}  ${address}  ${oneLine(version)}  synced ${when(lastSynced)}  backup ${when(lastBackup)}`,
        )
        if (server.missing) terminal.print(`  Still to copy: ${server.missing}`)
        if (server.web)
          terminal.print(`  Web address: ${oneLine(server.web.url)} (${server.web.level}, ${server.web.reachability})`)
        if (server.people.length > 0) terminal.print(`  Other accounts: ${namesOn(server)}`)
        for (const { text } of server.problems) terminal.print(`  ${oneLine(text)}`)
        if (server.needsAuthorization) terminal.print(`  ${refusal(server)} ${remedy(server)}`)
      }
    return 0
  },
})

const authorize = command({
  name: 'device authorize-server',
  summary: 'authorizes a home server again after you revoked the computer that added it',
  words: 'DEVICE',
  least: 1,
  examples: [['device authorize-server "Home server"', 'by its name or its DID']],
  async run({ words: [text = ''], context: { terminal, signal, config, account } }) {
    await using node = await runningNode(config(), account)
    if (!node) throw new VivimError('unavailable', 'No node is running. “vivim serve” starts one.')
    const { items } = await node.call('servers.list', {}, signal)
    const [server, other] = items.filter(({ id, name }) => id === text || name === text)
    if (!server) throw new VivimError('not-found', '“vivim device servers” shows your home servers.')
    if (other) throw new VivimError('bad-request', 'Several servers have that name: give the DID.')
    const result = await node.call('servers.authorize', { device: server.id }, signal)
    terminal.report(result, outcome(server.id, result.formerRevoked))
    return 0
  },
})

export const serverCommands = [list, authorize]
