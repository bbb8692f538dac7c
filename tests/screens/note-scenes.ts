/** The person's notes: all of them, one that is written, one that is changed, and both without the node. */
import type { Page } from 'playwright-core'
import { acted, away, type Scene, screen } from './scene.ts'

const long = `Rye bread, the second try:

– 500 g of rye, 400 ml of water, 10 g of salt
– the leaven from the day before, all of it

It wants more water than the book says, and twelve hours in the cold. https://example.org/bread/rye/with-a-very-long-address-that-does-not-fit-into-one-line`
const note = (page: Page) => page.locator('#main li')
const write = async (page: Page): Promise<void> => {
  await page.locator('#main textarea').fill(long)
}
/** Opens the newest one and writes in it, the same each time: it is kept as it is written. */
const change = async (page: Page): Promise<void> => {
  await note(page).first().getByRole('button').first().click()
  await note(page).getByRole('textbox').waitFor()
  await page.keyboard.press('Control+A')
  await page.keyboard.type('Ask Marta about the fado place near the church, and bring her the photographs.')
}

export const noteScenes: readonly Scene[] = [
  screen('notes', 'sample', '/notes'),
  screen('memory', 'sample', '/memory'),
  screen('memory-notes', 'sample', '/memory?tab=notes'),
  screen('notes-empty', 'empty', '/notes'),
  acted('notes-written', 'sample', '/notes', write),
  acted('notes-changed', 'sample', '/notes', change),
  acted('notes-changed-german', 'sample', '/notes', change, { language: 'de' }),
  acted('notes-changed-arabic', 'sample', '/notes', change, { language: 'ar' }),
  {
    ...away('notes-offline', '/notes', note),
    async play(page, stage) {
      await page.context().setOffline(true)
      await page.goto(`${stage.node.origin}/notes`)
      await note(page).first().waitFor()
      await change(page)
    },
  },
]
