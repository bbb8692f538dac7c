import type { BrowserContext, Locator, Page } from 'playwright-core'
import { writeOwnExport } from '../exports/own-export.ts'
import type { Machine } from '../nodes/machine.ts'

/** Imports a one-message conversation, and returns its id. */
export async function importOneMessage(machine: Machine): Promise<string> {
  const message = { id: 'm', parent: null, role: 'user', time: 1000, parts: [{ type: 'text', text: 'How do I bake?' }] }
  await machine.done(['import', await writeOwnExport(machine.folder, { key: 'a', title: 'About bread', messages: [message] })])
  return (await machine.done(['list', '--json'])).json().items[0].id
}

export interface NoteStore {
  context: BrowserContext
  page: Page
  field: Locator
  /** The field's text, without the other editors' names. */
  words(): Promise<string>
  open(): Promise<void>
  edit(): Promise<void>
}
/** Signs a browser in by a node’s `link`. */
export async function noteStore(context: BrowserContext, link: string, conversation: string): Promise<NoteStore> {
  const page = await context.newPage()
  await page.goto(link)
  await page.locator('nav').first().waitFor()
  const field = page.getByRole('textbox', { name: 'Your note' })
  return {
    context,
    page,
    field,
    words: async () =>
      (
        await field.locator('.cm-line').evaluateAll((lines) =>
          lines.map((line) => {
            const copy = line.cloneNode(true) as Element
            for (const other of copy.querySelectorAll('.cm-other')) other.remove()
            return copy.textContent
          }),
        )
      ).join('\n'),
    async open() {
      await page.goto(`${new URL(link).origin}/c/${conversation}`)
      await page.getByRole('heading', { level: 1 }).waitFor()
    },
    async edit() {
      await page.getByRole('button', { name: 'Edit this note' }).click()
      await field.waitFor()
    },
  }
}

/** Types without a pause, because half a second between two letters starts a new undo step. */
export const atOnce = async (page: Page, words: string): Promise<void> =>
  void (await Promise.all([...words].map((letter) => page.keyboard.press(letter === ' ' ? 'Space' : letter))))
