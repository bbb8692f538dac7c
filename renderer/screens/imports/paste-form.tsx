import { useMutation } from '@tanstack/react-query'
import { useDeferredValue, useMemo, useState } from 'react'
import { Link } from 'wouter'
import { type Captured, capture } from '../../../node-core/contract/api/library/capture.ts'
import { labelsToConfirm } from '../../../node-core/text/speaker-labels.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { ErrorNotice, Notice } from '../../components/notice.tsx'
import { Actions } from '../../components/parts.tsx'
import { Select, TextArea } from '../../components/social/controls.tsx'
import { ShareButton } from '../../components/social/share-button.tsx'
import { isUnsent } from '../../offline/social/unsent.ts'
import css from './paste-form.module.css'

/** Saves a share link, a share page's HTML or copied text. */
export function PasteForm({ initial = '' }: { initial?: string }) {
  const text = useText()
  const client = useClient()
  const [pasted, setPasted] = useState(initial)
  const settled = useDeferredValue(pasted)
  const labels = useMemo(() => labelsToConfirm(settled), [settled])
  const [chosen, setChosen] = useState('')
  const me = labels?.find((label) => label === chosen)
  const save = useMutation({
    mutationFn: () => client.upload(capture['captures.paste'], { me }, new Blob([pasted])),
    onSuccess: () => setPasted(''),
  })
  return (
    <div className={css.form}>
      <TextArea
        label={text('extension.paste.label')}
        rows={3}
        value={pasted}
        onChange={(event) => setPasted(event.target.value)}
      />
      {labels && (
        <Select
          label={text('extension.paste.who', { first: labels[0], second: labels[1] })}
          value={me ?? ''}
          onChange={(event) => setChosen(event.target.value)}
          options={[
            ['', text('extension.paste.whole')],
            ...labels.map((label) => [label, text('extension.paste.me', { label })] as const),
          ]}
        />
      )}
      <Actions>
        <Button disabled={save.isPending || pasted.trim() === ''} onClick={() => save.mutate()}>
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
          <Saved {...save.data} />
        ))}
    </div>
  )
}

function Saved({ id, messages, incomplete, missingFiles }: Captured) {
  const text = useText()
  return (
    <Notice kind={incomplete ? 'warning' : 'note'}>
      <p role="status">
        {id ? text('extension.paste.saved', { count: messages }) : text('extension.paste.queued')}{' '}
        {incomplete && text('extension.paste.incomplete')}{' '}
        {missingFiles > 0 && text('extension.paste.files', { count: missingFiles })}
      </p>
      {id && (
        <div className={css.next}>
          <Link href={`/c/${id}`}>{text('extension.paste.open')}</Link>
          <ShareButton label={text('social.share')} source={{ items: [id] }} />
        </div>
      )}
    </Notice>
  )
}
