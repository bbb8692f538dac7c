import { useState } from 'react'
import { useIntl } from 'react-intl'
import { programNames } from '../../../node-core/contract/api/library/watching.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { useFolderSuggestions, useWatch } from '../../queries/library/watching.ts'
import css from './watched-folders.module.css'

/** Offers to watch the session folders of all agent programs on this computer, in one press. */
export function KeepSessions() {
  const text = useText()
  const intl = useIntl()
  const watch = useWatch()
  const [isBusy, setBusy] = useState(false)
  const [error, setError] = useState<unknown>()
  const found = useFolderSuggestions().data?.filter(({ kind, sessions }) => kind === 'sessions' && sessions > 0) ?? []
  if (found.length === 0) return null
  const offered = found.filter(({ watched }) => !watched)
  const named = offered.length > 0 ? offered : found
  const programs = intl.formatList([...new Set(named.map(({ program }) => programNames[program]))])
  const count = named.reduce((sum, { sessions }) => sum + sessions, 0)

  async function keepAll(): Promise<void> {
    setBusy(true)
    setError(undefined)
    // A folder that cannot be read does not hold up the others.
    for (const { path, kind } of offered) await watch.mutateAsync({ path, kind, given: false }).catch(setError)
    setBusy(false)
  }

  return (
    <section className={css.part}>
      <h2>{text('imports.keep')}</h2>
      <p role="status">{text(offered.length > 0 ? 'imports.keep.found' : 'imports.keep.watching', { count, programs })}</p>
      {offered.length > 0 && (
        <>
          <p className={css.soft}>{text('imports.keep.why')}</p>
          <div>
            <Button kind="primary" disabled={isBusy} onClick={keepAll}>
              {text('imports.keep.start')}
            </Button>
          </div>
        </>
      )}
      {error !== undefined && <ErrorNotice error={error} />}
    </section>
  )
}
