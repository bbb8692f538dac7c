/**
 * The commands that run from the app's executable, such as an agent's MCP server. The macOS updater waits until all have ended,
 * and the Windows installer kills them. Each has a file that is named after its process, and ends when that file is removed.
 */
import { existsSync, mkdirSync, readdirSync, rmSync, watch, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { attempt } from '../../node-core/contract/attempt.ts'

const folderIn = (profile: string): string => join(profile, 'commands')

/** Lists this process until it exits. A command also works where the profile cannot be written. */
export function registerCommand(profile: string, end: () => void): void {
  const file = join(folderIn(profile), String(process.pid))
  attempt(() => {
    mkdirSync(folderIn(profile), { recursive: true })
    writeFileSync(file, '')
    process.once('exit', () => rmSync(file, { force: true }))
    watch(folderIn(profile), { persistent: false }, () => existsSync(file) || end()).on('error', () => undefined)
  })
}

/** Removes the files of commands that were killed, and counts the others. */
export function countCommands(profile: string): number {
  const names = attempt(() => readdirSync(folderIn(profile))) ?? []
  const ended = names.filter((name) => !attempt(() => process.kill(Number(name), 0)))
  for (const name of ended) rmSync(join(folderIn(profile), name), { force: true })
  return names.length - ended.length
}

/** Signals no process, because a listed number may belong to another program by now. */
export function endCommands(profile: string): void {
  for (const name of attempt(() => readdirSync(folderIn(profile))) ?? []) rmSync(join(folderIn(profile), name), { force: true })
}
