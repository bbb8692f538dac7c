/** The steps and folders of Kimi Code. */
import { failureAtEnd } from '../../../../text/tools/endings.ts'
import { commandInput, editInput, readInput } from '../../../../text/tools/inputs.ts'
import type { SessionWork } from '../format.ts'
import { byTool, onlyProject } from '../shared/work.ts'

export const kimiCodeWork: SessionWork = {
  steps: byTool({
    tools: { Bash: commandInput, Edit: editInput, Write: editInput, Read: readInput },
    frame: failureAtEnd(/\n*Command failed with exit code:? (-?\d{1,10})\.?\s*$/),
  }),
  folders: onlyProject,
}
