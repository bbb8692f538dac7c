/** "As a file": saves a share as one HTML file. It needs no profile and no network. */

import { FileDown } from 'lucide-react'
import { useState } from 'react'
import { useIntl } from 'react-intl'
import { type ShareSource, shares } from '../../../../node-core/contract/api/social/shares.ts'
import { textIn } from '../../../../node-core/contract/social/highlight.ts'
import { fileLanguages, MIN_FILE_PASSPHRASE, suggestPassphrase } from '../../../../node-core/contract/social/share-file.ts'
import { useText } from '../../../app/language/language.tsx'
import type { Call } from '../../../client.ts'
import { usePreview } from '../../../queries/share-preview.ts'
import { useProfile, useSnapshot } from '../../../queries/social.ts'
import { isSame } from '../../../queries/writes.ts'
import { Button } from '../../button.tsx'
import { CopyButton } from '../../copy-button.tsx'
import { Checkbox, Field } from '../../forms/fields.tsx'
import { limitOf } from '../../forms/limits.ts'
import { useThrottled } from '../../hooks/use-throttled.ts'
import { Modal } from '../../overlays/modal.tsx'
import { ShareSheetButton, savePage } from '../../share-sheet.tsx'
import { Pending } from '../controls.tsx'
import { usePageNotes } from '../links/page-notes.tsx'
import { ReviewDialog, SendButton } from '../review/review-dialog.tsx'
import { useReview } from '../review/use-review.ts'
import css from '../social.module.css'
import { SavedTexts } from './saved-texts.tsx'
import { toggled } from './share-policy.tsx'

type Edited = { id: string; source: ShareSource }
/** The content to save, or an existing share whose selection to save. */
type Subject = { source: ShareSource; edited: Edited | undefined } | { share: string }

export function ShareAsFile({ disabled, ...subject }: Subject & { disabled?: boolean }) {
  const text = useText()
  const [open, setOpen] = useState(false)
  const close = (): void => setOpen(false)
  return (
    <>
      <Button kind="quiet" className={css.minor} disabled={disabled} onClick={() => setOpen(true)}>
        <FileDown size={16} aria-hidden />
        {text('file.open')}
      </Button>
      {open &&
        ('share' in subject ? (
          <SharedBefore share={subject.share} close={close} />
        ) : (
          <FileForm initial={subject.source} share={subject.edited} close={close} />
        ))}
    </>
  )
}

function SharedBefore({ share, close }: { share: string; close: () => void }) {
  const { data, error } = useSnapshot('share-source', shares['shares.get'], { share })
  const text = useText()
  const highlight =
    data?.content && data.highlight?.chosen && !data.highlight.result ? textIn(data.content.units, data.highlight) : undefined
  if (data) return <FileForm initial={{ ...data.source, highlight }} share={data} close={close} />
  return (
    error && (
      <Modal title={text('file.title')} close={close}>
        <Pending error={error} />
      </Modal>
    )
  )
}

const selecting = new Set(['items', 'omit', 'leaf', 'include', 'toolOutput'])

/** Omits an existing share's selection. The node would resolve it again, and include the turns that were written since. */
function requestFor(source: ShareSource, share: Edited | undefined) {
  if (!share) return source
  const changes = Object.entries(source).filter(
    ([name, value]) => !selecting.has(name) || !isSame(value, share.source[name as keyof ShareSource]),
  )
  return { ...(Object.fromEntries(changes) as ShareSource), share: share.id }
}

function FileForm({ initial, share, close }: { initial: ShareSource; share: Edited | undefined; close: () => void }) {
  const text = useText()
  const { locale } = useIntl()
  const hasProfile = Boolean(useProfile().data?.profile)
  const [source, setSource] = useState<ShareSource>({ ...initial, anonymous: true, hideSecrets: true })
  const withName = !source.anonymous
  const [withInvite, setWithInvite] = useState(false)
  const [encrypt, setEncrypt] = useState(false)
  const [passphrase, setPassphrase] = useState('')
  const [saved, setSaved] = useState<File>()
  // A file that was made before a further redaction or a passphrase must not be offered.
  const choices = JSON.stringify([source, withInvite, encrypt, passphrase])
  const [savedFor, setSavedFor] = useState('')
  const previewed = useThrottled(source, 400)
  const preview = usePreview('share-file-preview', shares['shares.preview'], requestFor(previewed, share))
  const tooShort = encrypt && passphrase.trim().length < MIN_FILE_PASSPHRASE
  const page = usePageNotes(previewed, preview.data, { drawn: true })
  const refused = preview.data?.saved ?? []
  const ready = preview.isReady && refused.length === 0 && previewed === source && !tooShort && !page.isLoading
  const save = async (call: Call): Promise<void> => {
    const page = await call(shares['shares.file'], {
      ...requestFor(source, share),
      digest: preview.data?.digest,
      nameModel: preview.nameModel,
      passphrase: encrypt ? passphrase : undefined,
      withName,
      withInvite: withName && withInvite,
      language: fileLanguages.find((language) => locale.startsWith(language)),
    })
    setSaved(savePage(page))
    setSavedFor(choices)
  }
  function toggleEncryption(on: boolean): void {
    setEncrypt(on)
    if (on) void suggestPassphrase().then((suggested) => setPassphrase((typed) => typed || suggested))
  }
  const change = (more: ShareSource): void => setSource((current) => ({ ...current, ...more }))
  const tools = source.include?.includes('tools') ?? false
  const review = useReview({ preview: preview.data, source, change, isCurrent: preview.isCurrent && previewed === source })
  return (
    <ReviewDialog
      title={text('file.title')}
      close={close}
      review={review}
      search={preview.search}
      policy={{ link: true }}
      isWide
      notice={!preview.isSuccess && <Pending error={preview.error} />}
      hint={saved ? <b>{text('file.saved', { name: saved.name })}</b> : text('file.permanent')}
      actions={
        <>
          {saved && <Button onClick={close}>{text('app.done')}</Button>}
          {saved && savedFor === choices && <ShareSheetButton files={[saved]} />}
          <SendButton review={review} isExposed disabled={!ready} label={text('file.save')} action={save} reload={false} />
        </>
      }
    >
      <SavedTexts refused={refused} />
      <p>{text('file.about')}</p>
      {page.notes}
      <div>
        {(tools || Boolean(preview.data?.omitted)) && (
          <Checkbox
            label={text('social.include.tools')}
            checked={tools}
            onChange={() => change({ include: toggled(source.include, 'tools') })}
          />
        )}
        {hasProfile && (
          <Checkbox
            label={text('file.name')}
            checked={withName}
            onChange={({ target }) => change({ anonymous: !target.checked })}
          />
        )}
        {withName && (
          <Checkbox label={text('file.invite')} checked={withInvite} onChange={({ target }) => setWithInvite(target.checked)} />
        )}
        <Checkbox label={text('file.encrypt')} checked={encrypt} onChange={({ target }) => toggleEncryption(target.checked)} />
      </div>
      {encrypt && (
        <>
          <Field
            label={text('content.locked.passphrase')}
            value={passphrase}
            limit={limitOf(shares['shares.file'], 'passphrase')}
            spellCheck={false}
            aria-invalid={tooShort}
            onChange={({ target }) => setPassphrase(target.value)}
          />
          <div className={css.row}>
            <CopyButton content={passphrase} wide />
            <span className={css.soft}>{text(tooShort ? 'file.short' : 'file.apart', { count: MIN_FILE_PASSPHRASE })}</span>
          </div>
        </>
      )}
    </ReviewDialog>
  )
}
