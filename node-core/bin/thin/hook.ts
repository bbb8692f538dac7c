/** `vivim recall --hook`: prints the brief for an agent that starts. A failure is printed and recorded for `status`, and never stops the agent. */

import { existsSync, mkdirSync, rmSync, writeFileSync, writeSync } from 'node:fs'
import { dirname } from 'node:path'
import { storeFiles } from '../../adapters/storage-sqlite/files.ts'
import { attempt } from '../../contract/attempt.ts'
import { catalogue, isVivimError } from '../../contract/errors.ts'
import { standardInput } from '../cli/standard-input.ts'
import { knownFolder } from '../cli/working-folder.ts'
import { type Place, signalFiles } from '../client/place.ts'
import { reachNode, repeatIfLost } from '../client/start.ts'
import { type CommandReply, commandRequest, forward, printReply } from './forward.ts'
import { BRIEF_DEADLINE_MS, failureOutput } from './hook-output.ts'
import { hasStore, isCluster, usesSystemKeychain } from './settings.ts'

async function readInput(): Promise<Record<string, unknown>> {
  const stream = standardInput()
  let text = ''
  if (!stream.isTTY) for await (const chunk of stream.setEncoding('utf8')) text += chunk
  // On Windows, Cursor's input starts with one or two byte order marks, which `trim` removes.
  return { ...attempt(() => JSON.parse(text.trim())) }
}

async function askNode(place: Place, args: readonly string[], input: object, signal: AbortSignal): Promise<CommandReply> {
  const request = commandRequest(place, args, JSON.stringify({ cwd: knownFolder(), ...input }))
  const reply = !isCluster(place) && (await repeatIfLost(async () => forward(await reachNode(place, signal), request, signal)))
  return reply || (await (await import('../cli/run.ts')).runRequest(request, place.programFolder, signal))
}

function reasonOf(error: unknown): string {
  // The usual advice names an option, which nobody can give to a hook.
  if (isVivimError(error, 'passphrase-needed')) return `${catalogue[error.code].title} Run “vivim start” in a terminal.`
  if (isVivimError(error, 'conflict') && error.detail) return error.detail
  return error instanceof Error ? error.message : String(error)
}

export async function runHook(place: Place, args: readonly string[], client: string, signal: AbortSignal): Promise<number> {
  if (!hasStore(place) && !isCluster(place)) return 0
  const { briefFailure } = signalFiles(place.dataDirectory)
  function record(reason: string): void {
    attempt(() => writeSync(1, `${failureOutput(client, reason)}\n`))
    attempt(() => mkdirSync(dirname(briefFailure), { mode: 0o700 }))
    attempt(() => writeFileSync(briefFailure, reason.slice(0, 500), { mode: 0o600 }))
  }
  const deadline = setTimeout(() => {
    const hint =
      usesSystemKeychain(place) && !existsSync(storeFiles(place.dataDirectory).running) ? ' The keychain may be locked.' : ''
    record(`The node did not answer within ${BRIEF_DEADLINE_MS / 1000} seconds.${hint}`)
    process.exit(0)
  }, BRIEF_DEADLINE_MS - performance.now())
  try {
    const input = await readInput()
    // Cursor also runs Claude Code's hooks, and has its own.
    if (client !== 'cursor' && input['cursor_version']) return 0
    const reply = await askNode(place, args, input, signal)
    if (reply.code === 1) throw new Error(reply.writes.map(([, text]) => text.replace(/^vivim: /, '')).join(''))
    if (reply.code === 0) attempt(() => rmSync(briefFailure, { force: true }))
    return printReply(reply)
  } catch (error) {
    record(reasonOf(error))
    return 0
  } finally {
    clearTimeout(deadline)
  }
}
