/**
 * Runs an agent program against a mock model on loopback, and writes the model's requests to a file. It speaks OpenAI's Responses
 * and Chat Completions APIs, Anthropic's Messages API and Google's `generateContent`.
 * Usage: node mock-model.child.ts LOG ANSWER PROGRAM ARGUMENT…. An ANSWER of `call:NAME` first calls the tool of that name. Its
 * second line is then the tool's arguments, and its third the answer. `vivim:STEPS` calls VIVIM's tools in turn. STEPS is a JSON
 * list of `[tool, arguments]`, in which `$FOUND` and `$UNIT` stand for the first conversation and unit in the previous result.
 * `tools:STEPS` calls the program's own tools. Arguments that are text are the input of a free-form tool.
 */
import { spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'

const [log = '', script = '', program = '', ...args] = process.argv.slice(2)
const steps: [string, object | string][] = /^(?:vivim|tools):/.test(script) ? JSON.parse(script.slice(6)) : []
let [name, input = '{}', answer = 'Done.'] = script.startsWith('call:')
  ? script.slice(5).split('\n')
  : [undefined, '', steps.length > 0 ? undefined : script]
/** Codex groups a server's tools. */
let namespace: string | undefined
const requests: unknown[] = []
let called = false
let isFreeForm = false

type Events = (id: string, calls: boolean) => Record<string, unknown>[]

const responses: Events = (id, calls) => [
  { type: 'response.created', response: { id } },
  {
    type: 'response.output_item.done',
    item: calls
      ? {
          call_id: id,
          namespace,
          name,
          ...(isFreeForm ? { type: 'custom_tool_call', input } : { type: 'function_call', arguments: input }),
        }
      : { type: 'message', role: 'assistant', content: [{ type: 'output_text', text: answer }] },
  },
  { type: 'response.completed', response: { id, usage: { input_tokens: 9, output_tokens: 1, total_tokens: 10 } } },
]
const completions: Events = (id, calls) => {
  const tool = { index: 0, id, type: 'function', function: { name, arguments: input } }
  const delta = calls ? { role: 'assistant', tool_calls: [tool] } : { role: 'assistant', content: answer }
  return [
    { choices: [{ index: 0, delta }] },
    { choices: [{ index: 0, delta: {}, finish_reason: calls ? 'tool_calls' : 'stop' }] },
  ]
}
const messages: Events = (id, calls) => {
  const usage = { input_tokens: 1, output_tokens: 1 }
  const block = calls ? { type: 'tool_use', id: `toolu_${id}`, name, input: {} } : { type: 'text', text: '' }
  const delta = calls ? { type: 'input_json_delta', partial_json: input } : { type: 'text_delta', text: answer }
  return [
    { type: 'message_start', message: { id, type: 'message', role: 'assistant', model: 'mock', content: [], usage } },
    { type: 'content_block_start', index: 0, content_block: block },
    { type: 'content_block_delta', index: 0, delta },
    { type: 'content_block_stop', index: 0 },
    { type: 'message_delta', delta: { stop_reason: calls ? 'tool_use' : 'end_turn' }, usage },
    { type: 'message_stop' },
  ]
}
const generated: Events = (_, calls) => {
  const parts = [calls ? { functionCall: { name, args: JSON.parse(input) } } : { text: answer }]
  return [{ candidates: [{ content: { role: 'model', parts }, finishReason: 'STOP' }], usageMetadata: { promptTokenCount: 1 } }]
}
/** By default, Gemini CLI first asks a small model which model should answer. */
const route = { complexity_reasoning: 'Routine.', complexity_score: 10, reasoning: 'Routine.', model_choice: 'flash' }
const routed = { candidates: [{ content: { role: 'model', parts: [{ text: JSON.stringify(route) }] }, finishReason: 'STOP' }] }
const apis: [RegExp, Events][] = [
  [/\/responses$/, responses],
  [/\/completions$/, completions],
  [/\/messages$/, messages],
  [/generateContent$/i, generated],
]

/** Prepares the next call of a VIVIM tool. Requests without tools, such as one for a title, get none. */
function takeStep(request: { tools?: { name?: string }[]; input?: unknown[]; messages?: unknown[] }): boolean {
  const [tool, given] = (request.tools?.length && steps.shift()) || []
  if (!tool) return false
  const turns = (request.input ?? request.messages ?? []).map((turn) => JSON.stringify(turn).replaceAll('\\', ''))
  const result = turns.findLast((turn) => /"(?:tool_result|function_call_output)"/.test(turn)) ?? ''
  namespace = request.input && 'mcp__vivim'
  name = request.input ? tool : `mcp__vivim__${tool}`
  const first = (field: string): string => new RegExp(`"${field}":"([\\w-]+)"`).exec(result)?.[1] ?? ''
  input = JSON.stringify(given).replace('$FOUND', first('conversation')).replace('$UNIT', first('unit'))
  return true
}

/** Prepares the next call of the program's own tool, if the request offers it. */
function takeOwnStep(request: object): boolean {
  const [tool, given] = steps[0] ?? []
  if (!tool || !JSON.stringify(request).includes(`"name":"${tool}"`)) return false
  steps.shift()
  name = tool
  isFreeForm = typeof given === 'string'
  input = typeof given === 'string' ? given : JSON.stringify(given)
  return true
}

const server = createServer(async (request, response) => {
  const path = request.url?.split('?')[0] ?? ''
  const api = apis.find(([pattern]) => pattern.test(path))?.[1]
  if (request.method !== 'POST' || !api) return void response.writeHead(404).end()
  const body = (await json(request)) as object
  requests.push(body)
  if (JSON.stringify(body).includes('"responseMimeType":"application/json"'))
    return void response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(routed))
  const calls =
    (script.startsWith('tools:') ? takeOwnStep : takeStep)(body) ||
    (!called && name !== undefined && JSON.stringify(body).includes(`"name":"${name}"`))
  called ||= calls
  const events = api(randomUUID(), calls)
  if (path.endsWith(':generateContent'))
    return void response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(events[0]))
  response.writeHead(200, { 'content-type': 'text/event-stream' })
  const label = (event: Record<string, unknown>): string => (api === messages ? `event: ${event['type']}\n` : '')
  response.end(events.map((event) => `${label(event)}data: ${JSON.stringify(event)}\n\n`).join(''))
})
await once(server.listen(8099, '127.0.0.1'), 'listening')
const [code] = await once(spawn(program, args, { stdio: ['ignore', 'inherit', 'inherit'], timeout: 200_000 }), 'exit')
writeFileSync(log, JSON.stringify(requests))
process.exit(code ?? 1)
