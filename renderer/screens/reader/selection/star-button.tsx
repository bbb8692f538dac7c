import { Star } from 'lucide-react'
import type { UnitId } from '../../../../node-core/contract/ids.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import type { Stars } from '../stars.ts'

/** Stars the units as one passage, or removes their star. */
export function StarButton({ units, stars, done }: { units: readonly UnitId[]; stars: Stars; done: () => void }) {
  const text = useText()
  const isStarred = units.every(stars.has)
  return (
    <Button
      kind="quiet"
      onClick={() => {
        stars.toggle(units)
        done()
      }}
    >
      <Star size={16} fill={isStarred ? 'currentColor' : 'none'} aria-hidden />
      <span>{text(isStarred ? 'reader.unstar' : 'reader.star')}</span>
    </Button>
  )
}
