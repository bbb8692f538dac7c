/** Adds up what two versions of a share hide and leave out. Pure. */
import type { ShareSource } from '../../../contract/api/social/shares.ts'
import type { Unapplied } from './share-record.ts'

type Key = keyof ShareSource
type Merge<Value> = (own: Value, other: Value) => Value
/**
 * How one choice is merged. `own` is the version whose content won.
 * - `selection`: it decides which parts are shared. It is merged if the other version may have changed the selection.
 * - `always`: it is merged in any case.
 * - `'text'`: the author wrote it. The other version's text counts if only that version changed it.
 * - `'own'`: it restricts nothing, and belongs to the content that won.
 */
type Rule<Value> = { selection: Merge<Value> } | { always: Merge<Value> } | 'text' | 'own'

type List<T> = T[] | undefined
const distinct = <T>(items: readonly T[]): T[] => [...new Map(items.map((item) => [JSON.stringify(item), item])).values()]
const united = <T>(a: List<T>, b: List<T>): List<T> => (a || b) && distinct([...(a ?? []), ...(b ?? [])])
function common<T>(a: List<T>, b: List<T>): List<T> {
  const others = new Set(b?.map((item) => JSON.stringify(item)))
  return a?.filter((item) => others.has(JSON.stringify(item)))
}
const either: Merge<boolean | undefined> = (own, other) => own || other
const unlessTurnedOff: Merge<boolean | undefined> = (own, other) => (other === false ? false : own)

const commonItems: Merge<ShareSource['items']> = (own, other) => {
  const same = common(own, other)
  // If they have no item in common, one names a conversation and the other some of its messages.
  return same?.length ? same : own?.some((item) => item.includes('-')) ? own : other
}

/** Clears each heading that the other version lacks. The user may have changed it there because it revealed too much. */
const commonHeadings: Merge<ShareSource['headings']> = (own, other) =>
  own?.map((heading) => (other?.some(({ text }) => text === heading.text) ? heading : { ...heading, text: '' }))

/** A new key of `ShareSource` does not compile until it has a rule here. */
const rules: { readonly [Name in Key]-?: Rule<ShareSource[Name]> } = {
  items: { selection: commonItems },
  headings: { selection: commonHeadings },
  omit: { selection: united },
  // Two branches have no common leaf. `commonContents` keeps only the units that both have.
  leaf: { selection: (own) => own },
  include: { selection: common },
  toolOutput: { selection: unlessTurnedOff },
  attachments: { selection: unlessTurnedOff },
  // An absent list allows every file.
  unchecked: { selection: (own, other) => (own && other ? common(own, other) : (own ?? other)) },
  summary: { selection: (own, other) => own && other },
  versions: { selection: common },
  pictures: { selection: common },
  redact: { always: united },
  accept: { always: united },
  names: { always: united },
  keep: { always: common },
  hidePersonal: { always: either },
  hideSecrets: { always: either },
  anonymous: { always: either },
  region: { always: (own, other) => own ?? other },
  stakeholders: { always: united },
  title: 'text',
  comment: 'text',
  warning: 'text',
  alt: 'own',
  quote: 'own',
  // These apply to one request, and are never stored.
  quotePassage: 'own',
  highlight: 'own',
  highlightUnit: 'own',
  cardUnit: 'own',
  nameModel: 'own',
}
const entries = Object.entries(rules) as [Key, Rule<unknown>][]

export const textKeys = entries.flatMap(([key, rule]) => (rule === 'text' ? key : [])) as Unapplied['texts']
export const selectionKeys: Key[] = entries.flatMap(([key, rule]) => (typeof rule === 'object' && 'selection' in rule ? key : []))

/** Combines both versions' choices, so that later edits and updates reveal nothing that either version hid. */
export function unitedSource(own: ShareSource, { source: other, texts, selects }: Unapplied): ShareSource {
  function merged(key: Key, rule: Rule<unknown>): unknown {
    if (rule === 'own') return own[key]
    if (rule === 'text') return texts.some((changed) => changed === key) ? other[key] : own[key]
    if ('always' in rule) return rule.always(own[key], other[key])
    return selects ? rule.selection(own[key], other[key]) : own[key]
  }
  return Object.fromEntries(entries.map(([key, rule]) => [key, merged(key, rule)]).filter(([, value]) => value !== undefined))
}
