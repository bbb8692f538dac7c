/** The steps and folders of Grok Build. */
import { exited } from '../../../../text/tools/endings.ts'
import { commandInput, editInput, readInput } from '../../../../text/tools/inputs.ts'
import type { SessionWork } from '../format.ts'
import { byTool, onlyProject } from '../shared/work.ts'

export const grokBuildWork: SessionWork = {
  steps: byTool({
    tools: {
      run_terminal_command: commandInput,
      run_terminal_cmd: commandInput,
      search_replace: editInput,
      write: editInput,
      read_file: readInput,
    },
    frame(result) {
      const found = /^exit: (-?\d{1,10}).*\n?/.exec(result.text)
      return found ? exited(Number(found[1]), result.text.slice(found[0].length)) : undefined
    },
  }),
  folders: onlyProject,
}
