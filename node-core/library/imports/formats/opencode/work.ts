/** The steps and folders of opencode. */
import { commandInput, editInput, patchInput, readInput } from '../../../../text/tools/inputs.ts'
import type { Ending } from '../../../../text/tools/step-types.ts'
import { text } from '../fields.ts'
import type { SessionWork } from '../format.ts'
import { byTool, type Call, exitedWith, keptAt, keptItems, linkByPlace } from '../shared/work.ts'

const [part, content] = [/^parts\.(\d+)$/, /^content\.(\d+)\.state$/]

function ending({ message, index, result }: Call): Partial<Ending> | undefined {
  const call = keptItems(message, part, 'callID')[index]
  const path = call ? `${call}.state` : keptItems(message, content, 'status')[index]
  if (!path) return exitedWith(keptAt(message, '')['exit'])
  const { exit } = { ...keptAt(message, `${path}.structured`), ...keptAt(message, `${path}.metadata`) }
  // A call without output has no result.
  return exitedWith(exit) ?? (!result && keptAt(message, path)['status'] === 'completed' ? { state: 'done' } : undefined)
}

export const opencodeWork: SessionWork = {
  link: linkByPlace,
  steps: byTool({
    tools: {
      bash: commandInput,
      shell: commandInput,
      edit: editInput,
      multiedit: editInput,
      write: editInput,
      patch: patchInput,
      apply_patch: patchInput,
      read: readInput,
    },
    ending,
  }),
  folders: ({ messages }) => ({ paths: messages.map((message) => text(keptAt(message, 'info.path')['cwd'])) }),
}
