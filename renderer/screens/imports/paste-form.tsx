import { ClipboardPaste } from 'lucide-react'
import { type ReactNode, useDeferredValue, useMemo, useState } from 'react'
import { Link } from 'wouter'
import { type Captured, capture } from '../../../node-core/contract/api/library/capture.ts'
import { conversations } from '../../../node-core/contract/api/library/conversations.ts'
import { linkSiteOf } from '../../../node-core/contract/capture.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import type { SpeakerAnswer } from '../../../node-core/contract/library/speakers.ts'
import { speakerChoices } from '../../../node-core/text/speaker-labels.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { useIsAway } from '../../app/offline-context.tsx'
import { openInvite } from '../../app/open-invite.ts'
import { pastedText, readClipboard } from '../../app/pasted-text.ts'
import { Button } from '../../components/button.tsx'
import { TextArea } from '../../components/forms/fields.tsx'
import { useIsTouch } from '../../components/hooks/use-media.ts'
import { ErrorNotice, Notice } from '../../components/notice.tsx'
import { Actions } from '../../components/parts.tsx'
import { isUnsent } from '../../offline/social/unsent.ts'
import { useRead } from '../../queries/api.ts'
import { useWrite } from '../../queries/write.ts'
import { usePublicLinkWarning } from './copy-steps.tsx'
import css from './paste-form.module.css'
import { SpeakerQuestion } from './speaker-question.tsx'
import { useReason } from './use-reason.ts'

/** A longer text is a conversation, even if it holds an invite. */
const LONGEST_INVITE_MESSAGE = 1000

const opensInvite = (given: string): boolean =>
  given.length <= LONGEST_INVITE_MESSAGE && speakerChoices(given).length === 0 && openInvite(given)

/** Saves a share link, a share page's HTML or copied text. */
export function PasteForm({
  initial = '',
  kind = 'plain',
  isPrivate = false,
  saved,
  actions,
}: {
  initial?: string
  kind?: 'plain' | 'primary'
  isPrivate?: boolean
  saved?(id: ConversationId): void
  /** Further buttons for the saved conversation. */
  actions?(id: ConversationId): ReactNode
}) {
  const text = useText()
  const client = useClient()
  const [pasted, setPasted] = useState(initial)
  const settled = useDeferredValue(pasted)
  const choices = useMemo(() => speakerChoices(settled), [settled])
  const [chosen, setChosen] = useState<SpeakerAnswer>()
  const isOffered = choices.some(({ speakers }) => speakers.some(({ label }) => label === chosen?.me))
  const answer = isOffered ? chosen : choices.length > 0 ? { document: true } : undefined
  const save = useWrite(
    (_, given: string) =>
      // Pasting one chat asks for it, even if it was deleted.
      client.upload(
        capture['captures.paste'],
        { ...answer, keepDeleted: false, ...(isPrivate && { private: true }) },
        new Blob([given]),
      ),
    {
      // A phone's paste says below that it waits.
      reload: !useIsAway(),
      answered: (_, given) => setPasted((now) => (now === given ? '' : now)),
      done: (result) => !isUnsent(result) && result.id && saved?.(result.id),
    },
  )
  const isTouch = useIsTouch()
  const [hasNoClipboard, setNoClipboard] = useState(false)
  async function paste(): Promise<void> {
    const given = await readClipboard(navigator.clipboard)
    setNoClipboard(given.trim() === '')
    save.reset()
    if (!opensInvite(given)) setPasted(given)
  }
  return (
    <div className={css.form}>
      <TextArea
        label={text('extension.paste.label')}
        rows={3}
        value={pasted}
        onChange={(event) => setPasted(event.target.value)}
        onPaste={(event) => opensInvite(pastedText(event.clipboardData)) && event.preventDefault()}
      />
      {choices.length > 0 && <SpeakerQuestion choices={choices} answer={answer} choose={setChosen} />}
      <Actions>
        {isTouch && pasted.trim() === '' ? (
          <Button kind={kind} onClick={paste}>
            <ClipboardPaste size={16} aria-hidden />
            {text('extension.paste.button')}
          </Button>
        ) : (
          <Button kind={kind} disabled={save.isPending || pasted.trim() === ''} onClick={() => save.run(pasted)}>
            {text('extension.paste.save')}
          </Button>
        )}
      </Actions>
      {hasNoClipboard && pasted.trim() === '' && !save.answer && <p role="status">{text('extension.paste.empty')}</p>}
      <ErrorNotice error={save.error} />
      {save.answer &&
        (isUnsent(save.answer) ? (
          <Notice>
            <p role="status">{text('phone.paste')}</p>
          </Notice>
        ) : (
          <Saved {...save.answer}>{save.answer.id && !isPrivate && actions?.(save.answer.id)}</Saved>
        ))}
    </div>
  )
}

function Saved({ id, messages, missingFiles, warnings = [], children }: Captured & { children: ReactNode }) {
  const text = useText()
  const say = useReason()
  return (
    <Notice kind={warnings.some(({ code }) => code !== 'kept-whole') ? 'warning' : 'note'}>
      <p role="status">
        {id ? text('extension.paste.saved', { count: messages }) : text('extension.paste.queued')}{' '}
        {warnings
          .map((warning) => (warning.code === 'kept-whole' ? text('extension.paste.answer') : say(warning).words))
          .join(' ')}{' '}
        {missingFiles > 0 && text('extension.paste.files', { count: missingFiles })}
      </p>
      {id && <LinkNotes id={id} />}
      {id && (
        <div className={css.next}>
          <Link href={`/c/${id}`}>{text('extension.paste.open')}</Link>
          {children}
        </div>
      )}
    </Notice>
  )
}

function LinkNotes({ id }: { id: ConversationId }) {
  const text = useText()
  const warning = usePublicLinkWarning()
  const { data } = useRead(conversations['conversations.get'], { conversation: id })
  const site = data && linkSiteOf(data)
  if (!site) return null
  return (
    <>
      <p>{warning(site)}</p>
      {data.archived && <p>{text('extension.paste.archived')}</p>}
    </>
  )
}
