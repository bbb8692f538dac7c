import { useMutation } from '@tanstack/react-query'
import { type ReactNode, useDeferredValue, useMemo, useState } from 'react'
import { Link } from 'wouter'
import { type Captured, capture } from '../../../node-core/contract/api/library/capture.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import type { SpeakerAnswer } from '../../../node-core/contract/library/speakers.ts'
import { speakerChoices } from '../../../node-core/text/speaker-labels.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { openInvite } from '../../app/open-invite.ts'
import { Button } from '../../components/button.tsx'
import { ErrorNotice, Notice } from '../../components/notice.tsx'
import { Actions } from '../../components/parts.tsx'
import { TextArea } from '../../components/social/controls.tsx'
import { isUnsent } from '../../offline/social/unsent.ts'
import css from './paste-form.module.css'
import { SpeakerQuestion } from './speaker-question.tsx'
import { useReason } from './use-reason.ts'

/** A longer text is a conversation, even if it holds an invite. */
const LONGEST_INVITE_MESSAGE = 1000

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
  const save = useMutation({
    mutationFn: () =>
      client.upload(capture['captures.paste'], { ...answer, ...(isPrivate && { private: true }) }, new Blob([pasted])),
    onSuccess(result) {
      setPasted('')
      if (!isUnsent(result) && result.id) saved?.(result.id)
    },
  })
  return (
    <div className={css.form}>
      <TextArea
        label={text('extension.paste.label')}
        rows={3}
        value={pasted}
        onChange={(event) => setPasted(event.target.value)}
        onPaste={(event) => {
          const given = event.clipboardData.getData('text')
          if (given.length <= LONGEST_INVITE_MESSAGE && speakerChoices(given).length === 0 && openInvite(given))
            event.preventDefault()
        }}
      />
      {choices.length > 0 && <SpeakerQuestion choices={choices} answer={answer} choose={setChosen} />}
      <Actions>
        <Button kind={kind} disabled={save.isPending || pasted.trim() === ''} onClick={() => save.mutate()}>
          {text('extension.paste.save')}
        </Button>
      </Actions>
      {save.error && <ErrorNotice error={save.error} />}
      {save.data &&
        (isUnsent(save.data) ? (
          <Notice>
            <p role="status">{text('phone.paste')}</p>
          </Notice>
        ) : (
          <Saved {...save.data}>{save.data.id && !isPrivate && actions?.(save.data.id)}</Saved>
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
        {warnings.map((warning) => say(warning).words).join(' ')}{' '}
        {missingFiles > 0 && text('extension.paste.files', { count: missingFiles })}
      </p>
      {id && (
        <div className={css.next}>
          <Link href={`/c/${id}`}>{text('extension.paste.open')}</Link>
          {children}
        </div>
      )}
    </Notice>
  )
}
