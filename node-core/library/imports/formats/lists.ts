/** Finds conversation list files by the keys of their elements. */
import { isAttachment } from '../reading/names.ts'
import { baseName, headText, jsonFiles } from './detect.ts'
import type { ExportFile, ExportSource } from './format.ts'
import { shapeOf } from './heads.ts'

/** Maximum number of files sampled. */
const maxSampledFiles = 24

/** Ranks JSON files: names containing "conversation" or "chat" first, then by size. */
function likelyFiles(source: ExportSource): ExportFile[] {
  const weight = ({ path, size }: ExportFile) => (/conversation|chat/i.test(baseName(path)) ? 2 ** 60 : 0) + size
  return [...jsonFiles(source)].sort((a, b) => weight(b) - weight(a)).slice(0, maxSampledFiles)
}

/** Tests whether list elements at the start of the file have a key. */
export type ElementKeys = (key: string) => boolean

async function elementKeys(file: ExportFile): Promise<ElementKeys> {
  const shape = shapeOf(await headText(file))
  return (key) => ['[].', 'conversations[].', 'chats[].', ''].some((prefix) => shape.has(prefix + key))
}

/** True where the elements of one of the likely files pass `test`. */
export async function someFile(source: ExportSource, test: (has: ElementKeys) => boolean): Promise<boolean> {
  for (const file of likelyFiles(source)) if (test(await elementKeys(file))) return true
  return false
}

/** Returns files matching `named` and JSON files whose elements pass `test`. Keeps source order. */
export async function filesOf(source: ExportSource, named: RegExp, test: (has: ElementKeys) => boolean): Promise<ExportFile[]> {
  const found: ExportFile[] = []
  for (const file of jsonFiles(source))
    if (
      named.test(baseName(file.path)) ||
      ((source.files.length === 1 || !isAttachment(file.path)) && test(await elementKeys(file)))
    )
      found.push(file)
  return found
}
