/** An empty home folder, for tests that edit agents' settings in their own process. */
import { globSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join, sep } from 'node:path'
import type { AgentHost } from '../../../node-core/assistants/host.ts'
import { agentFolders } from '../../../node-core/config/agent-folders.ts'
import { testFolder } from '../cleanup.ts'

export function agentHome(name = '') {
  const home = join(testFolder(), name)
  const host: AgentHost = {
    agentFolders: agentFolders({ HOME: home }, 'linux'),
    cliCommand: ['/opt/my app/vivim'],
    dataDirectory: '/data',
    platform: 'linux',
    version: '1.0.0',
  }
  function put(name: string, content: string, mode = 0o644): string {
    const path = join(home, name)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, content, { mode })
    return path
  }
  const read = (name: string): string => readFileSync(join(home, name), 'utf8')
  const files = (): Record<string, string> =>
    Object.fromEntries(
      globSync(['**', '.*', '.*/**'], { cwd: home }).flatMap((name) =>
        statSync(join(home, name)).isFile() ? [[name.replaceAll(sep, '/'), read(name)]] : [],
      ),
    )
  return { home, host, put, read, files }
}
