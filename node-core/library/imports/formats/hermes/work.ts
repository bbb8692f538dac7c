/** The steps and folders of Hermes Agent. */
import { exited } from '../../../../text/tools/endings.ts'
import { commandInput, editInput, patchInput, readInput } from '../../../../text/tools/inputs.ts'
import { obj, str, text } from '../fields.ts'
import type { SessionWork } from '../format.ts'
import { parsedJson } from '../message-builders.ts'
import { byTool, onlyProject } from '../shared/work.ts'

export const hermesWork: SessionWork = {
  steps: byTool({
    tools: {
      terminal: commandInput,
      patch: (input) => editInput(input) ?? patchInput(input),
      write_file: editInput,
      read_file: readInput,
    },
    frame(result) {
      const { output, exit_code: exit, error } = obj(parsedJson(result.text)) ?? {}
      if (typeof exit === 'number') return exited(exit, text(output) ?? str(error) ?? '')
      return error ? { state: 'failed', output: result.text } : undefined
    },
  }),
  folders: onlyProject,
}
