/** Joins the fields of a share into one text, and runs the rules on it. */
import type { ShareSource } from '../../contract/api/social/shares.ts'
import type { Scans } from './detect/blocks.ts'
import { countUpTo } from './detect/decode.ts'
import { type DetectOptions, detect } from './detect/detect.ts'
import type { Field } from './field.ts'
import { wordId } from './ids.ts'
import { isJson } from './is-json.ts'
import { wordsOfAnswers } from './people/common-words.ts'
import { fold, lexiconFor } from './people/lexicon.ts'
import { modelNames, type ScoredPassage } from './people/model-names.ts'
import { otherWordsIn } from './people/other-words.ts'
import type { Candidates } from './people/people.ts'
import { findsByField, type Surroundings, thingsIn } from './surroundings.ts'

export interface ReadOptions extends DetectOptions, Pick<ShareSource, 'accept'> {
  /** What the name model has read. */
  scored?: readonly ScoredPassage[] | undefined
  /** Skips the lists of names, for a text that has no use for them. */
  withoutLexicon?: boolean | undefined
  /** The finds in the conversation that the fields are a part of. */
  surroundings?: Surroundings | undefined
}

async function candidatesIn(
  fields: readonly Field[],
  { withoutLexicon, withoutListed, scored = [], names = [], accept = [], surroundings }: ReadOptions,
): Promise<Candidates & { hasOtherLanguage: boolean }> {
  const lexicon = await lexiconFor(!withoutLexicon)
  const { people, employers, others } = modelNames(scored, lexicon)
  const isInAnswers = wordsOfAnswers(fields)
  const { words, hasOtherLanguage } = otherWordsIn(withoutListed ? [] : fields, others, isInAnswers, lexicon)
  const earlier = names.flatMap(({ kind, spellings }) => (kind === 'word' ? spellings : []))
  const otherWords = [...new Map([...words, ...earlier].map((word) => [fold(word), word])).values()]
  const known = thingsIn(surroundings)
  const hideable = accept.length > 0 ? new Set([...otherWords, ...known.words]) : []
  return {
    lexicon,
    hasTitle: !!fields[0]?.isTitle,
    isInAnswers,
    people,
    introduced: known.people,
    employers: [...employers, ...known.organizations],
    otherWords,
    hiddenWords: [...hideable].filter((word) => accept.includes(wordId(word))),
    hasOtherLanguage,
  }
}

/** `placed` has the range of each field in `text`. Error: `bad-request` for an unknown region. */
export async function readFields(fields: readonly Field[], options: ReadOptions) {
  let text = ''
  const placed = fields.map((field) => {
    text += (field.continues ? '\n' : '\0') + field.text
    return { start: text.length - field.text.length, end: text.length, json: isJson(field.text) }
  })
  const ends = placed.map(({ end }) => end)
  const fieldAt = (at: number): Field | undefined => fields[countUpTo(ends, at)]
  const jsonFields = placed.filter(({ json }) => json)
  const candidates = await candidatesIn(fields, options)
  const detected = await detect(text, jsonFields, (at) => fieldAt(at)?.voice ?? 'user', candidates, options)
  return { text, placed, fieldAt, candidates, ...detected }
}

export async function readSurroundings(
  fields: readonly Field[],
  options: ReadOptions,
): Promise<{ surroundings: Surroundings; scans: Scans }> {
  const { text, placed, spans, scans } = await readFields(fields, options)
  return { surroundings: findsByField(text, placed, spans), scans }
}
