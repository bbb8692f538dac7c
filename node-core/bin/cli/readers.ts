/** Says which assistants and tokens can read the library. */
import { existsSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { ignoreErrors } from '../../contract/errors.ts'
import { namesByReach, type Reach, type Reader, readersOf } from '../../contract/library/readers.ts'
import type { NodeClient } from '../client/client.ts'
import { signalFiles } from '../client/place.ts'
import { oneLine } from './format.ts'
import type { Terminal } from './terminal.ts'

const reachTexts: Readonly<Record<Reach, string>> = {
  all: 'everything that is not private, including web chats',
  sessions: 'coding sessions, but not web chats',
  limited: 'only certain tags or projects',
}

export async function listReaders(node: NodeClient, signal: AbortSignal): Promise<Reader[]> {
  // A hosted account has no agent programs.
  const programs = await node.call('agents.list', {}, signal).catch(ignoreErrors('forbidden'))
  const tokens = await node.call('tokens.list', {}, signal)
  return readersOf(programs ?? {}, tokens.items, Date.now())
}

export const describeReaders = (readers: readonly Reader[]): string[] =>
  namesByReach(readers).map(
    ([reach, names]) =>
      `${new Intl.ListFormat('en-GB').format(names.map((name) => oneLine(name)))} can read ${reachTexts[reach]}.`,
  )

/** Names those that read everything although nobody chose that. If it fails, the command goes on, and the next one tries again. */
export async function sayUnchosenReadersOnce(
  { terminal, signal, dataDirectory }: { terminal: Terminal; signal: AbortSignal; dataDirectory: string },
  node: NodeClient,
): Promise<void> {
  const { saidReaders } = signalFiles(dataDirectory)
  if (existsSync(saidReaders)) return
  const readers = await listReaders(node, signal).catch(() => undefined)
  if (!readers) return
  const [sentence] = describeReaders(readers.filter(({ isChosen, isLimited }) => !isChosen && !isLimited))
  if (sentence) terminal.say(`${sentence} “vivim setup --reads sessions” limits agents to your coding sessions.`)
  await writeFile(saidReaders, '').catch(() => undefined)
}
