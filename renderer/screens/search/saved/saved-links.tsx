import { Lock, Search } from 'lucide-react'
import { useSearchParams } from 'wouter'
import { useText } from '../../../app/language/language.tsx'
import { ListHeading, Row } from '../../../components/row.tsx'
import { useSavedSearches } from '../../../queries/library/saved-searches.ts'

/** Links to the saved searches, if there are any. */
export default function SavedLinks() {
  const text = useText()
  const [address] = useSearchParams()
  const { data = [] } = useSavedSearches()
  if (data.length === 0) return null
  return (
    <>
      <ListHeading name={text('organize.saved')} />
      <div>
        {data.map(({ id, name, keepsPrivate }) => (
          <Row
            key={id}
            href={`/search?saved=${id}`}
            name={name}
            title={name}
            current={address.get('saved') === id}
            icon={<Search size={16} aria-hidden />}
            aside={keepsPrivate && <Lock size={12} role="img" aria-label={text('organize.keeps-private')} />}
          />
        ))}
      </div>
    </>
  )
}
