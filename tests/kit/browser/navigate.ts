import type { Page } from 'playwright-core'

/** Opens a screen as a user would: from the navigation, the profile menu or the screen that it belongs to. */
export async function goTo(page: Page, name: string): Promise<void> {
  const link = { name: new RegExp(`^${name}`) }
  if (name === 'Import' || name === 'Network') {
    await goTo(page, name === 'Import' ? 'Library' : 'Settings')
    await page.getByRole('region', { name: 'Conversations' }).or(page.getByRole('main')).getByRole('link', link).first().click()
  } else if (['Your profile', 'My shares', 'Search', 'Settings', 'Help'].includes(name)) {
    await page.getByRole('button', { name: 'Profile and settings' }).click()
    await page.getByRole('banner').getByRole('link', link).click()
  } else await page.getByRole('link', link).first().click()
}
