/** Finds what identifies people without having a fixed shape: names, employers and schools, health and money. */
import type { Span } from '../detect/spans.ts'
import type { Reading } from './context.ts'
import { lexiconFor } from './lexicon.ts'
import { findNames } from './names.ts'
import { findOrganizations } from './organizations.ts'
import { findPassages } from './passages.ts'
import { findPersons, type KnownNames } from './persons.ts'
import { findUncasedNames } from './uncased-names.ts'

export interface PeopleOptions {
  known?: KnownNames | undefined
  /** The share does not name its author, so the user's own name is removed by default. */
  anonymous?: boolean | undefined
  /** Skips the lists of names, for a text that has no use for them. */
  withoutLexicon?: boolean | undefined
}

/** `authors` were found in git's output. Names inside `addresses` belong to streets. */
export async function findPeople(
  reading: Reading,
  { authors, addresses }: { authors: readonly Span[]; addresses: readonly Span[] },
  { known, anonymous = false, withoutLexicon }: PeopleOptions,
): Promise<Span[]> {
  const lexicon = await lexiconFor(!withoutLexicon)
  const organizations = findOrganizations(reading, lexicon)
  const taken = new Uint8Array(reading.text.length)
  for (const { start, end } of [...organizations, ...addresses]) taken.fill(1, start, end)
  const names = [...findNames(reading, lexicon), ...findUncasedNames(reading, lexicon)].filter(({ start }) => !taken[start])
  const persons = findPersons(reading, { names, authors }, { ...known, isAnonymous: anonymous }, lexicon)
  const passages = findPassages(
    reading,
    persons.toSorted((a, b) => a.start - b.start),
    lexicon,
  )
  return [...persons, ...[...organizations, ...passages].map((span) => ({ ...span, isListed: true }))]
}
