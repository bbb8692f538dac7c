/** The steps and folders of Gemini CLI. */
import { hash } from 'node:crypto'
import type { Message } from '../../../../contract/content.ts'
import { geminiFrame } from '../../../../text/tools/endings.ts'
import { commandInput, editInput, readInput } from '../../../../text/tools/inputs.ts'
import { arr, obj, objects, str, text } from '../fields.ts'
import type { SessionWork } from '../format.ts'
import { byTool, keptAt, linkByPlace } from '../shared/work.ts'

const MAX_CANDIDATES = 200

/** The folders that Gemini CLI lists for the model before the first prompt. */
function workspaceIn([first]: readonly Message[]): string[] {
  const words = first?.parts.find((part) => part.type === 'text')?.text ?? ''
  const list = /^<session_context>[\s\S]*?Workspace Directories:\**((?:\n +- .+)+)/.exec(words)?.[1]
  return list?.split(/\n +- /).slice(1) ?? []
}

/** The hash confirms a folder that the session names, such as one above an edited file. */
const folders: SessionWork['folders'] = ({ extra, messages }) => {
  const { projectHash, directories } = obj(extra?.['session']) ?? {}
  const paths = [...workspaceIn(messages), ...(arr(directories) ?? []).flatMap((one) => text(one) ?? [])]
  const above = messages
    .flatMap(({ parts }) => objects(parts.map((part) => (part.type === 'tool-call' ? part.input : null))))
    .flatMap((input) => text(input['file_path'] ?? input['absolute_path'])?.slice(0, 1000) ?? [])
    .slice(0, MAX_CANDIDATES)
    .flatMap((path) => [...path.matchAll(/[\\/]/g)].map(({ index }) => path.slice(0, index)))
  const start = [...new Set([...paths, ...above])].find((path) => hash('sha256', path) === projectHash)
  return { start, paths, hashes: [/^[\da-f]{64}$/.exec(str(projectHash) ?? '')?.[0]] }
}

export const geminiCliWork: SessionWork = {
  link: linkByPlace,
  steps: byTool({
    tools: {
      run_shell_command: commandInput,
      replace: editInput,
      write_file: editInput,
      read_file: readInput,
      read_many_files: readInput,
    },
    frame: geminiFrame,
    ending({ message, index, result }) {
      const { status } = keptAt(message, `toolCalls.${index}`)
      if (status === 'cancelled') return { state: 'not-run' }
      return status === 'error' || result?.text.startsWith('{"error":') ? { state: 'failed' } : undefined
    },
  }),
  folders,
}
