/** The built `vivim serve` in a role without an account. */
import type { Machine } from './machine.ts'

export interface ServedRole {
  readonly url: string
  /** The relay's multiaddrs. */
  readonly addresses: readonly string[]
  /** Everything that it printed, apart from the document with its own addresses. */
  output(): string
}

/** It runs until the machine is disposed of. */
export function serveRole(machine: Machine, roles: string, options: readonly string[] = []): Promise<ServedRole> {
  const child = machine.start(['serve', '--role', roles, '--port', '0', '--json', ...options])
  let stdout = ''
  let stderr = ''
  let ready = false
  return new Promise((resolve, reject) => {
    child.stderr?.setEncoding('utf8').on('data', (text: string) => (stderr += text))
    child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      stdout += text
      if (ready || !stdout.endsWith('}\n')) return
      ready = true
      resolve({ addresses: [], ...JSON.parse(stdout), output: () => stdout + stderr })
      stdout = ''
    })
    child.once('close', (code) => reject(new Error(`It ended with ${code} before it was ready:\n${stdout}${stderr}`)))
  })
}
