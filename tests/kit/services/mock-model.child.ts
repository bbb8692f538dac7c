/**
 * Runs an agent program against a mock model on loopback, and writes the model's requests to a file.
 * Usage: node mock-model.child.ts LOG ANSWER PROGRAM ARGUMENT…. An ANSWER of `call:NAME` first calls the tool of that name.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'

const [log = '', answer = '', program = '', ...args] = process.argv.slice(2)
const requests: unknown[] = []
let called = false

const responses = () => [
  { type: 'response.created', response: { id: 'r1' } },
  {
    type: 'response.output_item.done',
    item: { type: 'message', role: 'assistant', content: [{ type: 'output_text', text: answer }] },
  },
  { type: 'response.completed', response: { id: 'r1' } },
]
function completions(body: string) {
  const name = answer.replace(/^call:/, '')
  const calls = !called && name !== answer && body.includes(`"name":"${name}"`)
  called ||= calls
  const tool = { index: 0, id: 'call1', type: 'function', function: { name, arguments: '{}' } }
  const delta = calls ? { role: 'assistant', tool_calls: [tool] } : { role: 'assistant', content: answer }
  return [
    { choices: [{ index: 0, delta }] },
    { choices: [{ index: 0, delta: {}, finish_reason: calls ? 'tool_calls' : 'stop' }] },
  ]
}

const server = createServer(async (request, response) => {
  if (request.method !== 'POST') return void response.writeHead(404).end()
  requests.push(await json(request))
  const events = request.url?.endsWith('/responses') ? responses() : completions(JSON.stringify(requests.at(-1)))
  response.writeHead(200, { 'content-type': 'text/event-stream' })
  response.end(events.map((event) => `data: ${JSON.stringify(event)}\n\n`).join(''))
})
await once(server.listen(8099, '127.0.0.1'), 'listening')
const [code] = await once(spawn(program, args, { stdio: ['ignore', 'inherit', 'inherit'], timeout: 200_000 }), 'exit')
writeFileSync(log, JSON.stringify(requests))
process.exit(code ?? 1)
