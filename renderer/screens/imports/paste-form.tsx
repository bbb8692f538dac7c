import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { Link } from 'wouter'
import { type Captured, capture } from '../../../node-core/contract/api/library/capture.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { ErrorNotice, Notice } from '../../components/notice.tsx'
import { Actions } from '../../components/parts.tsx'
import { TextArea } from '../../components/social/controls.tsx'
import { ShareButton } from '../../components/social/share-button.tsx'
import css from './paste-form.module.css'

/** Saves a share link, a share page's HTML or copied text. */
export function PasteForm({ initial = '' }: { initial?: string }) {
  const text = useText()
  const client = useClient()
  const [pasted, setPasted] = useState(initial)
  const save = useMutation({
    mutationFn: () => client.upload(capture['captures.paste'], {}, new Blob([pasted])),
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
      <Actions>
        <Button disabled={save.isPending || pasted.trim() === ''} onClick={() => save.mutate()}>
          {text('extension.paste.save')}
        </Button>
      </Actions>
      {save.error && <ErrorNotice error={save.error} />}
      {save.data && <Saved {...save.data} />}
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
