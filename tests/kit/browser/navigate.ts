import type { Page } from 'playwright-core'

/** Opens a screen as a user would: from the navigation, the profile menu or the screen that it belongs to. */
export async function goTo(page: Page, name: string): Promise<void> {
  const link = { name: new RegExp(`^${name}`) }
  const parent = { Import: 'Library', Network: 'Settings', Circles: 'Feed' }[name]
  if (parent) {
    await goTo(page, parent)
    await page.locator('#sidebar, main').getByRole('link', link).first().click()
  } else if (['Your profile', 'My shares', 'Search', 'Settings', 'Help'].includes(name)) {
    await page.getByRole('button', { name: 'Profile and settings' }).click()
    await page.getByRole('banner').getByRole('link', link).click()
  } else if (name === 'Your notes') {
    await page.getByRole('button', { name: 'List options' }).click()
    await page.getByRole('menuitem', link).click()
  } else await page.getByRole('link', link).first().click()
}

/** Shows the title field and the Filter button of the library's list. */
export async function showFilters(page: Page): Promise<void> {
  const toggle = page.getByRole('button', { name: 'Find in the list' })
  if ((await toggle.getAttribute('aria-expanded')) === 'false') await toggle.click()
}
