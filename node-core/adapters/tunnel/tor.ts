/** An onion service on a Tor process of the node's own. The same process carries outbound requests. */
import { readFileSync } from 'node:fs'
import { appendFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { TunnelProvider } from '../../ports/tunnel.ts'
import { makeFolder } from '../durable-file.ts'
import type { Proxies } from '../web/proxies.ts'
import { runProgram } from './program.ts'

/** `directory` holds Tor's state, the service's key, and a `torrc` that the user may edit, for example to add bridges. */
export const torProvider =
  (directory: string, proxies: Proxies): TunnelProvider =>
  async ({ endpoint, signal, connected }) => {
    const [torrc, service] = [join(directory, 'torrc'), join(directory, 'service')]
    await makeFolder(directory)
    await appendFile(torrc, '', { mode: 0o600 })
    const options = {
      DataDirectory: join(directory, 'state'),
      SocksPort: '127.0.0.1:auto',
      ClientOnly: '1',
      RunAsDaemon: '0',
      Log: 'notice stdout',
      HiddenServiceDir: service,
      HiddenServicePort: `80 127.0.0.1:${endpoint.port}`,
    }
    const args = Object.entries(options).flatMap(([name, value]) => [`--${name}`, value])
    try {
      await runProgram(
        {
          name: 'tor',
          // The system's defaults are for its own service, and would change the user and the directories.
          args: ['--defaults-torrc', torrc, '-f', torrc, ...args],
          install: 'Run “apt install tor” or “brew install tor”. On Windows, put the Tor Expert Bundle on the PATH.',
          onLine(line) {
            const [, port] = /Socks listener listening on port (\d+)/.exec(line) ?? []
            if (port) proxies.setOwn('tor', Number(port))
            if (line.includes('Bootstrapped 100%')) connected(`http://${readFileSync(join(service, 'hostname'), 'utf8').trim()}`)
            // After a warning that gives the cause, the final error only refers to it.
            return !/\[(notice|info|debug)\]|see warnings above/.test(line)
          },
          advice: () => `Check the settings in ${torrc}, and that your Tor is up to date.`,
        },
        signal,
      )
    } finally {
      proxies.setOwn('tor', undefined)
    }
  }
