/** The phone's share target. Any site can link or post here, so nothing is saved until the user asks. */
import { useEffect, useState } from 'react'
import { useLocation, useSearch } from 'wouter'
import { useText } from '../../app/language/language.tsx'
import { pickFiles } from '../../app/uploads/picking.ts'
import { useUploads } from '../../app/uploads/uploads-context.tsx'
import { ImportReaders } from '../../components/assistants/import-readers.tsx'
import { Button } from '../../components/button.tsx'
import { DropArea } from '../../components/forms/drop-area.tsx'
import { Loading } from '../../components/loading.tsx'
import { Notice } from '../../components/notice.tsx'
import { Page, PageHead } from '../../components/page.tsx'
import { Actions } from '../../components/parts.tsx'
import { Row } from '../../components/row.tsx'
import { takeShare } from '../../worker/share-target.ts'
import { CopySteps } from './copy-steps.tsx'
import { PasteAndShare } from './paste-and-share.tsx'
import { RefusedLinks } from './refused-links.tsx'

interface Shared {
  readonly text: string
  readonly files: readonly File[]
  readonly isLost?: boolean
}

/** A browser shares a page as a link with a separate title. The node takes the line before a link for its title. */
function textIn(fields: FormData | URLSearchParams): string {
  const text = [...new Set([fields.get('text'), fields.get('url')])].filter((one) => typeof one === 'string' && one).join('\n')
  const title = String(fields.get('title') ?? '')
    .replace(/\s+/g, ' ')
    .trim()
    .slice(0, 200)
  return /^https?:\/\/\S+$/.test(text) && title && !title.includes('://') ? `${title}\n${text}` : text
}

const sharedIn = (fields: FormData | URLSearchParams): Shared => ({
  text: textIn(fields),
  files: fields.getAll('files').filter((one): one is File => one instanceof File && one.name !== ''),
})

/** A share can be taken only once, and it arrives with a page load. */
let taken: Promise<FormData | undefined> | undefined

export default function Paste() {
  const text = useText()
  const search = useSearch()
  const [, navigate] = useLocation()
  // An app that was installed by an earlier release shares in the address.
  const [shared, setShared] = useState(() => (search === 'shared' ? undefined : sharedIn(new URLSearchParams(location.search))))
  useEffect(() => {
    if (shared) return
    taken ??= takeShare().catch(() => undefined)
    void taken.then((form) => {
      const { text, files } = sharedIn(form ?? new FormData())
      // Chrome 153 on Android posts a valid form without the shared files.
      setShared({ text, files, isLost: text === '' && files.length === 0 })
    })
  }, [shared])
  // The shared text must not stay in the browser's history.
  useEffect(() => {
    if (search && shared) navigate('/import/paste', { replace: true })
  }, [search, shared, navigate])
  if (!shared) return <Loading />
  if (shared.files.length > 0) return <SharedFiles files={shared.files} />
  return (
    <Page>
      <PageHead title={text('extension.paste.title')} />
      {shared.isLost && (
        <>
          <Notice kind="warning">
            <p>{text('extension.shared.lost')}</p>
          </Notice>
          <ImportReaders />
          <DropArea chosen={() => navigate('/import', { replace: true })} />
        </>
      )}
      <PasteAndShare initial={shared.text} kind="primary" />
      <RefusedLinks />
      {!shared.text && <CopySteps />}
    </Page>
  )
}

function SharedFiles({ files }: Pick<Shared, 'files'>) {
  const text = useText()
  const [, navigate] = useLocation()
  const [, uploads] = useUploads()
  const leave = (): void => navigate('/import', { replace: true })
  function add(): void {
    uploads.add(pickFiles(files))
    leave()
  }
  return (
    <Page>
      <PageHead title={text('imports.title')} lead={text('imports.files', { count: files.length })} />
      <div>
        {files.map(({ name, size }) => (
          <Row key={`${name} ${size}`} name={name} />
        ))}
      </div>
      <ImportReaders />
      <Actions>
        <Button kind="primary" onClick={add}>
          {text('extension.paste.save')}
        </Button>
        <Button onClick={leave}>{text('app.cancel')}</Button>
      </Actions>
    </Page>
  )
}
