/** The steps and folders of Copilot, in its CLI and in VS Code. */

import { stripVTControlCharacters } from 'node:util'
import type { Json, Message, Part } from '../../../../contract/content.ts'
import { writtenFile } from '../../../../text/tools/changes.ts'
import { copilotFrame } from '../../../../text/tools/endings.ts'
import { commandInput, editInput, patchInput, readInput } from '../../../../text/tools/inputs.ts'
import type { Step } from '../../../../text/tools/step-types.ts'
import { arr, ident, obj, objects, str, text } from '../fields.ts'
import type { SessionWork } from '../format.ts'
import { pathOf } from '../shared/uris.ts'
import { type Call, callsIn, exitedWith, linkById, linkByPlace, stepsOfCall, type Tools } from '../shared/work.ts'

const request = /^toolRequests\.(\d+)$/

/** VS Code records the new text of an edit, in streamed pieces, but not the text that it replaces. */
function editGroup(input: Json): Step | undefined {
  const { uri, edits } = obj(input) ?? {}
  const path = pathOf(uri)
  if (!path) return editInput(input)
  const pieces = objects(arr(edits)?.flat()).map((edit) => str(edit['text']) ?? '')
  const lines = pieces.flatMap((piece) => (piece === '\n' ? '+' : writtenFile(path, piece.replace(/^\r?\n/, '')).lines))
  return pieces.length > 0 ? { kind: 'edit', changes: [{ path, lines }], state: 'done' } : undefined
}

function terminal(input: Json): Step | undefined {
  const { commandLine, command, cwd, terminalCommandState: ended, terminalCommandOutput: printed } = obj(input) ?? {}
  const { userEdited, original } = obj(commandLine) ?? {}
  const step = commandInput({ command: userEdited ?? original ?? command, cwd: pathOf(cwd) })
  const output = stripVTControlCharacters(str(obj(printed)?.['text']) ?? '')
  return step && { ...step, state: 'unknown', ...exitedWith(obj(ended)?.['exitCode']), output }
}

const cli: Tools = {
  tools: {
    bash: commandInput,
    powershell: commandInput,
    edit: editInput,
    create: editInput,
    str_replace_editor: editInput,
    apply_patch: patchInput,
    view: readInput,
    task_complete: (input) => ({ kind: 'report', text: str(obj(input)?.['summary']) ?? '' }),
  },
  frame: copilotFrame,
}
const vscode: Tools = {
  tools: {
    edit: editGroup,
    run_in_terminal: terminal,
    copilot_runInTerminal: terminal,
    copilot_readFile: (input) => readInput({ paths: Object.values(obj(obj(input)?.['uris']) ?? {}).map(pathOf) }),
  },
  ending: ({ part, result }) => (!result && part.name === 'copilot_readFile' ? { state: 'unknown' } : undefined),
}
const isFromEditor = ({ id }: Message): boolean => id.includes('-response')

export const githubCopilotWork: SessionWork = {
  link: (message) => (isFromEditor(message) ? linkByPlace(message) : linkById(message, request, 'toolCallId')),
  steps(messages) {
    const stated = new Map<Part, Step[] | undefined>()
    /** A slow command ends in the result of a later call that names its shell. */
    const running = new Map<string | undefined, Call>()
    for (const call of callsIn(messages)) {
      const { part, result, message } = call
      stated.set(part, stepsOfCall(call, isFromEditor(message) ? vscode : cli))
      const ending = result && copilotFrame(result)
      const shell =
        ident(obj(part.input)?.['shellId']) ?? /shellId: ([\w-]+)[^<>]*>\s*$/.exec(result?.text.slice(-400) ?? '')?.[1]
      const started = running.get(shell)
      if (!ending || !shell) continue
      if (ending.state !== 'unknown') running.delete(shell)
      if (!/^(?:read|write)_/.test(part.name)) {
        if (ending.state === 'unknown') running.set(shell, call)
      } else if (started) stated.set(started.part, stepsOfCall(started, { ...cli, ending: () => ending }))
    }
    return stated
  },
  folders({ extra }) {
    const { events, workingDirectory } = obj(extra?.['session']) ?? {}
    const contexts = objects(events)
      .filter(({ type }) => str(type)?.startsWith('session.'))
      .map(({ data }) => obj(obj(data)?.['context'] ?? data) ?? {})
    const paths = contexts.flatMap(({ cwd }) => text(cwd) ?? [])
    return {
      start: pathOf(workingDirectory) ?? paths[0],
      paths,
      branch: contexts.map(({ branch }) => text(branch)).findLast(Boolean),
    }
  },
}
