/** The steps and folders of Goose. */
import { failureAtEnd } from '../../../../text/tools/endings.ts'
import { commandInput, editInput } from '../../../../text/tools/inputs.ts'
import type { SessionWork } from '../format.ts'
import { byTool, onlyProject } from '../shared/work.ts'

export const gooseWork: SessionWork = {
  steps: byTool({
    tools: {
      shell: commandInput,
      edit: editInput,
      write: editInput,
      developer__shell: commandInput,
      developer__text_editor: editInput,
      developer__edit: editInput,
      developer__write: editInput,
    },
    frame: failureAtEnd(/\n*Command exited with code (-?\d{1,10})\s*$/),
  }),
  folders: onlyProject,
}
