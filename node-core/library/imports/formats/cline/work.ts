/** The steps and folders of Cline and Roo Code. */
import type { Json, JsonObject, Message } from '../../../../contract/content.ts'
import { joinHunks } from '../../../../text/tools/changes.ts'
import { endingOf, exited, type Frame } from '../../../../text/tools/endings.ts'
import { commandInput, edited, editInput, patchInput, readInput } from '../../../../text/tools/inputs.ts'
import type { Step } from '../../../../text/tools/step-types.ts'
import { arr, lookUp, obj, objects, str, text } from '../fields.ts'
import type { SessionWork } from '../format.ts'
import { parsedJson } from '../message-builders.ts'
import { replacementBlocks } from '../shared/search-replace.ts'
import { byTool, type Call, type ToolReader, type Tools } from '../shared/work.ts'

function replaceInFile(input: Json): Step | undefined {
  const { path, absolutePath, diff } = obj(input) ?? {}
  const [file, hunks] = [text(path ?? absolutePath), replacementBlocks(str(diff) ?? '').map(({ lines }) => lines)]
  return edited(file ? [{ path: file, lines: joinHunks(hunks) }] : [])
}

/** Cline's current tools return `{result, error, success}` for each operation, as JSON text or as blocks. */
function operationsOf({ result, reply }: Call): JsonObject[] {
  if (!result || !reply) return []
  const after = reply.parts.slice(reply.parts.indexOf(result) + 1)
  const end = after.findIndex(({ type }) => type !== 'unknown')
  const blocks = after.slice(0, end < 0 ? undefined : end).map((part) => (part.type === 'unknown' ? part.raw : null))
  return objects([parsedJson(result.text), blocks].flat())
}

const runCommands: ToolReader = (input, call) => {
  const operations = operationsOf(call)
  return [obj(input)?.['commands'] ?? input].flat().flatMap((command, at): Step | Step[] => {
    const [step, { result, error, success }] = [commandInput(command), operations[at] ?? {}]
    if (!step || success === undefined) return step ?? []
    return { ...step, state: success ? 'done' : 'failed', output: text(result) ?? str(error) ?? '' }
  })
}

const heading = /^\s*\[(\w+)(?: for [\s\S]*?)?\]\sResult:\s*/

const frame: Frame = (result) => {
  const body = result.text.replace(heading, '')
  if (/^(?:The user denied|Skipping tool|\{"status":"denied")/.test(body)) return { state: 'not-run', output: body }
  if (
    /^(?:The tool execution failed|Unable to apply|No (?:sufficiently|changes needed)|<error_details>|Error\b|\{"status":"error")/.test(
      body,
    )
  )
    return { state: 'failed', output: body }
  const [header] = /^Command (?:executed|failed|is still running).*(?:\nExit code.*)?(?:\nOutput:\n?)?/.exec(body) ?? []
  if (!header) return undefined
  const [exit, output] = [/exit code:? (-?\d{1,10})/i.exec(header)?.[1], body.slice(header.length)]
  return exit ? exited(Number(exit), output) : { state: 'unknown', output }
}

const table: Tools = {
  tools: {
    execute_command: commandInput,
    run_commands: runCommands,
    replace_in_file: replaceInFile,
    apply_diff: replaceInFile,
    write_to_file: (input) => editInput({ path: obj(input)?.['absolutePath'], ...obj(input) }),
    insert_content: editInput,
    editor: editInput,
    apply_patch: patchInput,
    read_file: readInput,
    read_files: readInput,
    attempt_completion: (input) => ({ kind: 'report', text: str(obj(input)?.['result']) ?? '' }),
  },
  frame,
  ending: (call) => (operationsOf(call)[0]?.['success'] === false ? { state: 'failed' } : undefined),
}

/** A file's content may hold the closing tag, so the last one counts. */
function inside(written: string, tag: string): string | undefined {
  const [start, end] = [
    written.indexOf(`<${tag}>`),
    tag === 'path' ? written.indexOf('</path>') : written.lastIndexOf(`</${tag}>`),
  ]
  return start >= 0 && end > start ? written.slice(start + tag.length + 2, end).replace(/^\n/, '') : undefined
}

/** Older versions have the model write a call as XML. It is one only if the next message has its result, or it ends the task. */
function writtenSteps(written: string, message: Message, reply: Message | undefined): Step[] | undefined {
  const output = reply?.parts.flatMap((part) => (part.type === 'tool-result' ? part.text : [])).join('\n') ?? ''
  const name = heading.exec(output)?.[1] ?? 'attempt_completion'
  const body = inside(written, name)
  // A call that was interrupted is no closing answer.
  if (body === undefined)
    return lookUp(table.tools, /<\/(\w+)>$/.exec(written.trimEnd())?.[1]) && [{ kind: 'other', state: 'not-run' }]
  const fields = ['path', 'diff', 'content', 'result', ...(name === 'execute_command' ? ['command', 'cwd'] : [])]
  const input = Object.fromEntries(fields.map((field) => [field, inside(body, field) ?? null]))
  const call: Call = { part: { type: 'tool-call', name, input }, message, index: 0, result: undefined, reply }
  const ending = endingOf({ text: output }, frame)
  return [lookUp(table.tools, name)?.(input, call) ?? { kind: 'other' as const }]
    .flat()
    .map((step) => ({ ...step, ...(step.kind === 'shell' ? ending : { state: ending.state }) }))
}

export const clineWork: SessionWork = {
  steps(messages) {
    const stated = byTool(table)(messages)
    for (const [at, message] of messages.entries())
      for (const part of message.role === 'assistant' ? message.parts : [])
        if (part.type === 'text') stated.set(part, writtenSteps(part.text, message, messages[at + 1]))
    return stated
  },
  folders({ messages }) {
    const paths = messages
      .flatMap(({ extra }) => arr(extra?.['injected']) ?? [])
      .flatMap((added) => /^# Current Work(?:ing|space) Directory \(((?:\w:)?[\\/].*)\) Files/m.exec(str(added) ?? '')?.[1] ?? [])
    return { start: paths[0], paths }
  },
}
