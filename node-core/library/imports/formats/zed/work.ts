/** The steps and folders of Zed. */
import type { Json } from '../../../../contract/content.ts'
import { hunkLines } from '../../../../text/tools/changes.ts'
import { exited } from '../../../../text/tools/endings.ts'
import { commandInput, deleteInput, edited, editInput, readInput } from '../../../../text/tools/inputs.ts'
import type { Step } from '../../../../text/tools/step-types.ts'
import { arr, obj, str, text } from '../fields.ts'
import type { SessionWork } from '../format.ts'
import { byTool, type ToolReader } from '../shared/work.ts'

const unfenced = (output: string): string => /^```\n([\s\S]*)\n```\s*$/.exec(output)?.[1] ?? output

/** `cd` is a path, or the name of one of the thread's folders. */
function terminal(input: Json): Step | undefined {
  const { command, cd } = obj(input) ?? {}
  return commandInput({ command, cwd: /[\\/]/.test(str(cd) ?? '') ? cd : undefined })
}

/** In older versions a second model writes the edit, so only the result shows it. */
const editFile: ToolReader = (input, { result }) => {
  const path = text(obj(input)?.['path'])
  const diff = /^Edited .*\n+```diff\n([\s\S]*)\n```/.exec(result?.text ?? '')?.[1]
  return editInput(input) ?? edited(path && diff ? [{ path, lines: hunkLines(diff) }] : [])
}

export const zedWork: SessionWork = {
  steps: byTool({
    tools: { terminal, edit_file: editFile, write_file: editInput, delete_path: deleteInput, read_file: readInput },
    frame(result) {
      const failed = /^Command "[\s\S]{1,4000}?" failed with exit code (-?\d{1,10})\.\s*/.exec(result.text)
      return failed ? exited(Number(failed[1]), unfenced(result.text.slice(failed[0].length))) : undefined
    },
  }),
  folders: ({ extra }) => ({ paths: arr(obj(extra?.['session'])?.['folders'])?.map(text) ?? [] }),
}
