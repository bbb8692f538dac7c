/** The steps and folders of Claude Code. */
import { claudeCodeFrame } from '../../../../text/tools/endings.ts'
import { commandInput, editInput, readInput } from '../../../../text/tools/inputs.ts'
import type { SessionWork } from '../format.ts'
import { byTool, onlyProject } from '../shared/work.ts'

export const claudeCodeWork: SessionWork = {
  steps: byTool({
    tools: {
      Bash: commandInput,
      PowerShell: commandInput,
      Edit: editInput,
      MultiEdit: editInput,
      NotebookEdit: editInput,
      Write: editInput,
      Read: readInput,
    },
    frame: claudeCodeFrame,
  }),
  folders: onlyProject,
}
