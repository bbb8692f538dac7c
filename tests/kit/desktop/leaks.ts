/** Searches for leaked secrets of the desktop app. */
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { LaunchedApp } from '../../electron/launched.ts'

/** Every encoding in which the bytes could have been written. */
const forms = (secret: Uint8Array): Buffer[] => {
  const bytes = Buffer.from(secret)
  return [bytes, ...(['hex', 'base64', 'base64url'] as const).map((form) => Buffer.from(bytes.toString(form)))]
}
/** Finds secrets in processes' arguments and environment, in their output, and in files. */
export async function findLeaks(app: LaunchedApp, secrets: readonly Uint8Array[]): Promise<string[]> {
  const places = new Map<string, Buffer>([['output', Buffer.from(app.output())]])
  for (const name of readdirSync(app.folder, { recursive: true, encoding: 'utf8' })) {
    const path = join(app.folder, name)
    if (statSync(path, { throwIfNoEntry: false })?.isFile()) places.set(name, readFileSync(path))
  }
  const pid = await app.nodePid()
  for (const one of pid && process.platform === 'linux' ? [pid, parentOf(pid)] : [])
    for (const what of ['cmdline', 'environ']) places.set(`${one} ${what}`, readFileSync(`/proc/${one}/${what}`))
  return [...places]
    .filter(([, text]) => secrets.some((one) => forms(one).some((form) => text.includes(form))))
    .map(([name]) => name)
}
const parentOf = (pid: number): number => Number(/^PPid:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1])
