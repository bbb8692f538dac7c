import { useText } from '../../app/language/language.tsx'
import type { ByMeaning } from '../../queries/library/meaning.ts'

/** Says why matches by meaning may be missing. */
export function MeaningStatus({ meaning: { isPending, first, status } }: { meaning: ByMeaning }) {
  const text = useText()
  const { state, done = 0, total = 0, error } = status ?? {}
  if (isPending) return first.length === 0 ? text('search.meaning.looking') : null
  if (error) return text(error.code === 'model-damaged' ? 'search.meaning.damaged' : 'search.meaning.failed')
  return state === 'indexing' || state === 'paused' ? text(`search.meaning.${state}`, { done, total }) : null
}
