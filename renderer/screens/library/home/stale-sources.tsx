import { lazy, type ReactElement, Suspense, useState } from 'react'
import { Link } from 'wouter'
import type { Source } from '../../../../node-core/contract/content.ts'
import { DAY } from '../../../../node-core/contract/durations.ts'
import { useText } from '../../../app/language/language.tsx'
import { usePreference } from '../../../app/preferences-context.tsx'
import { Button } from '../../../components/button.tsx'
import { importResult } from '../../../components/format/import-result.ts'
import { sourceName } from '../../../components/format/source-name.ts'
import { useIsTouch } from '../../../components/hooks/use-media.ts'
import { useImports } from '../../../queries/library/imports.ts'
import { lacksExtension, staleSources, useSources } from '../../../queries/library/sources.ts'
import css from './home.module.css'
import { Section } from './section.tsx'

const UpdateDialog = lazy(() => import('./update-dialog.tsx'))

/** An export can arrive while the window is closed, so its result stays for this long. */
const RESULT_MS = 2 * DAY

/** Offers to update each source that has brought nothing for a while, and says what the last downloaded export brought. */
export function StaleSources({ now }: { now: number }) {
  const text = useText()
  // The list beside the home has just read them.
  const { data } = useSources({ fresh: false })
  const [{ declinedExtension }, changePreferences] = usePreference()
  const isTouch = useIsTouch()
  const [updating, setUpdating] = useState<Source>()
  const arrived = useImports().runs?.find(
    ({ download, state, finished }) => download && state === 'done' && now - (finished ?? 0) < RESULT_MS,
  )

  const hints: ReactElement[] = staleSources(data, now).map(({ source, weeks, hasFolder }) => (
    <div key={source} className={css.hint}>
      <p>
        {text('library.home.stale.since', { service: sourceName(source, text), weeks })}{' '}
        {hasFolder && text('library.home.stale.folder')}
      </p>
      {hasFolder ? (
        <Link href="/import">{text('library.empty.import')}</Link>
      ) : (
        <Button onClick={() => setUpdating(source)}>{text('imports.update')}</Button>
      )}
    </div>
  ))
  if (arrived)
    hints.unshift(
      <div key="arrived" className={css.hint}>
        <p>{text('imports.update.arrived', { result: importResult(arrived, text) })}</p>
        <Link href={`/import/${arrived.id}`}>{text('imports.toast.report')}</Link>
      </div>,
    )
  if (!isTouch && (data?.extension?.outdated || (lacksExtension(data) && !declinedExtension)))
    hints.push(
      <div key="extension" className={css.hint}>
        <p>{text(data?.extension ? 'imports.extension.outdated' : 'imports.extension.offer')}</p>
        <Link href="/import/extension">{text('imports.extension.get')}</Link>
        {!data?.extension && (
          <Button kind="quiet" onClick={() => changePreferences({ declinedExtension: true })}>
            {text('imports.extension.decline')}
          </Button>
        )}
      </div>,
    )
  return (
    <>
      <Section title={text('library.home.stale')} first={3} layout="hints">
        {hints}
      </Section>
      <Suspense>{updating && <UpdateDialog source={updating} close={() => setUpdating(undefined)} />}</Suspense>
    </>
  )
}
