import { useEffect } from 'react'
import { useHost } from '../../app/host-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { useWrite } from '../../queries/write.ts'
import css from './capture.module.css'
import { SnippetForm } from './snippet-form.tsx'

/** The quick-capture window, which closes after saving. */
export default function CaptureWindow() {
  const text = useText()
  const host = useHost()
  const closing = useWrite(() => host.call('capture.close', undefined), { background: true })
  const close = () => void closing.run()
  useEffect(() => {
    document.title = text('capture.title')
  }, [text])
  return (
    <main className={css.alone}>
      <h1 className="visually-hidden">{text('capture.title')}</h1>
      <SnippetForm kept={close} close={close} />
    </main>
  )
}
