import type { Page } from 'playwright-core'

/** Waits until every write has its answer, and the screen shows what it has changed. */
export const done = (page: Page): Promise<void> => page.locator('[data-writing]').first().waitFor({ state: 'detached' })
