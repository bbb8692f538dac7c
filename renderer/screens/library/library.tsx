import { type ReactNode, use, useEffect, useLayoutEffect, useState } from 'react'
import { createPortal } from 'react-dom'
import { Link, Redirect, useLocation } from 'wouter'
import { conversationId } from '../../../node-core/contract/api/fields.ts'
import { useText } from '../../app/language/language.tsx'
import { usePreference } from '../../app/preferences-context.tsx'
import { usePreload, useSettled } from '../../app/preload.ts'
import { ScreenBoundary } from '../../app/shell/error-screens.tsx'
import { narrowWindow, SidebarScroller } from '../../app/shell/sidebar-context.ts'
import buttons from '../../components/button.module.css'
import { Deferred } from '../../components/deferred.tsx'
import { Empty } from '../../components/empty.tsx'
import { preloadFilters } from '../../components/filters/filter-button.tsx'
import { useLatch } from '../../components/hooks/use-latch.ts'
import { useMedia } from '../../components/hooks/use-media.ts'
import { Loading } from '../../components/loading.tsx'
import { preloadConfirm } from '../../components/overlays/confirm.tsx'
import { useImports } from '../../queries/library/imports.ts'
import { useArrivingLibrary, useStatus } from '../../queries/status.ts'
import { lazyReader as reader } from '../reader/reader-part.ts'
import { preloadMenu } from './actions.tsx'
import { EmptyLibrary } from './empty-states.tsx'
import { Home } from './home/home.tsx'
import { HomeStrip } from './home/home-strip.tsx'
import css from './library.module.css'
import { ListProvider } from './list.tsx'
import { OriginLink } from './list-head.tsx'
import { ListPane } from './list-pane.tsx'
import { ProjectLinks } from './project-links.tsx'

/** Idle time before preloading, in milliseconds. */
const preloadDelayMs = 150
const preloadComponents = async () => {
  await reader.begin()
  await Promise.all([preloadFilters(), preloadMenu(), preloadConfirm()])
}

/** The home, the reader or another `page`, with the list in the sidebar. In a narrow window, the list is a page of its own. */
export default function Library({ conversation, page }: { conversation?: string | undefined; page?: ReactNode }) {
  const text = useText()
  const [{ welcomed }, prefer] = usePreference()
  const { data: status, isPending: statusPending } = useStatus()
  const { runs: imports, error: importsError } = useImports()
  const importsPending = !imports && !importsError
  const address = conversationId.safeParse(conversation)
  const open = address.success ? address.data : undefined
  // Where only one pane fits, the home has an address of its own.
  const isNarrow = useMedia(narrowWindow)
  const isOverview = useLocation()[0] === '/overview' && isNarrow
  const beside = conversation !== undefined || isOverview
  const sidebar = use(SidebarScroller)
  const [side, setSide] = useState<HTMLElement | null>(null)
  // From here on, keys are no longer for the list. The reader takes the focus once it has its text.
  useLayoutEffect(() => {
    if (open && document.activeElement instanceof HTMLElement) document.activeElement.blur()
  }, [open])
  // A page that is opened directly shows its own content first.
  const hasList = useLatch(useSettled() || !page)
  useArrivingLibrary()
  usePreload(preloadComponents, preloadDelayMs)
  // A user with conversations needs no onboarding. Record that to skip the check next time.
  const has = status !== undefined && (status.account.conversations > 0 || status.account.incomplete === true)
  useEffect(() => {
    if (has && !welcomed) prefer({ welcomed: true })
  }, [has, welcomed, prefer])

  // Decide on onboarding before showing the list.
  if (!page && !welcomed && conversation === undefined && (statusPending || importsPending)) return <Loading />
  const empty = status?.account.conversations === 0 && conversation === undefined
  if (!page && empty && imports?.length === 0) {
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
      <OriginLink />
    </div>
  )
  const scroller = isNarrow ? side : sidebar
  const list = scroller && hasList && (
    <ListPane open={open} scroller={scroller} isPage={isNarrow} held={!empty} hasArrows={!open && !page}>
      {isNarrow && !empty && <HomeStrip />}
      {isNarrow && (
        <div className={css.projects}>
          <ProjectLinks first={0} />
        </div>
      )}
    </ListPane>
  )
  return (
    <ListProvider open={open}>
      {!isNarrow && sidebar && !(page && empty) && createPortal(list, sidebar)}
      {page ?? (
        <div className={css.library} data-full-height data-open={beside || undefined}>
          {isNarrow && (
            <div ref={setSide} className={css.side} data-scroller>
              {list}
            </div>
          )}
          <div className={css.reading}>
            {isOverview && back}
            {conversation === undefined && (isOverview || !isNarrow) && (
              <h1 className="visually-hidden">{text(isOverview ? 'library.home' : 'app.library')}</h1>
            )}
            {/* The home renders nothing until it has its data, so deferring it would only delay its requests. */}
            {conversation === undefined && (isOverview || !isNarrow) && <Home isNarrow={isNarrow} />}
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
      )}
    </ListProvider>
  )
}
