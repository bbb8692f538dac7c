/** Security restrictions for all web contents. */
import { app, type Session, shell } from 'electron'
import { isPermissionAllowed, mayNavigate, mayNavigateFrame, mayOpenOutside } from './policy.ts'

/** Blocks external navigation, popups and webviews. Web and mail links open in the default app. */
export function guardContents(): void {
  app.on('web-contents-created', (_, contents) => {
    contents.on('will-navigate', (event) => {
      if (!mayNavigate(event.url)) event.preventDefault()
    })
    contents.on('will-frame-navigate', (event) => {
      if (!event.isMainFrame && !mayNavigateFrame(event.url)) event.preventDefault()
    })
    contents.on('will-redirect', (event) => {
      if (!mayNavigate(event.url)) event.preventDefault()
    })
    contents.on('will-attach-webview', (event) => event.preventDefault())
    contents.setWindowOpenHandler(({ url }) => {
      openOutside(url)
      return { action: 'deny' }
    })
  })
}

/** Opens an allowed URL externally. This is the only caller of `shell.openExternal`. */
export function openOutside(url: string): void {
  if (mayOpenOutside(url)) void shell.openExternal(url)
}

/** Denies every permission that `isPermissionAllowed` does not allow, including location. */
export function guardSession(session: Session): void {
  session.setPermissionRequestHandler((_, permission, answer, details) =>
    answer(isPermissionAllowed(permission, details.requestingUrl, details.isMainFrame, details)),
  )
  // The origin is passed as a URL: `app://vivim/`.
  session.setPermissionCheckHandler((_, permission, origin, { isMainFrame }) =>
    isPermissionAllowed(permission, origin, isMainFrame),
  )
  session.setDevicePermissionHandler(() => false)
}
