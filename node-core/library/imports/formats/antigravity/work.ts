/** The steps and folders of Antigravity. */
import { attempt } from '../../../../contract/attempt.ts'
import type { Json, JsonObject } from '../../../../contract/content.ts'
import { exited } from '../../../../text/tools/endings.ts'
import { commandInput, editInput, readInput } from '../../../../text/tools/inputs.ts'
import type { Step } from '../../../../text/tools/step-types.ts'
import { arr, obj, objects } from '../fields.ts'
import type { SessionWork } from '../format.ts'
import { parsedJson } from '../message-builders.ts'
import { byTool, type ToolReader } from '../shared/work.ts'

/** Most versions write each argument as JSON text, and may cut it short. */
const decoded = (value: Json): Json =>
  typeof value === 'string' && value[0] === '"' ? (attempt((): Json => JSON.parse(value)) ?? value) : value
const withFields =
  (read: (fields: JsonObject) => Step | undefined): ToolReader =>
  (input) =>
    read(Object.fromEntries(Object.entries(obj(input) ?? {}).map(([name, value]) => [name, decoded(value)])))

const replace = withFields((fields) => {
  const chunks = objects(arr(parsedJson(fields['ReplacementChunks'])) ?? [fields])
  const edits = chunks.map(({ TargetContent: oldText = '', ReplacementContent: newText }) => ({ oldText, newText }))
  return editInput({ path: fields['TargetFile'], edits })
})

export const antigravityWork: SessionWork = {
  steps: byTool({
    tools: {
      run_command: withFields(({ CommandLine: command, Cwd: cwd }) => commandInput({ command, cwd })),
      write_to_file: withFields(({ TargetFile: path, CodeContent: content = '' }) => editInput({ path, content })),
      replace_file_content: replace,
      multi_replace_file_content: replace,
      view_file: withFields(({ AbsolutePath: path }) => readInput({ path })),
    },
    frame(result) {
      const body = result.text.replace(/^(?:(?:Created|Completed) At: .*\n)+\s*/, '')
      const found =
        /^The command (?:completed successfully|(?:failed|exited) with (?:exit )?code:? (-?\d{1,10}))\.?\s*(?:(?:Output|Stdout):\s*)?/.exec(
          body,
        )
      if (found) return exited(Number(found[1] ?? 0), body.slice(found[0].length))
      if (body.startsWith('Tool is running')) return { state: 'unknown', output: '' }
      return body.startsWith('Encountered error') ? { state: 'failed', output: result.text } : undefined
    },
  }),
  // It does not record its workspace, so the folders of its files count beside those of its commands.
  folders({ messages }) {
    const steps = messages.flatMap(({ parts }) => parts.flatMap((part) => part.steps ?? []))
    const files = steps.flatMap((step) =>
      step.kind === 'edit' ? step.changes.map(({ path }) => path) : step.kind === 'read' ? step.paths : [],
    )
    const folders = steps.flatMap((step) => (step.kind === 'shell' && step.folder) || [])
    return {
      start: folders.find((folder) => /^(?:\w:)?[\\/]/.test(folder)),
      paths: files.map((path) => /^(.+)[\\/]/.exec(path)?.[1]),
    }
  },
}
