/** The steps and folders of Codex. Beside its calls, it records each command and patch that ran, also those of a script. */
import type { Json, JsonObject, Message, Part } from '../../../../contract/content.ts'
import { type FileChange, hunkLines, writtenFile } from '../../../../text/tools/changes.ts'
import { codexFrame, endingOf } from '../../../../text/tools/endings.ts'
import { commandInput, patchInput, readInput } from '../../../../text/tools/inputs.ts'
import type { Ending, Step } from '../../../../text/tools/step-types.ts'
import { ident, obj, objects, str, text } from '../fields.ts'
import type { SessionWork } from '../format.ts'
import { parsedJson } from '../message-builders.ts'
import { pathOf } from '../shared/uris.ts'
import { type Call, callsIn, exitedWith, stepsOfCall, type Tools } from '../shared/work.ts'
import { callsInScript } from './script.ts'

const table: Tools = {
  tools: {
    exec_command: commandInput,
    shell: commandInput,
    shell_command: commandInput,
    local_shell: commandInput,
    apply_patch: patchInput,
    view_image: readInput,
  },
  frame: codexFrame,
}
const scriptOf = (part: Part): string | undefined =>
  part.type === 'tool-call' && part.name === 'exec' ? str(part.input) : undefined

function changeOf([path, change]: [string, Json]): FileChange {
  const { type, content, unified_diff: diff, move_path: moved } = obj(change) ?? {}
  if (type === 'add') return writtenFile(path, str(content) ?? '')
  if (type === 'delete') return { path, lines: [], deleted: true }
  return { path: text(moved) ? `${path} → ${text(moved)}` : path, lines: hunkLines(str(diff) ?? '') }
}

/** An item of newer versions, or an event of older ones. */
function recordOf({ payload }: JsonObject): JsonObject {
  const event = obj(payload) ?? {}
  return event['type'] === 'item_completed' ? (obj(event['item']) ?? {}) : event
}

function recordedStep({
  type,
  status,
  success,
  changes,
  command,
  cwd,
  exit_code,
  aggregated_output,
}: JsonObject): Step | undefined {
  const state = status === 'declined' ? 'not-run' : status === 'failed' || success === false ? 'failed' : 'done'
  if (type === 'FileChange' || type === 'patch_apply_end')
    return { kind: 'edit', changes: Object.entries(obj(changes) ?? {}).map(changeOf), state }
  if (type !== 'CommandExecution' && type !== 'exec_command_end') return undefined
  const step = commandInput({ command, cwd: pathOf(cwd) })
  return step && { ...step, state, ...(state !== 'not-run' && exitedWith(exit_code)), output: str(aggregated_output) ?? '' }
}

/** A record belongs to the call with its id, or else to the script that started last. The reader notes each start among the lines. */
function recordedSteps(turn: readonly Message[]): Map<Part, Step[]> {
  const recorded = new Map<Part, Step[]>()
  const byId = new Map<Json | undefined, Part>()
  const seen = new Set<string>()
  let script: Part | undefined
  for (const { parts, extra } of turn) {
    for (const part of parts) if (part.type === 'tool-call' && part.id) byId.set(part.id, part)
    const lines = objects(extra?.['lines'])
    const custom = parts.filter((part) => part.type === 'tool-call' && typeof part.input === 'string').values()
    if (!lines.some(({ type }) => type === 'custom_tool_call')) script = parts.findLast(scriptOf) ?? script
    for (const line of lines) {
      const started = line['type'] === 'custom_tool_call' ? custom.next().value : undefined
      if (started && scriptOf(started)) script = started
      const record = recordOf(line)
      const [id = '', step] = [text(record['call_id'] ?? record['id']), recordedStep(record)]
      const call = byId.get(id) ?? (id.startsWith('call_') || record['source'] === 'user_shell' ? undefined : script)
      if (!step || !call || (id && seen.has(step.kind + id))) continue
      seen.add(step.kind + id)
      recorded.getOrInsert(call, []).push(step)
    }
  }
  return recorded
}

/** A script that prints a command's whole result gives its exit code, or the session in which it still runs. */
function printedResult(output: string): { ending: Ending; session?: string | undefined } {
  const { output: inner, exit_code, session_id } = obj(parsedJson(output)) ?? {}
  if (typeof inner !== 'string') return { ending: { state: 'unknown', output } }
  return { ending: { state: 'unknown', ...exitedWith(exit_code), output: inner }, session: ident(session_id) }
}

/** The ending of each call. That of a slow command or script comes with the later calls that wait for it. */
function endingsOf(calls: readonly Call[]): Map<Part, Ending> {
  const endings = new Map<Part, Ending>()
  const running = new Map<string, Part>()
  for (const { part, result } of calls) {
    if (!result) continue
    const { session_id, cell_id } = obj(part.input) ?? {}
    const [first, other] = callsInScript(scriptOf(part) ?? '')
    const session = ident(session_id) ?? (other ? undefined : first?.fields.get('session_id'))
    const key = session ? `session ${session}` : `cell ${ident(cell_id)}`
    const started = running.get(key) ?? part
    const own = endingOf(result, codexFrame)
    const printed = scriptOf(started) && own.state === 'done' ? printedResult(own.output) : { ending: own }
    endings.set(started, { ...printed.ending, output: (endings.get(started)?.output ?? '') + printed.ending.output })
    if (printed.ending.state !== 'unknown') running.delete(key)
    const [, kind, id] = (own.state === 'unknown' && /running with (session|cell) ID (\w+)/.exec(result.text)) || []
    if (id ?? printed.session) running.set(`${kind ?? 'session'} ${id ?? printed.session}`, started)
  }
  return endings
}

/** Some versions record only a script's patches. Its commands then count as one, because their outputs cannot be told apart. */
function scriptSteps(script: string, recorded: Step[], ending: Ending | undefined): Step[] {
  const calls = callsInScript(script)
  const commands = calls.filter(({ tool, isCertain }) => isCertain && /^(?:exec|shell)_command$/.test(tool))
  const command = commands.flatMap(({ fields }) => fields.get('cmd') ?? fields.get('command') ?? []).join('\n')
  const hasRun = ending && (ending.state === 'unknown' || ending.exit !== undefined)
  if (!command || !hasRun || recorded.some(({ kind }) => kind === 'shell')) return recorded
  const step: Step = { kind: 'shell', command, folder: commands[0]?.fields.get('workdir'), ...ending }
  return calls[0] === commands[0] ? [step, ...recorded] : [...recorded, step]
}

export const codexWork: SessionWork = {
  steps(messages) {
    // A growing session is read from its last turn, so nothing may depend on an earlier one.
    const turns: Message[][] = [[]]
    for (const message of messages) {
      turns.at(-1)?.push(message)
      if (objects(message.extra?.['lines']).some(({ payload }) => obj(payload)?.['type'] === 'task_started')) turns.push([])
    }
    const stated = new Map<Part, Step[] | undefined>()
    for (const turn of turns) {
      const calls = callsIn(turn)
      const [recorded, endings] = [recordedSteps(turn), endingsOf(calls)]
      for (const call of calls) {
        const [script, records = [], ending] = [scriptOf(call.part), recorded.get(call.part), endings.get(call.part)]
        const [{ state, exit, output = ending?.output ?? '' } = {}] = records
        const final = state && state !== ending?.state ? { state, exit, output } : ending
        stated.set(
          call.part,
          script ? scriptSteps(script, records, ending) : stepsOfCall(call, { ...table, ending: () => final }),
        )
      }
    }
    return stated
  },
  // Private also counts the folder of a command that only may have run.
  folders: ({ messages }) => ({
    paths: messages.flatMap(({ parts, extra }) => [
      ...parts.flatMap((part) => callsInScript(scriptOf(part) ?? '')).map(({ fields }) => fields.get('workdir')),
      ...objects(extra?.['lines']).map((line) => pathOf(recordOf(line)['cwd'])),
    ]),
  }),
}
