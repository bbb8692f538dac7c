/** The steps and folders of pi, and of OpenClaw, which is built on it. */
import { failureAtEnd } from '../../../../text/tools/endings.ts'
import { commandInput, editInput, patchInput, readInput } from '../../../../text/tools/inputs.ts'
import type { SessionWork } from '../format.ts'
import { byTool, exitedWith, keptAt, linkById, onlyProject } from '../shared/work.ts'

const block = /^content\.(\d+)$/

export const piWork: SessionWork = {
  link: (message) => linkById(message, block, 'id'),
  steps: byTool({
    tools: {
      bash: commandInput,
      exec: commandInput,
      edit: editInput,
      write: editInput,
      apply_patch: patchInput,
      read: readInput,
    },
    frame: failureAtEnd(/\n*\(?Command exited with code (-?\d{1,10})\)?\s*$/),
    ending({ message, reply }) {
      const { status, exitCode } = keptAt(reply, 'details')
      // A command that the person ran is one message.
      return status === 'running' ? { state: 'unknown' } : exitedWith(exitCode ?? keptAt(message, '')['exitCode'])
    },
  }),
  folders: onlyProject,
}
