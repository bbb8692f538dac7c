/** Adds a computer to an account from the screens alone. */
import type { Page } from 'playwright-core'
import { goTo } from './navigate.ts'
import { press } from './social-browser.ts'

/** Opens “Add a computer”, connects over the internet if the dialog offers it, and returns the link. Needs a profile. */
async function showComputerLink(first: Page): Promise<string> {
  await goTo(first, 'Settings')
  await first.getByRole('link', { name: /^Devices/ }).click()
  await press(first, 'Add a computer')
  const dialog = first.getByRole('dialog')
  const link = dialog.getByText(/^vivim:\/\/pair\//)
  const connect = dialog.getByRole('button', { name: 'Connect over the internet' })
  await link.or(connect).waitFor()
  if (await connect.isVisible()) await connect.click()
  return (await link.textContent()) ?? ''
}

/** `second` shows the first run of a fresh install. Afterwards its node has restarted, and the page shows the account. */
export async function pairThroughScreens(first: Page, second: Page): Promise<void> {
  const link = await showComputerLink(first)
  await press(second, 'I already use VIVIM')
  await second.getByLabel('Pairing link').fill(link)
  await press(second, 'Add this computer')
  const number = (await second.getByText(/^\d{4} \d{4} \d{4}$/).textContent()) ?? ''
  await first.getByRole('dialog').getByText(number).waitFor()
  await press(first, 'Numbers match: approve')
  await second.waitForURL(({ pathname }) => pathname === '/' || pathname === '/feed', { timeout: 180_000 })
  await second.getByRole('navigation', { name: 'Main navigation' }).waitFor()
  await press(first.getByRole('dialog', { name: 'Paired' }), 'Done')
}
