/** The steps and folders of Cursor. */
import type { Json } from '../../../../contract/content.ts'
import { exited } from '../../../../text/tools/endings.ts'
import { commandInput, deleteInput, edited, editInput, patchInput, readInput } from '../../../../text/tools/inputs.ts'
import type { Step } from '../../../../text/tools/step-types.ts'
import { num, obj, text } from '../fields.ts'
import type { SessionWork } from '../format.ts'
import { parsedJson } from '../message-builders.ts'
import { byTool, linkByPlace } from '../shared/work.ts'

/** The editor's database has the path under another name, and some versions keep the content elsewhere. */
function editorEdit(input: Json): Step | undefined {
  const { relativeWorkspacePath, streamingContent: content } = obj(input) ?? {}
  const path = text(relativeWorkspacePath)
  return editInput(input) ?? patchInput(content) ?? editInput({ path, content }) ?? edited(path ? [{ path, lines: [] }] : [])
}

export const cursorWork: SessionWork = {
  // Only the database has results, and its messages have UUIDs.
  link: (message) => (/^[\da-f-]{36}$/.test(message.id) ? linkByPlace(message) : undefined),
  steps: byTool({
    tools: {
      Shell: commandInput,
      StrReplace: editInput,
      Write: editInput,
      ApplyPatch: patchInput,
      Delete: deleteInput,
      Read: readInput,
      run_terminal_cmd: commandInput,
      run_terminal_command_v2: commandInput,
      search_replace: editInput,
      edit_file: editorEdit,
      edit_file_v2: editorEdit,
    },
    frame(result) {
      const { output, exitCode, exitCodeV2, rejected, modelVisibleErrorMessage: error } = obj(parsedJson(result.text)) ?? {}
      if (rejected === true || error) return { state: error ? 'failed' : 'not-run', output: result.text }
      return typeof output === 'string' ? exited(num(exitCodeV2 ?? exitCode) ?? 0, output) : undefined
    },
    ending: ({ result }) => (result ? undefined : { state: 'unknown' }),
  }),
  folders: ({ extra }) => ({ names: [text(obj(extra?.['session'])?.['workspace'])] }),
}
