/** Readers for the shapes of input that many agents' tools share. Each source says which of its tools has which shape. Pure. */
import { type FileChange, joinHunks, patchChanges, replacementLines, writtenFile } from './changes.ts'
import type { PlanItem, Step } from './step-types.ts'

/** Undefined if the input has another shape. */
type InputReader = (input: unknown) => Step | undefined

const PATH = ['file_path', 'filePath', 'path', 'absolute_path', 'target_file', 'notebook_path']

const fieldOf = (input: unknown, key: string): unknown =>
  typeof input === 'object' && input !== null ? Reflect.get(input, key) : undefined
const textOf = (input: unknown, ...keys: string[]): string | undefined =>
  keys.map((key) => fieldOf(input, key)).find((value) => typeof value === 'string')
const listOf = (input: unknown, ...keys: string[]): unknown[] | undefined =>
  keys.map((key) => fieldOf(input, key)).find(Array.isArray)

/** Codex passes an argument list, usually `bash -lc SCRIPT`. */
function commandOf(input: unknown): string | undefined {
  const words = listOf(input, 'command', 'cmd')?.map((word) => (typeof word === 'string' ? word : JSON.stringify(word)))
  if (!words) return typeof input === 'string' ? input : textOf(input, 'command', 'cmd')
  if (words.length === 3 && /^-(?:l?c|Command)$/.test(words[1] ?? '')) return words[2]
  return words
    .map((word) => (/^[\w@%+=:,./-]+$|^\*\*\* Begin Patch/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`))
    .join(' ')
}

const states = new Map<string | undefined, PlanItem['state']>([
  ['completed', 'done'],
  ['in_progress', 'active'],
  ['cancelled', 'cancelled'],
])

function planOf(input: unknown): Step | undefined {
  const items = (listOf(input, 'todos', 'plan') ?? []).map((item) => ({
    text: textOf(item, 'content', 'step', 'description', 'id') ?? (typeof item === 'string' ? item : JSON.stringify(item)),
    state: states.get(textOf(item, 'status')) ?? 'open',
  }))
  const note = textOf(input, 'plan', 'explanation')
  return items.length > 0 || note ? { kind: 'plan', items, note } : undefined
}

export const edited = (changes: readonly FileChange[]): Step | undefined =>
  changes.length > 0 ? { kind: 'edit', changes } : undefined

/** Replacements in one file, or its whole content. */
export const editInput: InputReader = (input) => {
  const path = textOf(input, ...PATH)
  if (path === undefined) return undefined
  if (textOf(input, 'command') === 'view') return readInput(input)
  const hunks = (listOf(input, 'edits', 'changes') ?? [input]).flatMap((edit) => {
    const before = textOf(edit, 'old_string', 'oldString', 'old_str', 'oldText', 'old_text')
    const after = textOf(edit, 'new_string', 'newString', 'new_str', 'newText', 'new_text')
    return before === undefined && after === undefined ? [] : [replacementLines(before ?? '', after ?? '')]
  })
  if (hunks.length > 0) return edited([{ path, lines: joinHunks(hunks) }])
  const written = textOf(input, 'content', 'contents', 'file_text', 'new_source', 'code_edit')
  return written === undefined ? undefined : edited([writtenFile(path, written)])
}

export const patchInput: InputReader = (input) =>
  edited(patchChanges(typeof input === 'string' ? input : (textOf(input, 'input', 'patch', 'patchText') ?? '')))

export const deleteInput: InputReader = (input) => {
  const path = textOf(input, ...PATH)
  return path ? edited([{ path, lines: [], deleted: true }]) : undefined
}

export const readInput: InputReader = (input) => {
  const path = textOf(input, ...PATH)
  const paths = path ? [path] : listOf(input, 'paths', 'include', 'file_paths')?.filter((one) => typeof one === 'string')
  return paths?.length ? { kind: 'read', paths } : undefined
}

export const folderIn = (input: unknown): string | undefined =>
  textOf(input, 'workdir', 'working_directory', 'dir_path', 'directory', 'cwd')

export const commandInput: InputReader = (input) => {
  const [command, folder] = [commandOf(input), folderIn(input)]
  if (!command) return undefined
  return (/^apply_?patch\b/.test(command) && patchInput(command)) || { kind: 'shell', command, ...(folder && { folder }) }
}

const agentInput: InputReader = (input) => {
  const prompt = textOf(input, 'prompt', 'message', 'objective')
  return prompt ? { kind: 'agent', task: textOf(input, 'description', 'agent_name'), prompt } : undefined
}

const usualNames: readonly (readonly [RegExp, InputReader])[] = [
  [
    /^(?:(?:multi|notebook)?edit(?:file)?|replace|strreplace(?:editor|basededittool)?|searchreplace|write(?:tofile|file)?|create(?:file)?)$/,
    editInput,
  ],
  [/^(?:apply)?patch$/, patchInput],
  [/^delete(?:file)?$/, deleteInput],
  [
    /^(?:bash|powershell|(?:local)?shell(?:command)?|exec(?:ute)?command|containerexec|run(?:shellcommand|terminalcmd|terminalcommand))$/,
    commandInput,
  ],
  [/^(?:read(?:file|manyfiles)?|notebookread|view(?:image)?)$/, readInput],
  [
    /^(?:rg|find|grep(?:search)?|glob(?:filesearch)?|ls|list(?:dir|directory)?|searchfilecontent|(?:file|codebase|semantic|web|googleweb)search)$/,
    () => ({ kind: 'search' }),
  ],
  [/^(?:todowrite|writetodos|updateplan|exitplanmode|createplan)$/, planOf],
  [/^(?:task|agent|subagent|spawnagent|delegatetoagent|invokeagent|codebaseinvestigator)$/, agentInput],
  [/^(?:ask(?:user|followup)?(?:question)?|requestuserinput|question)$/, () => ({ kind: 'question' })],
]

/** The fallback, for a call without stated steps. Stored calls that it reads rightly have none, so it must keep reading those. */
export function readerByName(name = ''): InputReader | undefined {
  const plain = name.toLowerCase().replace(/[^a-z]/g, '')
  return usualNames.find(([names]) => names.test(plain))?.[1]
}
