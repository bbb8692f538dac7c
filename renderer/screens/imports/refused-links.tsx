import { Link } from 'wouter'
import { capture } from '../../../node-core/contract/api/library/capture.ts'
import { useText } from '../../app/language/language.tsx'
import { useCapability } from '../../app/session/session-context.tsx'
import { Button } from '../../components/button.tsx'
import { sourceName } from '../../components/format/source-name.ts'
import { ErrorNotice } from '../../components/notice.tsx'
import { useRead } from '../../queries/api.ts'
import { useWrite } from '../../queries/write.ts'
import css from './imports.module.css'

/** The share links that wait to be opened in a browser with the extension. */
export function RefusedLinks() {
  const text = useText()
  const links = useRead(capture['captures.refused'], {}, { enabled: useCapability('admin') }).data?.items ?? []
  const forget = useWrite(capture['captures.forget'])
  if (links.length === 0) return null
  return (
    <section className={css.how}>
      <h2>{text('extension.refused')}</h2>
      <p>
        {text('extension.refused.how')} <Link href="/import/extension">{text('extension.title')}</Link>
      </p>
      <ul className={css.links}>
        {links.map(({ url, site, private: isPrivate }) => (
          <li key={url}>
            <div>
              <a href={url} target="_blank" rel="noopener noreferrer">
                {text('reader.original', { service: sourceName(site, text) })}
              </a>
              <small dir="ltr">{url}</small>
              {isPrivate && <small>{text('extension.refused.private')}</small>}
            </div>
            <Button kind="quiet" onClick={() => forget.run({ url })}>
              {text('extension.refused.forget')}
            </Button>
          </li>
        ))}
      </ul>
      <ErrorNotice error={forget.error} />
    </section>
  )
}
