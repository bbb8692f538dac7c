/** Compares a ChatGPT export with its manifest, because a large export comes as several downloads. */
import { attempt } from '../../../../contract/attempt.ts'
import { importReason } from '../../../../contract/library/import-reasons.ts'
import { decode } from '../../reading/text.ts'
import { baseName } from '../detect.ts'
import { arr, obj, objects, text } from '../fields.ts'
import type { ExportSource, ImportItem } from '../format.ts'

const MAX_BYTES = 32 * 1024 * 1024
const holdsChats = /^(?:conversations(?:[-_]\d+)?|codex|group_chats)\.json$/i

export async function* missingParts({ files }: ExportSource, signal: AbortSignal): AsyncIterable<ImportItem> {
  const present = new Set(files.map(({ path }) => baseName(path)))
  for (const file of files) {
    if (baseName(file.path) !== 'export_manifest.json' || file.size > MAX_BYTES) continue
    const bytes = await file.bytes(MAX_BYTES, signal)
    const manifest = attempt(() => obj(JSON.parse(decode(bytes)))) ?? {}
    const listed = [
      ...objects(manifest['export_files']).map(({ path }) => path),
      ...Object.values(obj(manifest['logical_files']) ?? {}).flatMap((one) => arr(obj(one)?.['files']) ?? []),
    ]
    const missing = new Set(listed.map((path) => baseName(text(path) ?? '')).filter((name) => holdsChats.test(name))).difference(
      present,
    )
    const [first] = missing
    if (first) yield { type: 'warning', ref: file.path, reason: importReason('parts-missing', { files: missing.size, first }) }
    // Each download has a copy of the manifest.
    for (const name of missing) present.add(name)
  }
}
