import { expect, it } from 'vitest'
import { browserPreferences, loadPreferences } from './preferences.ts'

type Listener = Parameters<Parameters<typeof browserPreferences>[0]['addEventListener']>[1]

/** Pages of one browser: each hears of what the others put into the storage that they share. */
function browserOf(count: number) {
  const kept = new Map<string, string>()
  const pages = Array.from({ length: count }, (): Listener[] => [])
  return pages.map((own) =>
    browserPreferences({
      localStorage: {
        getItem: (key) => kept.get(key) ?? null,
        setItem(key, newValue) {
          kept.set(key, newValue)
          for (const onMessage of pages.filter((page) => page !== own).flat()) onMessage({ key, newValue })
        },
      },
      addEventListener: (_, onMessage) => void own.push(onMessage),
    }),
  )
}

it('applies a preference change in every open tab when two tabs each change a different preference', async () => {
  const [one, two] = await Promise.all(browserOf(2).map(loadPreferences))
  if (!one || !two) throw new Error('a page is missing')
  one.change({ language: 'de' })
  expect(two.current.language).toBe('de')
  two.change({ theme: 'dark' })
  expect(one.current).toMatchObject({ language: 'de', theme: 'dark' })
})

it('does not overwrite one tab’s saved language when a second tab with outdated preferences saves a theme', async () => {
  const [store] = browserOf(1)
  if (!store) throw new Error('a page is missing')
  const [one, two] = [await loadPreferences(store), await loadPreferences({ ...store, follow: () => undefined })]
  one.change({ language: 'de' })
  two.change({ theme: 'dark' })
  expect((await loadPreferences(store)).current).toMatchObject({ language: 'de', theme: 'dark' })
})
