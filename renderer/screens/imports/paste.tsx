/** The phone's share target. Any site can link here, so nothing is saved until the user asks. */
import { useEffect, useState } from 'react'
import { useLocation, useSearch } from 'wouter'
import { useText } from '../../app/language/language.tsx'
import { Page, PageHead } from '../../components/page.tsx'
import { PasteAndShare } from './paste-and-share.tsx'

export default function Paste() {
  const text = useText()
  const search = useSearch()
  const [, navigate] = useLocation()
  const [shared] = useState(() => {
    const fields = new URLSearchParams(location.search)
    return [...new Set([fields.get('text'), fields.get('url')])].filter(Boolean).join('\n')
  })
  // The shared text must not stay in the browser's history.
  useEffect(() => {
    if (search) navigate('/import/paste', { replace: true })
  }, [search, navigate])
  return (
    <Page>
      <PageHead title={text('extension.paste.title')} />
      <PasteAndShare initial={shared} />
    </Page>
  )
}
