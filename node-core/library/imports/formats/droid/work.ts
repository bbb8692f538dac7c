/** The steps and folders of Droid. */
import { exitAtEnd } from '../../../../text/tools/endings.ts'
import { commandInput, editInput, patchInput, readInput } from '../../../../text/tools/inputs.ts'
import type { SessionWork } from '../format.ts'
import { byTool, onlyProject } from '../shared/work.ts'

export const droidWork: SessionWork = {
  steps: byTool({
    tools: {
      Execute: commandInput,
      Edit: editInput,
      MultiEdit: editInput,
      Create: editInput,
      ApplyPatch: patchInput,
      Read: readInput,
    },
    frame: exitAtEnd(/\n*\[Process exited with code (-?\d{1,10})\]\s*$/),
  }),
  folders: onlyProject,
}
