/** Reads the tool calls whose input is what Claude shows to the person: files, drafts and cards. Each becomes one artifact. */
import type { Json, JsonObject, Part } from '../../../../contract/content.ts'
import { baseName } from '../detect.ts'
import { arr, obj, objects, str, text } from '../fields.ts'
import { parsedJson } from '../message-builders.ts'

type Artifact = Extract<Part, { type: 'artifact' }>

const MARKDOWN = 'text/markdown'
const MAX_DEPTH = 6

function fileArtifact(path: string, content: string, raw: JsonObject): Artifact {
  const title = baseName(path)
  const language = /\.(\w+)$/.exec(title)?.[1]?.toLowerCase() ?? 'txt'
  const kind = /^(?:md|markdown|txt)$/.test(language) ? { kind: MARKDOWN } : { kind: 'application/vnd.ant.code', language }
  return { type: 'artifact', id: title, title, text: content, raw, ...kind }
}

/** The model sometimes writes `variants` as JSON text, or the one draft beside it. */
function draftsIn(input: JsonObject): string {
  const variants = objects(parsedJson(input['variants']))
  return (variants.length > 0 ? variants : [input])
    .filter(({ body }) => text(body))
    .flatMap(({ label, subject, body }) => [text(label) && `### ${label}`, text(subject) && `**${subject}**`, body])
    .filter(Boolean)
    .join('\n\n')
}

/** A card, such as a recipe or an itinerary, as a list with one line for each of its records. */
function cardLines(value: Json, depth = 0): string[] {
  if (value === null || depth > MAX_DEPTH) return []
  const list = arr(value)
  if (list) return list.flatMap((one) => cardLines(arr(one) ? { one } : one, depth))
  const fields = Object.entries(obj(value) ?? { value }).flatMap(([name, field]) =>
    /(?:^|_)id$|itude$/.test(name) ? [] : [field],
  )
  const words = fields.filter((field) => text(field) || typeof field === 'number').join(' · ')
  const inner = fields.flatMap((field) => (typeof field === 'object' ? cardLines(field, depth + 1) : []))
  return words ? [`- ${words}`, ...inner.map((line) => `  ${line}`)] : inner
}

/** A recipe's steps name an ingredient by its id, as `{0001}`. */
function withIngredients(card: string, input: JsonObject): string {
  const names = new Map(objects(input['ingredients']).map(({ id, name }) => [`{${id}}`, text(name)]))
  return card.replace(/\{\w{1,20}\}/g, (mark) => names.get(mark) ?? mark)
}

/** Follows the files of one conversation. */
export class Outputs {
  readonly #files = new Map<string, string>()
  readonly #presented = new Set<string>()
  readonly #failed = new Set<Json | undefined>()

  /** `blocks`: those of all messages, because a file is presented, and a call fails, only after it was written. */
  constructor(blocks: readonly JsonObject[]) {
    for (const [at, { name, input, is_error, tool_use_id }] of blocks.entries()) {
      if (is_error === true) this.#failed.add(tool_use_id ?? blocks[at - 1] ?? '')
      if (name === 'present_files')
        for (const path of arr(obj(input)?.['filepaths']) ?? []) this.#presented.add(baseName(str(path) ?? ''))
    }
  }

  /** Undefined for any other call, including one that writes a working file. */
  read(call: JsonObject): Artifact | undefined {
    const [name, input] = [str(call['name']) ?? '', obj(call['input'])]
    if (!input || this.#failed.has(call['id']) || this.#failed.has(call)) return undefined
    if (name === 'create_file' || name === 'str_replace') return this.#file(input)
    const title = text(input['summary_title']) ?? text(input['title'])
    const card = (content: string | undefined, kind = MARKDOWN): Artifact | undefined =>
      content
        ? { type: 'artifact', id: title ?? 'document', kind, text: content, raw: input, ...(title && { title }) }
        : undefined
    if (/^message_compose_v\d+$/.test(name)) return card(draftsIn(input))
    if (/^\w+_display_v\d+$/.test(name)) return card(withIngredients(cardLines(input).join('\n'), input))
    return name === 'visualize:show_widget' ? card(str(input['widget_code']), 'text/html') : undefined
  }

  #file({ file_text: written, ...input }: JsonObject): Artifact | undefined {
    const path = str(input['path']) ?? ''
    if (!path.includes('/outputs/') && !this.#presented.has(baseName(path))) return undefined
    const [before, old] = [this.#files.get(path), text(input['old_str'])]
    const edited = old && before?.includes(old) ? before.replace(old, () => str(input['new_str']) ?? '') : undefined
    const content = str(written) ?? edited
    if (content === undefined) return undefined
    this.#files.set(path, content)
    return fileArtifact(path, content, { ...input, command: edited === undefined ? 'create' : 'update' })
  }
}
