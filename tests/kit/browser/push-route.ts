/** Navigates within a loaded page, which is ten times faster than loading it again. */
import type { Page } from 'playwright-core'

/**
 * Navigates to a URL as a link would. It passes through the help screen, so that the old screen and its dialogs are gone
 * afterwards. `help` is that screen's heading in the page's language.
 */
export async function pushRoute(page: Page, path: string, help = 'Help'): Promise<void> {
  const go = (address: string) =>
    page.evaluate((to) => {
      history.pushState(null, '', to)
      dispatchEvent(new PopStateEvent('popstate'))
    }, address)
  const between = page.getByRole('heading', { level: 1, name: help, exact: true })
  await go('/help')
  await between.waitFor()
  if (path === '/help') return
  await go(path)
  await between.waitFor({ state: 'detached' })
}
