/** Gives the selected units what the author's reader shows beside their text: sources, each document's kind, and the assistant's name. */
import type { SharePreview } from '../../../contract/api/social/share-preview.ts'
import type { Source } from '../../../contract/content.ts'
import { sharedModel } from '../../../contract/library/assistant-name.ts'
import { documentLanguage } from '../../../contract/library/document-language.ts'
import { withoutMarkers } from '../../../contract/library/inline-markers.ts'
import { sourceList, withSourceLinks } from '../../../contract/library/source-links.ts'
import { decoded } from '../../../contract/method.ts'
import { withoutOuterFences } from '../../../text/markdown-fences.ts'
import { documentOf } from './document-versions.ts'
import { type AccountCall, conversationOf, type LibraryReads, type Unit } from './select.ts'

type Citation = NonNullable<Unit['citations']>[number]

const markdownKinds: readonly Unit['kind'][] = ['prose', 'heading', 'list', 'quote', 'table', 'image']
/** A Deep Research marker that no citation explains. */
const researchMarker = /【[^【】\n]{0,40}†[^【】\n]{0,200}】/g
const isPublic = (citation: Citation): boolean => citation.public === true && citation.url !== undefined

function languageOf({ kind, data, language }: Unit): string | undefined {
  if (kind !== 'artifact') return kind === 'prose' ? undefined : language
  return documentLanguage(typeof data === 'object' && data !== null && 'kind' in data ? String(data.kind) : '', language)
}

/** The unit with links to its public sources, and after it a list of those that have no place in its text. */
function withSources(unit: Unit): Unit[] {
  const { citations = [], kind, language } = unit
  const isMarkdown = markdownKinds.includes(kind) || (kind === 'artifact' && language === 'markdown')
  const linked = isMarkdown ? withSourceLinks(unit.text, citations, isPublic) : undefined
  const text = linked ? withoutMarkers(linked.text).replace(researchMarker, '') : unit.text
  const list = sourceList(linked?.unplaced ?? citations.filter(isPublic))
  if (list && isMarkdown && kind === 'artifact') return [{ ...unit, text: `${text.trimEnd()}\n\n${list}\n` }]
  const { id, message, part, role, model, step } = unit
  // A block that held only a marker has nothing left to show.
  const own = text === unit.text ? [unit] : text.trim() ? [{ ...unit, text }] : []
  if (!list) return own
  return [
    ...own.map((one) => (one.kind === 'artifact' ? one : { ...one, text: `${one.text.trimEnd()}\n\n` })),
    { id, message, part, role, model, step, kind: 'list', text: `${list}\n\n` },
  ]
}

function countSources(units: readonly Unit[]): SharePreview['sources'] {
  const citations = units.flatMap((unit) => unit.citations ?? [])
  const distinct = (some: Citation[]): number => new Set(some.map(({ url, title, quote }) => url ?? title ?? quote)).size
  if (citations.length === 0) return undefined
  return { shared: distinct(citations.filter(isPublic)), leftOut: distinct(citations.filter((one) => !isPublic(one))) }
}

/** `all` are the selected units with every version. Their order names the documents, so that an update renames none. */
export async function asShown(
  library: Pick<LibraryReads, 'conversations.get'>,
  call: AccountCall,
  units: readonly Unit[],
  all: readonly Unit[] = units,
): Promise<{ units: Unit[]; sources: SharePreview['sources'] }> {
  const sources = new Map<string, Source>()
  for (const conversation of new Set(units.map(({ id }) => conversationOf(id))))
    sources.set(conversation, decoded(await library['conversations.get']({ conversation }, call)).source)
  const documents = [...new Set([...all, ...units].filter(({ kind }) => kind === 'artifact').map(documentOf))]
  const shown = units.flatMap((unit) => {
    const { role, kind, step, model } = unit
    const source = sources.get(conversationOf(unit.id))
    const isAnswer = !step && (role === 'assistant' || role === 'tool' || model !== undefined)
    return withSources({
      ...unit,
      text: withoutOuterFences(unit),
      language: languageOf(unit),
      model: isAnswer && source ? sharedModel(source, model) : model,
      // The provider's id can be a path, or name what a later version took out.
      ...(kind === 'artifact' && { name: `document-${documents.indexOf(documentOf(unit)) + 1}`, data: undefined }),
    })
  })
  return { units: shown, sources: countSources(units) }
}
