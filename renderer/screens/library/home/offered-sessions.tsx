import { Link } from 'wouter'
import { team } from '../../../../node-core/contract/api/social/team.ts'
import { useText } from '../../../app/language/language.tsx'
import buttons from '../../../components/button.module.css'
import { Row } from '../../../components/row.tsx'
import { useItems } from '../../../queries/api.ts'
import { Section, TitleOf } from './section.tsx'

/** The sessions that wait to be shared with their projects' circles. */
export default function OfferedSessions() {
  const text = useText()
  const { data } = useItems(team['offers.list'], { fresh: true })
  const review = (
    <Link href="/offers" className={`${buttons['button']} ${buttons['primary']}`}>
      {text('team.offers.review')}
    </Link>
  )
  return (
    <Section title={text('team.offers')} action={review} first={3} layout="rows">
      {data?.map((one) => (
        <Row
          large
          key={one.conversation}
          href={`/c/${one.conversation}`}
          name={<TitleOf {...one} />}
          aside={text('team.offers.to', { circle: one.circle.name })}
        />
      ))}
    </Section>
  )
}
