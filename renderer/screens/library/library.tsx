import { useEffect } from 'react'
import { Link, Redirect, useLocation } from 'wouter'
import { conversationId } from '../../../node-core/contract/api/fields.ts'
import { useText } from '../../app/language/language.tsx'
import { lazyComponent } from '../../app/lazy-component.tsx'
import { usePreference } from '../../app/preferences-context.tsx'
import { usePreload } from '../../app/preload.ts'
import { ScreenBoundary } from '../../app/shell/error-screens.tsx'
import { BackLink } from '../../components/back-link.tsx'
import buttons from '../../components/button.module.css'
import { Deferred } from '../../components/deferred.tsx'
import { Empty } from '../../components/empty.tsx'
import { preloadFilters } from '../../components/filters/filter-button.tsx'
import { useMedia } from '../../components/hooks/use-media.ts'
import { Loading } from '../../components/loading.tsx'
import { preloadConfirm } from '../../components/overlays/confirm.tsx'
import { useImports } from '../../queries/library/imports.ts'
import { useArrivingLibrary, useStatus } from '../../queries/status.ts'
import { preloadMenu } from './actions.tsx'
import { EmptyLibrary } from './empty-states.tsx'
import { Home } from './home/home.tsx'
import { HomeStrip } from './home/home-strip.tsx'
import css from './library.module.css'
import { ListPane, ListPrefetch } from './list-pane.tsx'

/** Idle time before preloading, in milliseconds. */
const preloadDelayMs = 150
const reader = lazyComponent(() => import('../reader/reader.tsx'))
const preloadComponents = async () => {
  await reader.begin()
  await Promise.all([preloadFilters(), preloadMenu(), preloadConfirm()])
}

/** The conversation list beside the reader. Phones show one at a time. */
export function Library({ conversation }: { conversation?: string | undefined }) {
  const text = useText()
  const [{ welcomed }, prefer] = usePreference()
  const { data: status, isPending: statusPending } = useStatus()
  const { runs: imports, error: importsError } = useImports()
  const importsPending = !imports && !importsError
  const address = conversationId.safeParse(conversation)
  const open = address.success ? address.data : undefined
  // Where only one pane fits, the home has an address of its own.
  const isNarrow = useMedia('(max-width: 60rem)')
  const isOverview = useLocation()[0] === '/overview' && isNarrow
  const beside = conversation !== undefined || isOverview
  useArrivingLibrary()
  usePreload(preloadComponents, preloadDelayMs)
  // A user with conversations needs no onboarding. Record that to skip the check next time.
  const has = status !== undefined && (status.account.conversations > 0 || status.account.incomplete === true)
  useEffect(() => {
    if (has && !welcomed) prefer({ welcomed: true })
  }, [has, welcomed, prefer])

  // Decide on onboarding before showing the list.
  if (!welcomed && conversation === undefined && (statusPending || importsPending)) return <Loading />
  const empty = status?.account.conversations === 0 && conversation === undefined
  if (empty && imports?.length === 0) {
    if (!welcomed && !has) return <Redirect to="/welcome" replace />
    return (
      <div className={css.empty}>
        <h1 className="visually-hidden">{text('app.library')}</h1>
        <EmptyLibrary alone />
      </div>
    )
  }
  const back = (
    <div className={css.back}>
      <BackLink to="/" name={text('app.library')} />
    </div>
  )
  return (
    <div className={css.library} data-full-height data-open={beside || undefined}>
      <div className={css.side}>
        <Deferred meanwhile={<ListPrefetch />}>
          <ListPane open={open} beside={beside} held={!empty} top={isNarrow && !beside && !empty && <HomeStrip />} />
        </Deferred>
      </div>
      <div className={css.reading}>
        {isOverview && back}
        {isOverview && <h1 className="visually-hidden">{text('library.home')}</h1>}
        {/* The home renders nothing until it has its data, so deferring it would only delay its requests. */}
        {conversation === undefined && (isOverview || !isNarrow) && <Home />}
        <Deferred>
          {open ? (
            <div className={css.reader}>
              <ScreenBoundary>
                <reader.Part key={open} conversation={open} leading={back} meanwhile={<Loading />} />
              </ScreenBoundary>
            </div>
          ) : (
            conversation !== undefined && (
              <>
                {back}
                <h1 className="visually-hidden">{text('reader')}</h1>
                <Empty
                  title={text('reader.gone.title')}
                  actions={
                    <>
                      <Link href="/search" className={[buttons['button'], buttons['plain']].join(' ')}>
                        {text('library.nothing.search')}
                      </Link>
                      <Link href="/import" className={[buttons['button'], buttons['plain']].join(' ')}>
                        {text('reader.gone.imports')}
                      </Link>
                    </>
                  }
                >
                  {text('reader.gone.text')}
                </Empty>
              </>
            )
          )}
        </Deferred>
      </div>
    </div>
  )
}
