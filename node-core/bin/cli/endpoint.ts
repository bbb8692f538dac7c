/** Runs the command lines of thin clients in the node. Only the local socket serves this, whose callers have every right. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { Readable, Writable } from 'node:stream'
import { z } from 'zod'
import type { LocalEndpoint } from '../../app/local-endpoint.ts'
import { attempt } from '../../contract/attempt.ts'
import { toProblem, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { OFFLINE_HEADER } from '../../http/listeners/local.ts'
import { readAtMost } from '../../util/bytes.ts'
import type { InputOf } from '../client/client.ts'
import { type InProcessNode, inProcessClient } from '../client/in-process.ts'
import { COMMANDS_PATH, type CommandReply, type CommandRequest, forwardingOf } from '../thin/forward.ts'
import { PROJECTS_PATH, TOOL_CALLS_PATH } from '../thin/mcp-calls.ts'
import type { Streams } from './terminal.ts'

const MAX_REQUEST_BYTES = 1 << 20
/** If a repeatable command's output is longer, the client runs the command itself and prints the output page by page. */
const MAX_OUTPUT_CHARACTERS = 1 << 22

const commandRequest = z.object({
  version: z.string(),
  args: z.array(z.string()),
  environment: z.record(z.string(), z.string()),
  input: z.string(),
  columns: z.int().min(0).optional(),
})

/** The client's surroundings, which a command line uses instead of this process's. */
export interface Surroundings {
  readonly streams: Streams
  readonly environment: CommandRequest['environment']
  /** The node in which it runs, if any. */
  readonly host?: Host | undefined
}
export interface Host extends Pick<InProcessNode, 'dispatch'> {
  readonly dataDirectory: string
  /** Whether it runs without the network. */
  readonly isOffline: boolean
}
type Run = (args: readonly string[], signal: AbortSignal, surroundings: Surroundings) => Promise<number>

/** Runs a command line, and collects its output. Error: `too-large`. */
export async function runCollected(
  run: Run,
  { args, environment, input, columns }: CommandRequest,
  signal: AbortSignal,
  host?: Host,
): Promise<CommandReply> {
  const writes: ['stdout' | 'stderr', string][] = []
  const full = new AbortController()
  const most = forwardingOf(args) === 'once' ? Infinity : MAX_OUTPUT_CHARACTERS
  let size = 0
  const collector = (name: 'stdout' | 'stderr'): Writable =>
    new Writable({
      decodeStrings: false,
      write(text: string, _encoding, done) {
        size += text.length
        const last = writes.at(-1)
        if (size > most) full.abort()
        else if (last?.[0] === name) last[1] += text
        else writes.push([name, text])
        done()
      },
    })
  const output = Object.assign(collector('stdout'), columns !== undefined && { isTTY: true, columns })
  const streams = { input: Readable.from([input]), output, errors: collector('stderr') }
  const code = await run(args, AbortSignal.any([signal, full.signal]), { streams, environment, host })
  if (full.signal.aborted) throw new VivimError('too-large')
  return { code, writes }
}

export function commandEndpoint(run: Run): LocalEndpoint {
  return (request, response, { dispatch, config: { version, dataDirectory }, isClosing }) => {
    if (request.url !== COMMANDS_PATH || request.method !== 'POST') return false
    void answer(request, response, async (body, signal) => {
      const asked = commandRequest.parse(body)
      // Dates are read and printed in the process's time zone.
      if (asked.version !== version || (asked.args[0] !== 'recall' && asked.environment['TZ'] !== process.env['TZ']))
        throw new VivimError('conflict')
      const isOffline = response.hasHeader(OFFLINE_HEADER)
      // This node runs without the network, which the command may need. Only the client can decide whether to use this node.
      if (forwardingOf(asked.args) === 'once' && isOffline) throw new VivimError('conflict')
      const reply = await runCollected(run, asked, signal, { dispatch, dataDirectory, isOffline })
      if (reply.code !== 0 && isClosing()) throw new VivimError('unavailable')
      return reply
    })
    return true
  }
}

/** Answers `vivim mcp` as the API's routes do, so that the node need not load the HTTP server for it. */
export const mcpEndpoint: LocalEndpoint = (request, response, { dispatch, isClosing, hasHttp }) => {
  const { url, method, headers } = request
  const isToolCall = url === TOOL_CALLS_PATH && method === 'POST'
  // A token limits its caller, which only the API checks.
  if (hasHttp() || headers.authorization !== undefined || !(isToolCall || (url === PROJECTS_PATH && method === 'GET')))
    return false
  // The client looks the account up, and the node validates the call.
  const node = inProcessClient({ dispatch, close: async () => {} }, headers['vivim-account'] as Did | undefined)
  void answer(request, response, (body, signal) =>
    (isToolCall
      ? node.call('assistant.call', body as InputOf<'assistant.call'>, signal)
      : node.call('projects.list', { private: false }, signal)
    ).catch((error: unknown) => {
      throw isClosing() ? new VivimError('unavailable') : error
    }),
  )
  return true
}

async function answer(
  request: IncomingMessage,
  response: ServerResponse,
  work: (body: unknown, signal: AbortSignal) => Promise<object>,
): Promise<void> {
  const gone = new AbortController()
  response.once('close', () => gone.abort(new VivimError('cancelled')))
  function reply(status: number, value: object): void {
    const body = Buffer.from(JSON.stringify(value))
    response.writeHead(status, { 'content-type': 'application/json', 'content-length': body.length }).end(body)
  }
  try {
    const body = await readAtMost(request, MAX_REQUEST_BYTES, () => new VivimError('too-large'))
    reply(200, await work(attempt(() => JSON.parse(body.toString())) ?? {}, gone.signal))
  } catch (error) {
    const problem = toProblem(error)
    reply(problem.status, problem)
  }
}
