import type { Source } from '../../../../node-core/contract/content.ts'
import { useText } from '../../../app/language/language.tsx'
import { sourceNames } from '../../../components/format/source-name.ts'
import type { Unit } from '../../../queries/units.ts'

/** The speaker label: “You”, or the name of the model, tool or service. */
export function useSpeaker(source: Source): (head: Unit) => string {
  const text = useText()
  return ({ role, author, model }) => {
    if (role === 'user') return author ?? text('reader.you')
    if (role === 'assistant') return author ?? model ?? sourceNames[source]
    return author ?? text(role === 'system' ? 'reader.system' : 'reader.tool')
  }
}
