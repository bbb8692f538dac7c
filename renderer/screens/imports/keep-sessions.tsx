import { useIntl } from 'react-intl'
import { programNames, watching } from '../../../node-core/contract/api/library/watching.ts'
import { useText } from '../../app/language/language.tsx'
import type { Call } from '../../client.ts'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { useFolderSuggestions } from '../../queries/library/watching.ts'
import css from './watched-folders.module.css'

/** Offers to watch the session folders of all agent programs on this computer, in one press. */
export function KeepSessions() {
  const text = useText()
  const intl = useIntl()
  const found = useFolderSuggestions().data?.filter(({ kind, sessions }) => kind === 'sessions' && sessions > 0) ?? []
  if (found.length === 0) return null
  const offered = found.filter(({ watched }) => !watched)
  const named = offered.length > 0 ? offered : found
  const programs = intl.formatList([...new Set(named.map(({ program }) => programNames[program]))])
  const count = named.reduce((sum, { sessions }) => sum + sessions, 0)

  async function keepAll(call: Call): Promise<void> {
    // A folder that cannot be read does not hold up the others.
    const errors: unknown[] = []
    for (const { path, kind } of offered)
      await call(watching['watching.set'], { path, kind, given: false }).catch((error) => errors.push(error))
    if (errors.length > 0) throw errors[0]
  }

  return (
    <section className={css.part}>
      <h2>{text('imports.keep')}</h2>
      <p role="status">{text(offered.length > 0 ? 'imports.keep.found' : 'imports.keep.watching', { count, programs })}</p>
      {offered.length > 0 && (
        <>
          <p className={css.soft}>{text('imports.keep.why')}</p>
          <div>
            <ActionButton kind="primary" label={text('imports.keep.start')} action={keepAll} />
          </div>
        </>
      )}
    </section>
  )
}
