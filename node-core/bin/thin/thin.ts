/**
 * The commands that agents and scripts run all day, as thin clients of the node. Loading the schemas alone takes longer than a
 * search, so nothing that this folder imports statically may load them. Any other line, and any mistake, is left to `cli/run.ts`.
 */
import { existsSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { ignoreErrors } from '../../contract/errors.ts'
import { placeOf, signalFiles } from '../client/place.ts'
import { commandRequest, forward, forwardingOf, printReply } from './forward.ts'
import { connectToNode } from './request.ts'

const text = { type: 'string' } as const
const options = { 'data': text, 'passphrase-file': text, 'account': text, 'hook': text } as const

/** Returns the exit code, or undefined if the line needs the whole command. */
export async function runThin(line: readonly string[], folder: string, signal: AbortSignal): Promise<number | undefined> {
  const { values, tokens } = parseArgs({ args: [...line], options, strict: false, tokens: true })
  const first = tokens.find((token) => token.kind === 'positional')
  const isValid = Object.keys(options).every((name) => values[name] !== true && values[name] !== '')
  if (!first || !isValid || values['help'] || values['h']) return undefined
  const given = values as Partial<Record<keyof typeof options, string>>
  const place = placeOf(given, folder, process.env)
  const args = [first.value, ...line.toSpliced(first.index, 1)]
  if (first.value === 'mcp') return await (await import('./mcp.ts')).runThinMcp(place, args, signal)
  if (first.value === 'recall')
    return given.hook === undefined ? undefined : await (await import('./hook.ts')).runHook(place, args, given.hook, signal)
  const forwarding = forwardingOf(args)
  const { isTTY, columns = 100 } = process.stdout
  // Do not forward until the user has been told which programs read the library. Only the full program prints that notice.
  if (!forwarding || (forwarding === 'once' && isTTY && !existsSync(signalFiles(place.dataDirectory).saidReaders)))
    return undefined

  // The whole command reports a failure.
  const node = await connectToNode(place).catch(ignoreErrors())
  if (!node) return undefined
  const request = { ...commandRequest(place, args), ...(isTTY && { columns }) }
  try {
    const reply = await forward(node, request, signal)
    return reply && printReply(reply)
  } catch (error) {
    if (forwarding === 'repeatable') return undefined
    // The node may have run the command, so running it here could send a reply twice.
    const say = (line: string): void => void process.stderr.write(`${line}\n`)
    return (await import('../cli/outcome.ts')).fail(error, { say, json: values['json'] === true })
  }
}
