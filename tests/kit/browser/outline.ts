import type { Page } from 'playwright-core'

/** Shows the reader's outline and notes, which a wide window does unasked. */
export async function showOutline(page: Page): Promise<void> {
  const button = page.getByRole('button', { name: 'Outline and notes' })
  if ((await button.getAttribute('aria-expanded')) === 'false') await button.click()
}
