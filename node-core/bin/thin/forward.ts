/** Has the running node run a command line, since it has the code loaded. `cli/endpoint.ts` is the other side. */
import type { Environment } from '../../config/folders.ts'
import { isVivimError } from '../../contract/errors.ts'
import { findVersion } from '../cli/installed.ts'
import { nodeEnvironment, type Place } from '../client/place.ts'
import { type Connection, send } from './request.ts'

export const COMMANDS_PATH = '/commands'
/** Commands that only read. Any running node may run them, and the client may repeat them. */
const readingCommands = ['search', 'list', 'show', 'recall', 'status']
/** Commands that may write, and so must run only once. A name includes its subcommands. */
const callingCommands = [
  ...['feed', 'reply', 'like', 'reshare', 'notifications', 'tag', 'untag', 'note'],
  ...['share list', 'circle list', 'message chats', 'message list', 'message send'],
]
/** Arguments that make a command read the client's input or files, or ask a question. The client runs such a command itself. */
const needsClient = /^(?:-$|--(?:file|share)(?:=|$))/

/** How a node may run a command line that starts with the command's name. Undefined if only the client can. */
export function forwardingOf(args: readonly string[]): 'repeatable' | 'once' | undefined {
  const isNamed = (name: string): boolean => name.split(' ').every((word, at) => word === args[at])
  if (readingCommands.some(isNamed)) return 'repeatable'
  return callingCommands.some(isNamed) && !args.some((arg) => needsClient.test(arg)) ? 'once' : undefined
}

export interface CommandRequest {
  readonly version: string
  readonly args: readonly string[]
  readonly environment: Environment
  readonly input: string
  /** Set if the output goes to a terminal. */
  readonly columns?: number | undefined
}
export interface CommandReply {
  readonly code: number
  /** In the order of writing. */
  readonly writes: readonly (readonly ['stdout' | 'stderr', string])[]
}

export const commandRequest = (place: Place, args: readonly string[], input = ''): CommandRequest => ({
  version: findVersion(place.programFolder),
  args,
  environment: nodeEnvironment(place.environment),
  input,
})

/** Undefined if the node leaves the command to this process, as a cluster or another version does. Error: `unavailable`. */
export async function forward(node: Connection, body: CommandRequest, signal: AbortSignal): Promise<CommandReply | undefined> {
  try {
    return JSON.parse(await send(node, { path: COMMANDS_PATH, body, signal }))
  } catch (error) {
    if (isVivimError(error, 'unavailable', 'cancelled')) throw error
    return undefined
  }
}

export function printReply({ code, writes }: CommandReply): number {
  for (const [stream, text] of writes) process[stream].write(text)
  return code
}
