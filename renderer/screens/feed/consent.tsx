import { type ConsentRequest, consents } from '../../../node-core/contract/api/social/consents.ts'
import type { ConsentAnswer } from '../../../node-core/contract/social/policy.ts'
import { useText } from '../../app/language/language.tsx'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Disclosure } from '../../components/forms/disclosure.tsx'
import { PersonRow } from '../../components/social/people/person.tsx'
import { ShareCard } from '../../components/social/sharing/share-card.tsx'
import css from '../../components/social/social.module.css'

/** Someone's request to share content that concerns the user. */
export function Consent({ request }: { request: ConsentRequest }) {
  const text = useText()
  const content = <ShareCard id={request.id} post={request} review />
  return (
    <article className={css.card}>
      <ConsentTerms request={request} />
      {request.answer ? <Disclosure title={text('social.details')}>{content}</Disclosure> : content}
      <ConsentAnswers request={request} />
    </article>
  )
}

export function ConsentTerms({ request: { author, audience, answer, rule, reason } }: { request: ConsentRequest }) {
  const text = useText()
  return (
    <>
      <PersonRow person={author}>{answer && <span className={css.badge}>{text(`social.answer.${answer}`)}</span>}</PersonRow>
      <p>
        {text(reason === 'quoted' && rule === 'author' ? 'social.notice.quote' : 'social.notice.consent-request', {
          name: author.name,
        })}
      </p>
      <p className={css.soft}>
        {text('social.share.audience')}:{' '}
        {audience.public
          ? text('social.audience.public')
          : audience.link
            ? text('social.share.link')
            : `${text('social.nav.circles')} (${audience.circles}), ${text('social.nav.people')} (${audience.people})`}{' '}
        · {text(`social.rule.${rule}`)}
      </p>
    </>
  )
}

export function ConsentAnswers({ request: { id: share, answer, terms } }: { request: ConsentRequest }) {
  const text = useText()
  const button = (given: ConsentAnswer) => (
    <ActionButton
      label={text(`social.consent.${given}`)}
      action={(call) => call(consents['consents.answer'], { share, terms, answer: given })}
    />
  )
  return (
    <div className={css.row}>
      {button(answer === 'granted' ? 'withdrawn' : 'granted')}
      {!answer && button('objected')}
    </div>
  )
}
