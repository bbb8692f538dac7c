/** The ids of finds, by which a share's `accept` and `keep` name them. */
import { redaction } from '../../contract/api/social/share-preview.ts'
import { scopedId } from '../../crypto/scoped-id.ts'
import type { Span } from './detect/spans.ts'
import { fold } from './people/lexicon.ts'

export const idOf = (kind: Span['kind'], thing: string): string => scopedId('redaction', kind, thing).slice(0, 12)
export const wordId = (word: string): string => idOf('word', fold(word))

/** These kinds have one entry for a person or thing, however it is spelled. */
const grouped = new Set<Span['kind']>(redaction.shape.personal.unwrap().options)

/** The value from which a find's id is derived. `original` is the find's text. */
export const thingOf = ({ kind, identity }: Span, original: string): string => (grouped.has(kind) && identity) || original
