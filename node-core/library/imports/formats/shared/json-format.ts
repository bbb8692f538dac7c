/** Builds formats that keep one chat in each JSON document, with its attachments in other files. */
import type { JsonObject, Source } from '../../../../contract/content.ts'
import { type Document, documents } from '../documents.ts'
import { type FilesByName, filesByName } from '../embedded.ts'
import { obj } from '../fields.ts'
import type { Format, FormatContext, ImportItem } from '../format.ts'
import { anyHead, candidates } from '../heads.ts'

/** `isAlone`: the export has no other file, so a document that is no chat should be reported. */
type Found = Document & { raw: JsonObject | undefined; files: FilesByName; isAlone: boolean }

export const jsonFormat = (
  source: Source,
  matches: (head: string) => boolean,
  read: (found: Found, context: FormatContext) => AsyncIterable<ImportItem>,
): Format => ({
  source,
  name: source,
  detect: async (from) => ((await anyHead(candidates(from, '.json'), matches)) ? 1 : 0),
  async *read(from, context) {
    const files = filesByName(from)
    for await (const found of documents(candidates(from, '.json'), context.signal))
      if ('type' in found) yield found
      else yield* read({ ...found, raw: obj(found.value), files, isAlone: from.files.length === 1 }, context)
  },
})
