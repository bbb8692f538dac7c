/** The steps and folders of Qwen Code. */
import { geminiFrame } from '../../../../text/tools/endings.ts'
import { commandInput, editInput, readInput } from '../../../../text/tools/inputs.ts'
import type { SessionWork } from '../format.ts'
import { byTool, onlyProject } from '../shared/work.ts'

export const qwenCodeWork: SessionWork = {
  steps: byTool({
    tools: { run_shell_command: commandInput, edit: editInput, replace: editInput, write_file: editInput, read_file: readInput },
    frame: geminiFrame,
    ending: ({ result }) => (result?.text.startsWith('{"error":') ? { state: 'failed' } : undefined),
  }),
  folders: onlyProject,
}
