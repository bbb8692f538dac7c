import { useEffect, useRef } from 'react'
import { shares } from '../../../../node-core/contract/api/social/shares.ts'
import { webLinks } from '../../../../node-core/contract/api/social/web-links.ts'
import { guestLimits } from '../../../../node-core/contract/social/links/guest-reply.ts'
import { ExternalLink } from '../../../../node-core/view/markdown/elements.ts'
import { useText } from '../../../app/language/language.tsx'
import { withoutSaved } from '../../../queries/drafts.ts'
import { useMessageDraft } from '../../../queries/message-draft.ts'
import { useRead } from '../../../queries/social.ts'
import { eachFrame } from '../../../screens/reader/transcript/each-frame.ts'
import { ActionButton } from '../../forms/action-button.tsx'
import { TextArea } from '../../forms/fields.tsx'
import { Form } from '../../forms/form.tsx'
import { Notice } from '../../notice.tsx'
import social from '../social.module.css'
import css from './links.module.css'
import { ReplyList } from './reply-list.tsx'

const SETTLING_FRAMES = 30

/** The reader measures its rows as they come into view, which pushes the replies down, so one scroll is not enough. */
export function showLastGuestReply(): void {
  const reply = document.querySelector<HTMLElement>(`.${css.thread} li:last-child`)
  let frames = 0
  if (reply)
    eachFrame(reply, () => {
      reply.scrollIntoView({ block: 'center' })
      return frames++ < SETTLING_FRAMES
    })
}

interface Props {
  share: string
  /** True if the page already has a field that answers the guests. */
  hasAnswerField?: boolean
}

/** The replies that came through an own share's link, apart from those of friends. Renders nothing for a share without any. */
export function GuestReplies({ share, hasAnswerField = false }: Props) {
  const text = useText()
  const { data } = useRead(webLinks['web-links.replies'], { share })
  const isShown = data !== undefined && (data.items.length > 0 || data.mayAnswer || data.unreadable !== undefined)
  const hosted = useRead(shares['shares.get'], { share }, { enabled: isShown }).data?.hostedLink
  const answers = data?.items.filter(({ by }) => by !== 'guest').length
  const shownAnswers = useRef(answers)
  // The field that sends an answer can be far from the list.
  useEffect(() => {
    if ((answers ?? 0) > (shownAnswers.current ?? Infinity)) showLastGuestReply()
    shownAnswers.current = answers
  }, [answers])
  if (!isShown) return null
  const [earlier, current] = [data.items.filter(({ ended }) => ended), data.items.filter(({ ended }) => !ended)]
  return (
    <section className={css.thread} aria-label={text('links.guests')}>
      <h2>{text('links.guests')}</h2>
      {(current.length > 0 || (data.mayAnswer && earlier.length === 0 && !data.unreadable?.hostPage)) && (
        <p className={social.soft}>{text(current.length > 0 ? 'links.guests.about' : 'links.guests.none')}</p>
      )}
      <ReplyList replies={current} />
      {data.unreadable && (
        <Notice kind="warning">
          <p role="status">{text('links.unreadable', { count: data.unreadable.count })}</p>
          {data.unreadable.hostPage ? (
            <ExternalLink address={data.unreadable.hostPage}>{text('links.unreadable.open')}</ExternalLink>
          ) : (
            <p>{text('links.unreadable.ended')}</p>
          )}
        </Notice>
      )}
      {data.mayAnswer && current.length > 0 && !hasAnswerField && <Answer share={share} />}
      {hosted?.state === 'live' && hosted.replies && (
        <div>
          <ActionButton label={text('links.check')} action={(call) => call(webLinks['web-links.check'], { share })} />
        </div>
      )}
      {earlier.length > 0 && (
        <>
          <p className={social.soft}>{text('links.guests.ended')}</p>
          <ReplyList replies={earlier} />
        </>
      )}
    </section>
  )
}

function Answer({ share }: { share: string }) {
  const text = useText()
  const { draft, change } = useMessageDraft(`guests ${share}`)
  return (
    <Form
      kind="plain"
      submit={text('links.answer.send')}
      action={async (call) => {
        await call(webLinks['web-links.answer'], { share, text: draft.text, key: draft.key || undefined })
        return draft.text
      }}
      answered={(sent) => change((current) => ({ text: withoutSaved(sent)(current.text) }))}
    >
      <TextArea
        label={text('links.answer')}
        required
        rows={2}
        limit={guestLimits.text}
        value={draft.text}
        onChange={({ target }) => change({ text: target.value })}
      />
    </Form>
  )
}
