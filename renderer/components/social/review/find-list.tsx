/** Every find of a preview in one list, each with the words around it. */
import { useState } from 'react'
import type { Mark } from '../../../../node-core/contract/api/social/share-preview.ts'
import { MAX_PHRASE_LENGTH } from '../../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../button.tsx'
import { Field } from '../../forms/fields.tsx'
import { PlainForm } from '../../forms/form.tsx'
import { HideByDefault } from '../sharing/hide-by-default.tsx'
import social from '../social.module.css'
import css from './review.module.css'
import type { Review } from './use-review.ts'

const kinds: Mark['kind'][] = ['name', 'organization', 'health', 'money', 'uncertain', 'secret', 'contact', 'custom', 'word']

const scrollIntoView = (list: HTMLElement | null): void => void list?.parentElement?.scrollIntoView({ block: 'start' })

export function FindList({ review }: { review: Review }) {
  const text = useText()
  const [typed, setTyped] = useState('')
  const byKind = Map.groupBy(review.finds, ({ kind }) => kind)
  const moreWords = review.preview?.moreWords
  return (
    <section ref={scrollIntoView} className={social.stack} aria-label={text('redaction.list')}>
      <p className={social.soft}>{text('redaction.list.hint')}</p>
      {kinds.map(
        (kind) =>
          byKind.has(kind) && (
            <fieldset key={kind} className={social.group}>
              <legend>{text(`redaction.kind.${kind}`)}</legend>
              {byKind.get(kind)?.map((find) => (
                <label key={find.id} className={css.find}>
                  <input type="checkbox" checked={review.isHidden(find)} onChange={() => review.toggle(find)} />
                  <span dir="auto">
                    {find.before}
                    <b>{find.text.slice(0, 200)}</b>
                    {find.after}
                  </span>
                  {find.count > 1 && <small>{text('redaction.list.times', { count: find.count })}</small>}
                </label>
              ))}
              {kind === 'word' && review.words.length > 1 && !review.source.hidePersonal && (
                <div>
                  <Button
                    onClick={() =>
                      review.set(
                        review.words.map(({ id }) => id),
                        true,
                      )
                    }
                  >
                    {text('redaction.hide.words')}
                  </Button>
                </div>
              )}
              {kind === 'word' && moreWords && (
                <p className={social.soft}>{text('redaction.other.unlisted', { count: moreWords })}</p>
              )}
            </fieldset>
          ),
      )}
      <PlainForm className={social.inline} onSubmit={() => review.hideTexts([typed]) && setTyped('')}>
        <Field
          label={text('social.share.redact.more')}
          limit={MAX_PHRASE_LENGTH}
          value={typed}
          onChange={({ target }) => setTyped(target.value)}
        />
        <Button type="submit">{text('redaction.hide')}</Button>
      </PlainForm>
      {review.source.hidePersonal && <HideByDefault label={text('redaction.personal.remember')} />}
    </section>
  )
}
