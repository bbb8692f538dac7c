/** Runs agentsview on a generated home folder. Its server downloads prices, so the caller must be in a network namespace. */
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { diskBytes, type Follower, runCommand } from './following.ts'
import { ended } from './served.ts'

const PORT = '8099'

/** `program` is the executable itself, not the Python script that starts it. */
export function agentsview(program: string, home: string, folder: string) {
  const data = join(folder, 'agentsview')
  const env = {
    HOME: home,
    PATH: process.env['PATH'],
    AGENTSVIEW_DATA_DIR: data,
    AGENTSVIEW_TELEMETRY_ENABLED: '0',
    AGENTSVIEW_DISABLE_UPDATE_CHECK: '1',
  }
  async function finds(word: string): Promise<boolean> {
    const response = await fetch(`http://127.0.0.1:${PORT}/api/v1/search?q=${word}`).catch(() => undefined)
    return (await response?.text())?.includes('"session_id"') ?? false
  }
  return {
    importAll: async () => ({
      ...(await runCommand(program, ['sync'], { ...env, AGENTSVIEW_NO_DAEMON: '1' })),
      disk: diskBytes(data),
    }),
    async serve(): Promise<Follower & AsyncDisposable> {
      const child = spawn(program, ['serve', '--no-browser', '--no-update-check', '--port', PORT], { env, stdio: 'ignore' })
      while (!(await finds('test'))) {
        if (child.exitCode !== null) throw new Error(`agentsview ended with ${child.exitCode}.`)
        await setTimeout(250)
      }
      return {
        pid: child.pid ?? 0,
        finds,
        search: (word) => runCommand(program, ['session', 'search', '--fts', word], env),
        [Symbol.asyncDispose]: () => ended(child),
      }
    },
  }
}
