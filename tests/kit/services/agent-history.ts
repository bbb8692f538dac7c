/** A user's history with coding agents, and MCP clients that start VIVIM as an agent does. */
import { execFileSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { mkdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { Client } from '@modelcontextprotocol/client'
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio'
import type { Machine } from '../nodes/machine.ts'

/** Fills an empty home folder with a year of sessions from `make-history.mjs`. Returns the token that no model may get. */
export function writeHistory(home: string, megabytes: number, seed = 1): { secret: string } {
  execFileSync(process.execPath, [join(import.meta.dirname, '../make-history.mjs'), home, String(megabytes), String(seed)])
  return JSON.parse(readFileSync(join(home, 'truth.json'), 'utf8'))
}

/** Writes a finished session of one turn, which a watched folder imports at once. Returns its id. */
export function writeAgentSession(home: string, agent: 'claude-code' | 'codex', cwd: string, prompt: string, day = 1): string {
  const id = randomUUID()
  const time = new Date(Date.UTC(2026, 0, day, 12))
  const turn = [
    ['user', prompt],
    ['assistant', 'Done.'],
  ]
  const [file, records] =
    agent === 'codex'
      ? [
          `.codex/sessions/rollout-2026-01-01T00-00-00-${id}.jsonl`,
          [
            { type: 'session_meta', payload: { id, cwd } },
            ...turn.map(([role, content]) => ({ type: 'response_item', payload: { type: 'message', role, content } })),
          ],
        ]
      : [
          `.claude/projects/${cwd.replace(/\W/g, '-')}/${id}.jsonl`,
          turn.map(([role, content], at) => ({
            type: role,
            uuid: `${id}-${at}`,
            parentUuid: at ? `${id}-0` : null,
            sessionId: id,
            cwd,
            message: { role, content },
          })),
        ]
  const path = join(home, file)
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, records.map((record) => `${JSON.stringify({ ...record, timestamp: time })}\n`).join(''))
  utimesSync(path, time, time)
  return id
}

/** Starts `vivim mcp` on the machine. */
export async function startMcp(machine: Machine, line = machine.line(['mcp'])) {
  const [command = '', ...args] = line
  const transport = new StdioClientTransport({ command, args, env: machine.environment, cwd: machine.folder })
  const client = new Client({ name: 'agent', version: '1' })
  await client.connect(transport)
  return {
    pid: transport.pid ?? 0,
    /** Returns the tool's text, and throws if it is an error. */
    async call(name: string, input: Record<string, unknown> = {}): Promise<string> {
      const { content, isError } = await client.callTool({ name, arguments: input })
      const text = (content as { text: string }[])[0]?.text ?? ''
      if (isError) throw new Error(text)
      return text
    },
    [Symbol.asyncDispose]: () => client.close(),
  }
}
