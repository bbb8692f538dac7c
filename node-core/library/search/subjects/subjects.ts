/** Finds the subjects of a library without a model. A subject is a name and a search, so it needs no storage and grants nothing. */
import { setImmediate } from 'node:timers/promises'
import { documentRoles } from '../../../ports/documents.ts'
import { IN_TITLE } from '../../../text/search/query.ts'
import type { FindDeps } from '../find.ts'
import { talk } from '../related/related.ts'
import { createSelect } from '../select.ts'
import { languageOf } from '../text/languages.ts'
import { type Cluster, clustersOf, MIN_MEMBERS, type Sample } from './cluster.ts'
import { createVocabulary, type Vocabulary } from './words.ts'

export interface FoundSubject {
  name: string
  q: string
}
/** `account` and `conversations` are local ids. Only those conversations are read. */
export type FindSubjects = (account: number, conversations: number[], signal: AbortSignal) => Promise<FoundSubject[]>

const MAX_SUBJECTS = 30
const MAX_CLUSTERS = 48
const MIN_PRECISION = 0.6
/** The start of a conversation says what it is about. */
const READ = { messages: 6, characters: 2000 }
const CONVERSATIONS_PER_STEP = 20
/** ChatGPT puts “Branch · ” before the title of a chat that continues another, in the user's language. */
const branchPrefix = /^(?:\S+ · )+/

function nameOf(stems: readonly string[], { spelling }: Vocabulary): string {
  const name = stems.map(spelling).join(', ')
  return name.charAt(0).toUpperCase() + name.slice(1)
}

/** Without quotes, a search would take a word of a script without spaces apart. */
const searched = (word: string): string => (/\p{Lo}/u.test(word) ? `"${word}"` : word.toLowerCase())

export function createFindSubjects(deps: Pick<FindDeps, 'indexOf' | 'texts'>): FindSubjects {
  const select = createSelect(deps)

  async function read(account: number, ids: number[], { stemsIn }: Vocabulary, signal: AbortSignal) {
    const wanted = new Set(ids)
    const all = await deps.indexOf(account).documentsOf((id) => wanted.has(id))
    const byConversation = Map.groupBy(all, ({ conversation }) => conversation)
    const samples: (Sample & { id: number })[] = []
    for (const id of ids) {
      if (samples.length % CONVERSATIONS_PER_STEP === 0) await setImmediate(undefined, { signal })
      const hits = byConversation.get(id)?.filter(({ role }) => talk.has(role)) ?? []
      const { title = [], messages = [] } = Object.groupBy(hits, ({ role }) =>
        role === documentRoles.title ? 'title' : 'messages',
      )
      const documents = await deps.texts.documents(account, [...title, ...messages.slice(0, READ.messages)])
      samples.push({
        id,
        title: stemsIn(documents.find(Boolean)?.conversation?.title?.replace(branchPrefix, '') ?? ''),
        text: documents.slice(title.length).flatMap((one) => stemsIn(one?.text.slice(0, READ.characters) ?? '')),
      })
    }
    return samples
  }

  return async (account, ids, signal) => {
    const language = languageOf({ required: [], excluded: [] }, await deps.indexOf(account).language())
    const vocabulary = await createVocabulary(language)
    const wordOf = (stem: string): string => searched(vocabulary.spelling(stem))
    const all = await read(account, ids, vocabulary, signal)
    // Copies and branches of one chat are alike whatever their titles say, so they share one sample.
    const copies = [...Map.groupBy(all, ({ text }) => text.join()).values()]
    const samples = copies.flatMap((same) => same.slice(0, 1))
    const positions = new Map(copies.flatMap((same, at) => same.map(({ id }) => [id, at])))
    /** A search takes more than the stem: “auto” also finds “AutoTrader”. A word that finds too much else is left out. */
    async function searchFor({ stems, names, members }: Cluster): Promise<string | undefined> {
      const words: string[] = []
      const found = new Set<number>()
      for (const stem of new Set([...stems, ...names])) {
        const hits = await select(account, { q: `${IN_TITLE} ${wordOf(stem)}` }, signal)
        const sampled = hits.flatMap((id) => positions.get(id) ?? [])
        const inside = sampled.filter((at) => members.has(at))
        if (inside.length < MIN_PRECISION * sampled.length || inside.every((at) => found.has(at))) continue
        words.push(wordOf(stem))
        for (const at of inside) found.add(at)
      }
      return found.size >= Math.max(MIN_MEMBERS, members.size / 2) ? `${IN_TITLE} ${words.join(' OR ')}` : undefined
    }
    const subjects: (FoundSubject & { clarity: number })[] = []
    for (const cluster of clustersOf(samples).take(MAX_CLUSTERS)) {
      await setImmediate(undefined, { signal })
      const q = await searchFor(cluster)
      if (q) subjects.push({ name: nameOf(cluster.names, vocabulary), q, clarity: cluster.clarity })
    }
    return subjects
      .sort((a, b) => b.clarity - a.clarity)
      .slice(0, MAX_SUBJECTS)
      .map(({ name, q }) => ({ name, q }))
  }
}
