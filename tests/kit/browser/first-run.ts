/** Steps of the first run. */
import type { Page } from 'playwright-core'

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })

/** From the first screen to “Import your chats”. */
export async function toImportStep(page: Page): Promise<void> {
  await button(page, 'Continue').click()
  const agents = page.getByRole('heading', { name: 'Let your assistants remember' })
  const importAll = page.getByRole('link', { name: 'Import all your chats' })
  await agents.or(importAll).waitFor()
  if (await agents.isVisible()) await button(page, 'Skip for now').click()
  await importAll.click()
  await page.getByRole('heading', { name: 'Import your chats' }).waitFor()
}

/** Leaves the first screen, and saves the name that was typed. Someone with friends is taken to the feed instead of asked. */
export async function skipIntroduction(page: Page): Promise<void> {
  const feed = page.getByRole('heading', { name: 'Feed', level: 1 })
  const skip = button(page, 'Skip the introduction')
  while (new URL(page.url()).pathname !== '/feed') {
    await skip.or(feed).waitFor()
    const isPressed = await skip.click({ timeout: 2000 }).then(
      () => true,
      () => false,
    )
    if (isPressed) break
  }
  await page.getByRole('heading', { name: 'Welcome to VIVIM' }).waitFor({ state: 'detached' })
}
