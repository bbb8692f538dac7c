import { type ConsentRequest, consents } from '../../../node-core/contract/api/social/consents.ts'
import { cardOf } from '../../../node-core/contract/social/card.ts'
import type { ConsentAnswer } from '../../../node-core/contract/social/policy.ts'
import { CardView } from '../../../node-core/view/card.ts'
import { KitContext } from '../../../node-core/view/kit.ts'
import { useText } from '../../app/language/language.tsx'
import { appKit } from '../../components/content/kit.ts'
import { ActionButton, Fold } from '../../components/social/controls.tsx'
import { PersonRow } from '../../components/social/person.tsx'
import { ReceivedPost } from '../../components/social/received-post.tsx'
import css from '../../components/social/social.module.css'

/** Someone's request to share content that concerns the user. */
export function Consent({ request }: { request: ConsentRequest }) {
  const text = useText()
  const { id: share, author, audience, answer, terms, rule } = request
  const button = (given: ConsentAnswer) => (
    <ActionButton
      label={text(`social.consent.${given}`)}
      action={(call) => call(consents['consents.answer'], { share, terms, answer: given })}
    />
  )
  const content = (
    <>
      {request.highlight && (
        <KitContext value={appKit}>
          <CardView card={{ ...cardOf(request), comment: undefined }} />
        </KitContext>
      )}
      <ReceivedPost post={request} review />
    </>
  )
  return (
    <article className={css.card}>
      <PersonRow person={author}>{answer && <span className={css.badge}>{text(`social.answer.${answer}`)}</span>}</PersonRow>
      <p>{text('social.notice.consent-request', { name: author.name })}</p>
      <p className={css.soft}>
        {text('social.share.audience')}:{' '}
        {audience.public
          ? text('social.audience.public')
          : audience.link
            ? text('social.share.link')
            : `${text('social.nav.circles')} (${audience.circles}), ${text('social.nav.people')} (${audience.people})`}{' '}
        · {text(`social.rule.${rule}`)}
      </p>
      {answer ? <Fold title={text('social.details')}>{content}</Fold> : content}
      <div className={css.row}>
        {button(answer === 'granted' ? 'withdrawn' : 'granted')}
        {!answer && button('objected')}
      </div>
    </article>
  )
}
